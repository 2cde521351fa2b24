/**
 * Draws conditions that last for most of a run, such as a failing disk or a link that stays cut.
 * A run gets only a few, so that each has time to do harm (swarm testing). The search and the
 * standard scenarios of a system both draw from here.
 */
import type { Messages, Random } from '../../../sim/index.ts';
import type { AutoFaultKind, DiskSetting } from '../../definitions/define/auto-faults.ts';
import { logUniform } from './internal/durations.ts';
import { nodeFaults, type NodeFault } from './internal/machine-faults.ts';
import type { Stage } from './internal/stage.ts';

/** The facts about a protocol and a run from which conditions are drawn. */
export interface ConditionStage extends Stage {
  /** The duration of a condition that can hold up the protocol, in ms. */
  readonly lengthMs: number;
  /** The longest duration of any condition or delay, in ms. */
  readonly limitMs: number;
  /** The time after which the protocol reacts to a failure, in ms. At most `limitMs`. */
  readonly timeoutMs: number;
  /** The largest error of a clock, in ms. */
  readonly maxClockMs: number;
  /** The types of the protocol's messages. If there are none, the simulator picks types. */
  readonly types: readonly string[];
  /** The nodes that use their disks. */
  readonly diskUsers: readonly string[];
  /** The nodes that run a Node.js program. */
  readonly programs: readonly string[];
  /** True if work takes time on the nodes' hardware, and may take longer without a bound. */
  readonly canLimp: boolean;
  /** Returns the nodes that a kind of fault may affect. */
  targetsOf(kind: ConditionKind): readonly string[];
}

/** Adds the faults of one condition to a stage. `targets` is not empty. */
type Condition = (stage: ConditionStage, targets: readonly string[]) => unknown;

/** The maximum number of conditions in one run. */
export const MAX_CONDITIONS = 4;

/** The drift of a very bad quartz clock. Protocols with leases usually allow for this much. */
const MAX_DRIFT_PPM = 10_000;

/** A restarted node can meet the same disk error again, so this also bounds a crash loop's cost. */
export const MIN_RESTART_MS = 10;

/** The shares of the messages that a condition affects, in parts per million. */
const MESSAGE_SHARES = [300_000, 500_000, 700_000];

/** The shares of the disk operations or files that a condition affects, in parts per million. */
const DISK_SHARES = [30_000, 100_000, 300_000];

/** Picks a server if there is one among the targets, or now and then any target. */
function pickNode({ random, servers }: Stage, targets: readonly string[]): string {
  const own = targets.filter((id) => servers.includes(id));
  return random.pick(own.length > 0 && random.chance(7, 8) ? own : targets);
}

/** Picks one of the targets, or all of them. */
function oneOrAll(random: Random, targets: readonly string[]): readonly string[] {
  return random.chance(1, 2) ? [random.pick(targets)] : targets;
}

/** Selects the messages of a few types, or now and then all messages. */
function someTypes(
  stage: ConditionStage,
  targets: readonly string[],
): Messages & { typePpm?: number } {
  const { random, types, servers, clients } = stage;
  const links: Messages =
    targets.length < servers.length + clients.length ? { between: [targets] } : {};
  if (random.chance(1, 3)) return links;
  if (types.length === 0) return { ...links, typePpm: 300_000 };
  return { ...links, types: random.shuffle(types).slice(0, random.between(1, 2)) };
}

const lossyTypes: Condition = (stage, targets) => {
  const ppm = stage.random.pick(MESSAGE_SHARES);
  stage.add({ kind: 'loss', ...someTypes(stage, targets), ppm }, stage.lengthMs);
};

const lossyNode: Condition = (stage, targets) => {
  const { random, lengthMs } = stage;
  const between = [pickNode(stage, targets)] as const;
  stage.add({ kind: 'loss', between, ppm: random.pick(MESSAGE_SHARES) }, lengthMs);
};

/**
 * Delays messages by up to a timeout, which keeps the nodes roughly in step. Or makes a few of them
 * stragglers, which outlast timeouts and are overtaken by whole operations.
 */
const lateTypes: Condition = (stage, targets) => {
  const { random, lengthMs, limitMs, timeoutMs } = stage;
  const stragglers = {
    extraMs: [0, Math.ceil(limitMs / 2 ** random.between(1, 6))],
    ppm: random.pick([100_000, 250_000, 400_000]),
  } as const;
  const delays = random.chance(2, 3) ? stragglers : ({ extraMs: [0, timeoutMs] } as const);
  stage.add({ kind: 'delay', ...someTypes(stage, targets), ...delays }, lengthMs);
};

