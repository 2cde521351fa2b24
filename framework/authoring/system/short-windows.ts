/**
 * Widens the short windows of a drawn plan. Many bugs need a second event within the few
 * milliseconds around an fsync, a crash or a restart, which independent faults almost never hit.
 * The modifiers here add faults to any plan, and know nothing about its protocol.
 */
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import type { FaultAction, Random } from '../../../sim/index.ts';
import type { Decisions } from '../../definitions/define/plan.ts';
import { type FaultTargets, lastFaultEndMs, longestMs, serversOf } from './standard-faults.ts';

/** A plan's faults, and the facts about its system that a modifier needs. */
interface DrawnPlan {
  readonly faults: readonly FaultAction[];
  readonly targets: FaultTargets;
  /** The time at which the plan's faults end. Added faults do not outlast it. */
  readonly untilMs: number;
}

/** Returns faults to add to a plan. */
type Modifier = (random: Random, plan: DrawnPlan) => FaultAction[];

/** A restarted node is considered to be recovering for this many ms, or this many `env` calls. */
const RECOVERY_WINDOW = 30;

/** Slows down all fsyncs, so that requests and crashes arrive while a write is not yet durable. */
const slowFsyncs: Modifier = (random, { targets, untilMs }) => {
  const extraMs = [0, random.pick([10, 50, 150])] as const;
  const node = serversOf(targets);
  return [{ id: 'slow fsyncs', kind: 'disk-slow', node, extraMs, atMs: 0, untilMs }];
};

/** Crashes nodes again while they recover, if their role tolerates any number of crashes. */
const secondCrashes: Modifier = (random, { faults, targets }) => {
  const durable = targets.roles.flatMap(({ nodes, crashes }) => (crashes === 'any' ? nodes : []));
  return faults.flatMap((fault): FaultAction[] => {
    if (fault.kind !== 'crash' && fault.kind !== 'crash-point') return [];
    const node = durable.filter((id) => [fault.node].flat().includes(id));
    if (node.length === 0) return [];
    const id = `${fault.id} again`;
    const downMs = random.between(1, 10);
    const offset = random.between(1, random.pick([3, RECOVERY_WINDOW]));
    if (fault.kind === 'crash-point') {
      return [{ id, kind: 'crash-point', node, life: 2, call: offset, atMs: fault.atMs, downMs }];
    }
    if (fault.untilMs === undefined) return [];
    const atMs = fault.untilMs + offset;
    return [{ id, kind: 'crash', node, atMs, untilMs: atMs + downMs }];
  });
};

/** Only this many crashes get a loss before them, so that a plan with many leaves time for work. */
const MAX_LOSSY_CRASHES = 3;

/**
 * Loses some of a node's last messages before it crashes, which leaves its peers with gaps. The
 * clients' requests are held until just before the crash, so that several are in progress.
 */
const lossesBeforeCrashes: Modifier = (random, { faults, targets }) => {
  const crashes = random.shuffle(faults.filter((fault) => fault.kind === 'crash'));
  const holdMs = Math.min(longestMs(targets), Math.ceil(600 / crashes.length));
  const onePerNode = new Map(crashes.map((crash) => [JSON.stringify(crash.node), crash]));
  return [...onePerNode.values()]
    .slice(0, MAX_LOSSY_CRASHES)
    .flatMap(({ id, node, atMs }): FaultAction[] => {
      const ppm = random.between(300_000, 700_000);
      const burstMs = atMs - random.between(2, 6);
      if (burstMs <= targets.fromMs) return [];
      const hold = { atMs: Math.max(targets.fromMs, burstMs - holdMs), untilMs: burstMs };
      const loss = { atMs: Math.max(targets.fromMs, atMs - 30), untilMs: atMs + 1 };
      const burst = { id: `burst before ${id}`, kind: 'clog', from: targets.clients } as const;
      return [
        ...(targets.clients.length === 0 ? [] : [{ ...burst, ...hold }]),
        { id: `loss before ${id}`, kind: 'loss', from: node, ppm, ...loss },
      ];
    });
};

/** Delays or duplicates a few types of message, so that all other types overtake them. */
const lateTypes: Modifier = (random, { targets, untilMs }) => {
  // The last late message must arrive before the faults end, because liveness checks start then.
  const maxMs = Math.min(longestMs(targets), (untilMs - targets.fromMs) >> 1);
  if (maxMs < 1) return [];
  const latestMs = Math.ceil(maxMs / random.pick([1, 4, 16]));
  const window = { atMs: targets.fromMs, untilMs: untilMs - latestMs };
  const extraMs = [Math.ceil(latestMs / 4), latestMs] as const;
  // A copy holds up no operation, so more types are duplicated than delayed.
  const copies = { typePpm: 400_000, ppm: 1_000_000, laterMs: [1, latestMs] } as const;
  return random.chance(1, 3)
    ? [{ id: 'late types', kind: 'delay', typePpm: 150_000, extraMs, ...window }]
    : [{ id: 'repeated types', kind: 'duplicate', ...copies, ...window }];
};

/** The modifiers that disturb the whole run or add crashes. Each applies to half of the plans. */
const OCCASIONAL: readonly Modifier[] = [slowFsyncs, secondCrashes, lateTypes];

/** Options of {@link widenWindows}. */
export interface WideningOptions {
  readonly targets: FaultTargets;
  /** The disk profiles on which the system promises to work. */
  readonly disks: readonly string[];
  /** The end of the scenario's usual fault phase, in ms. */
  readonly chaosEndMs: number;
}

/** Applies a random subset of the modifiers to a plan. */
export function widenWindows(
  random: Random,
  drawn: Partial<Decisions>,
  { targets, disks, chaosEndMs }: WideningOptions,
): Partial<Decisions> {
  const { faults = [] } = drawn;
  const plan = { faults, targets, untilMs: Math.max(chaosEndMs, lastFaultEndMs(faults)) };
  const losingDisks = disks.filter((disk) => disk !== 'perfect');
  // The recovery from a lost disk is rare and has the most steps, so it is always interrupted.
  const hasWipe = faults.some((fault) => fault.kind === 'crash' && fault.wipe === true);
  const chosen = OCCASIONAL.filter(
    (one) => random.chance(1, 2) || (hasWipe && one === secondCrashes),
  ).filter((modifier) => modifier !== slowFsyncs || losingDisks.length > 0);
  const added = [...chosen, lossesBeforeCrashes].flatMap((modifier) => modifier(random, plan));
  const disk = chosen.includes(slowFsyncs) && { disk: random.pick(losingDisks) };
  return { ...drawn, ...disk, faults: [...faults, ...markDrawn(added)] };
}