/** Gives each link its own constant delay, so that some nodes consistently lag behind. */
const unevenLinks: Condition = (stage, targets) => {
  const windowMs = logUniform(stage.timeoutMs, stage.random);
  stage.add({ kind: 'priorities', between: [targets], windowMs }, stage.lengthMs);
};

const repeatedTypes: Condition = (stage, targets) => {
  const { random, lengthMs, limitMs } = stage;
  const copies = {
    ppm: random.pick(MESSAGE_SHARES),
    laterMs: [0, logUniform(limitMs, random)],
  } as const;
  stage.add({ kind: 'duplicate', ...someTypes(stage, targets), ...copies }, lengthMs);
};

/** Cuts some of a node's links to the servers, in one direction or both. A few cuts flap. */
const cutLinks: Condition = (stage, targets) => {
  const { random, servers, clients, lengthMs, timeoutMs } = stage;
  const node = pickNode(stage, targets);
  const others = [...servers, ...(servers.length > 1 ? [] : clients)].filter((id) => id !== node);
  if (others.length === 0) return;
  const peers = random.shuffle(others).slice(0, random.between(1, others.length));
  const links = random.pick<Messages>([
    { from: node, to: peers },
    { from: peers, to: node },
    { between: [node, peers] },
  ]);
  const phaseMs = (): number => random.between(Math.ceil(timeoutMs / 2), 2 * timeoutMs);
  const flaps = random.chance(1, 4) && { flapMs: [phaseMs(), phaseMs()] as const };
  stage.add({ kind: 'cut', ...links, ...flaps }, lengthMs);
};

/** Returns a condition that keeps one node out of the way. */
function outage(name: NodeFault): Condition {
  return (stage, targets) =>
    nodeFaults[name](stage, { node: pickNode(stage, targets) }, stage.lengthMs);
}

/** Gives one clock or all clocks a constant offset each, of any scale. */
const clockOffsets: Condition = (stage, targets) => {
  const { random, maxClockMs, limitMs, lengthMs } = stage;
  const maxMs = random.chance(1, 3) ? maxClockMs : logUniform(maxClockMs, random);
  // The end of a short offset is a jump of the clock.
  const ms = random.pick([Math.max(limitMs, 60_000), Math.ceil(lengthMs / 4)]);
  for (const node of oneOrAll(random, targets)) {
    const offsetMs = random.pick([1, -1]) * random.between(Math.ceil(maxMs / 4), maxMs);
    stage.add({ kind: 'clock', node, offsetMs }, ms);
  }
};

const clockDrifts: Condition = (stage, targets) => {
  const { random, maxClockMs, limitMs } = stage;
  const ms = Math.min(limitMs, (maxClockMs * 1e6) / MAX_DRIFT_PPM);
  for (const node of oneOrAll(random, targets)) {
    stage.add({ kind: 'clock', node, driftPpm: random.pick([1, -1]) * MAX_DRIFT_PPM }, ms);
  }
};

/** Returns the duration of a slow condition, which must leave time for its last slow step. */
function slowLengthMs({ lengthMs, limitMs }: ConditionStage, stepMs: number): number {
  return Math.max(1, Math.min(lengthMs, limitMs - stepMs));
}

const slowNode: Condition = (stage, targets) => {
  const { random, timeoutMs } = stage;
  const node = pickNode(stage, targets);
  const stepMs = logUniform(Math.ceil(timeoutMs / 8), random);
  const ms = slowLengthMs(stage, stepMs);
  if (random.chance(1, 4)) stage.add({ kind: 'late-wakes', lateMs: [0, stepMs] }, ms);
  else if (!stage.canLimp || random.chance(1, 2))
    stage.add({ kind: 'slow', node, stepMs: [0, stepMs] }, ms);
  else stage.add({ kind: 'limp', node, factor: random.between(2, 30) }, ms);
};

/** Restricts a condition to the nodes that use their disks. */
function onDisks(condition: Condition): Condition {
  return (stage, targets) => {
    const users = targets.filter((id) => stage.diskUsers.includes(id));
    if (users.length > 0) condition(stage, oneOrAll(stage.random, users));
  };
}

const slowDisks = onDisks((stage, node) => {
  const extraMs = logUniform(Math.ceil(stage.timeoutMs / 2), stage.random);
  stage.add({ kind: 'disk-slow', node, extraMs: [0, extraMs] }, slowLengthMs(stage, extraMs));
});

const failingDisks = onDisks((stage, node) => {
  const { random, lengthMs, timeoutMs } = stage;
  const mayCrash = node.every((id) => stage.targetsOf('crash').includes(id));
  const restart = mayCrash && { restartMs: MIN_RESTART_MS + random.below(timeoutMs) };
  const arePrograms = node.every((id) => stage.programs.includes(id));
  if (random.chance(arePrograms ? 3 : 1, 5)) {
    const short = arePrograms && random.chance(3, 4) && { shortWrite: true };
    // A full disk stops all writes, so it ends early enough to let the node continue.
    return stage.add({ kind: 'disk-full', node, ...restart, ...short }, Math.ceil(lengthMs / 4));
  }
  const ops = random.pick([
    ['fsync'],
    ['write'],
    ['write', 'fsync'],
    ['read', 'write', 'fsync'],
  ] as const);
  const ppm = random.pick(DISK_SHARES);
  return stage.add({ kind: 'disk-error', node, ops, ppm, ...restart }, lengthMs);
});

const MAX_RESTARTS = 4;

/** Damages the data of only one node, because no protocol survives the loss of all copies. */
const corruptDisk = onDisks((stage, nodes) => {
  const { random, limitMs } = stage;
  const kind = random.pick(['bit-rot', 'misdirected-write', 'stale-read'] as const);
  const node = random.pick(nodes);
  // A node may have only one file, which a small share would nearly always spare.
  stage.add({ kind, node, ppm: random.pick([...DISK_SHARES.slice(1), 1_000_000]) }, limitMs);
  // Many programs read their files only when they start, and would never notice the damage.
  if (!stage.targetsOf('crash').includes(node)) return;
  for (let left = random.below(MAX_RESTARTS + 1); left > 0; left--)
    nodeFaults.restart(stage, { node }, 0);
});

const MAX_RESETS = 8;

const repeatedResets: Condition = (stage, targets) => {
  for (let left = stage.random.between(2, MAX_RESETS); left > 0; left--)
    nodeFaults.reset(stage, { node: stage.random.pick(targets) }, 0);
};

const damagedMessages: Condition = (stage, targets) => {
  const { random, lengthMs } = stage;
  const to = oneOrAll(random, targets);
  stage.add({ kind: 'corrupt', to, ppm: random.pick(MESSAGE_SHARES) }, lengthMs);
};

/** The settings that add faults. The others change a profile instead; see disks.ts. */
export type ConditionKind = Exclude<AutoFaultKind, DiskSetting>;

/** The conditions of each setting of `autoFaults`. */
const CONDITIONS: Readonly<Record<ConditionKind, readonly Condition[]>> = {
  crash: [outage('crash')],
  pause: [outage('pause')],
  partition: [cutLinks, cutLinks, outage('split')],
  loss: [lossyTypes, lossyTypes, lossyNode],
  delay: [lateTypes, lateTypes, lateTypes, unevenLinks],
  duplicate: [repeatedTypes],
  clock: [clockOffsets],
  drift: [clockDrifts],
  slow: [slowNode, slowDisks],
  disk: [failingDisks],
  corruption: [corruptDisk],
  buggify: [(stage) => stage.add({ kind: 'buggify' }, stage.limitMs)],
  halfOpen: [outage('halfOpen')],
  reset: [repeatedResets],
  terminate: [outage('terminate')],
  damage: [damagedMessages],
};

/**
 * How often each setting is drawn. The weight is low if short faults do much the same, as for a
 * node that is down, and high if the setting has many different conditions.
 */
const WEIGHTS: Readonly<Record<ConditionKind, number>> = {
  crash: 1,
  pause: 1,
  partition: 6,
  loss: 6,
  delay: 8,
  duplicate: 2,
  clock: 6,
  drift: 2,
  slow: 4,
  disk: 8,
  corruption: 4,
  buggify: 1,
  halfOpen: 2,
  reset: 8,
  terminate: 1,
  damage: 4,
};

/**
 * Draws `count` conditions among the kinds that the stage allows, and adds their faults to it.
 * @param preferred if the stage allows any of these kinds, the first condition usually has one
 */
export function addConditions(
  stage: ConditionStage,
  count: number,
  preferred: readonly AutoFaultKind[] = [],
): void {
  const { random } = stage;
  let kinds = (Object.keys(WEIGHTS) as ConditionKind[])
    .filter((kind) => stage.targetsOf(kind).length > 0)
    .flatMap((kind) => Array.from({ length: WEIGHTS[kind] }, () => kind));
  const first = kinds.filter((kind) => preferred.includes(kind));
  for (let i = 0; i < count && kinds.length > 0; i++) {
    const kind = random.pick(i === 0 && first.length > 0 && random.chance(2, 3) ? first : kinds);
    random.pick(CONDITIONS[kind])(stage, stage.targetsOf(kind));
    // A second damaged disk could hold the only other copy.
    if (kind === 'corruption') kinds = kinds.filter((other) => other !== kind);
  }
}
