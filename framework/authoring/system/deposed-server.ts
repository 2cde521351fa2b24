/**
 * Takes a server's authority away while one client keeps reading from it, and the other clients
 * write elsewhere. A server that still replies then returns stale data.
 *
 * Which server has authority is known only while the run is in progress. The plan therefore has an
 * entry with the form of a client, whose operations each describe one deposition, and
 * {@link deposeServers} turns them into faults. Shrinking removes them like a client's operations.
 */
import { z } from 'zod';
import type { Random, SentMessage } from '../../../sim/index.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import { type ClientPlan, DEPOSITIONS } from '../../definitions/define/plan.ts';
import type { InjectedFault, Tester } from '../../definitions/define/tester.ts';
import { TESTER } from '../../harness/run/scenario-tester.ts';
import { type FaultTargets, longestMs, serversOf } from './standard-faults.ts';

const names = z.array(z.string());
const duration = z.int().min(0).default(0);

const settingsSchema = z.strictObject({
  /** The servers of each role. */
  roles: z.array(names),
  /** The client that stays with the deposed server. */
  reader: z.string(),
  writers: names,
});

/** One deposition. With the defaults, it is a plain partition. */
const depositionSchema = z.strictObject({
  op: z.literal('depose'),
  /** The time for which the system runs undisturbed first. */
  waitMs: duration,
  /** The servers from which the victim is chosen, in order of preference. */
  candidates: names.min(1),
  /**
   * The candidate to depose: the first, the one that last replied to the reader, or the one that
   * sent the most among those that replied to any client.
   */
  victim: z.enum(['first', 'read', 'busiest']),
  /** The servers that stay with the victim. */
  allies: names.default([]),
  /** True if the servers of other roles can still reach both sides. */
  isWithinRole: z.boolean().default(false),
  /**
   * The writers are cut off from the victim with its rivals (`cut`) or never (`kept`). If they are
   * `held`, their requests also wait until the cut, so that no unfinished write blocks a read.
   */
  writers: z.enum(['cut', 'kept', 'held']).default('cut'),
  /** The time for which half of the victim's contacts are cut off from it before the others. */
  partialMs: duration,
  /** The delay of all the rivals' messages to the victim before the cut. */
  lateMs: duration,
  /** The longest delay of most of those messages, which may then arrive long after the cut. */
  straggleMs: duration,
  /** The number of the victim's steps between the start of a change and the cut. */
  steps: z.int().min(0).default(0),
  /** The time from the last of those steps to the cut. */
  leadMs: duration,
  /** The time for which the victim's own messages still get through after the cut. */
  oneWayMs: duration,
  /** The servers that restart at the cut, if they are rivals that had contact until then. */
  restarts: names.default([]),
  /** How far the victim's wall clock is set back when it receives its last message. */
  clockStepMs: duration,
  /** The node that is paused for `pauseMs` after the victim has received its last message. */
  paused: z.enum(['victim', 'reader']).default('victim'),
  pauseMs: duration,
  cutMs: duration,
});

type Deposition = z.output<typeof depositionSchema>;

/** A server that is about to be cut off, and the servers that will stay on its side. */
export interface DeposedSide {
  readonly victim: string;
  readonly allies: readonly string[];
}

/** The largest step of a wall clock, which is also the largest offset in `chaos`. */
const MAX_CLOCK_STEP_MS = 500;

/** The most steps of a change that a cut waits for. */
const MAX_STEPS = 3;

/** The number of depositions is chosen so that a run takes about this long, in ms. */
const RUN_MS = 12_000;

/** The facts from which a complication is drawn. */
interface Limits {
  /** The system's longest timeout, in ms. */
  readonly longest: number;
  /** The servers that tolerate any number of crashes. */
  readonly durable: string[];
}

/** The ways to make it harder for a server to notice that it has lost its authority. */
const COMPLICATIONS: readonly ((random: Random, limits: Limits) => Partial<Deposition>)[] = [
  () => ({}),
  // Old replies arrive when the victim already has a successor.
  (_, { longest }) => ({ straggleMs: 2 * longest, lateMs: 0 }),
  // Some rivals are ready to take over, and the others forget what they have promised the victim.
  (_, { longest, durable }) => ({
    partialMs: longest,
    restarts: durable,
    writers: 'held',
    lateMs: 0,
    steps: 0,
  }),
  // The victim's requests take effect, but it does not learn of that.
  (random, { longest }) => ({
    oneWayMs: random.between(longest >> 2, longest),
    steps: 0,
    leadMs: 0,
  }),
  (random, { longest }) => ({
    paused: random.pick(['victim', 'reader'] as const),
    pauseMs: random.between(longest, 2 * longest),
  }),
];

/**
 * Draws the depositions of one run, and returns them with the time that they take, apart from
 * waiting for steps. Consecutive depositions go through all complications.
 * The victim, its allies, late replies, the clock and the moment of the cut vary independently.
 */
export function drawDepositions(
  random: Random,
  targets: FaultTargets,
  { turn, stepsClocks }: { readonly turn: number; readonly stepsClocks: boolean },
): { readonly entry: ClientPlan; readonly spanMs: number } {
  const { roles, clients, timeoutsMs, fromMs } = targets;
  const servers = serversOf(targets);
  const longest = longestMs(targets);
  const durable = roles.flatMap(({ nodes, crashes }) => (crashes === 'any' ? nodes : []));
  const replicated = roles.flatMap(({ nodes }) => (nodes.length > 1 ? nodes : []));
  // A system whose state is in memory may need `recoveryMs` before it can lose another server.
  const isFragile = roles.some(({ crashes }) => crashes === 'one-at-a-time');
  const count = isFragile
    ? 1
    : Math.max(2, Math.min(COMPLICATIONS.length, Math.round(RUN_MS / (4 * longest))));
  const intents = Array.from({ length: count }, (_, i): Deposition => {
    const { nodes } = random.pick(roles);
    // Much shorter timeouts are for retransmissions, and end no authority.
    const timeoutMs = random.pick(timeoutsMs.filter((ms) => 4 * ms >= longest));
    const victim = random.pick(['first', 'read', 'read', 'busiest', 'busiest', 'busiest']);
    const some = servers.filter(() => random.chance(1, 3));
    return depositionSchema.parse({
      op: 'depose',
      waitMs: (i === 0 ? Math.ceil(fromMs) + longest : 0) + random.between(longest >> 1, longest),
      candidates: random.shuffle(
        victim === 'first' || replicated.length === 0 ? nodes : replicated,
      ),
      victim,
      allies: random.pick([[], [], [], [], some, nodes]),
      isWithinRole: random.chance(1, 3),
      writers: random.pick(['cut', 'kept', 'held', 'held']),
      steps: random.between(0, MAX_STEPS),
      leadMs: random.between(0, random.pick([0, 0, 10, timeoutMs])),
      cutMs: random.between(2 * longest, 3 * longest),
      lateMs: random.chance(1, 2) ? Math.floor((timeoutMs * random.between(30, 90)) / 100) : 0,
      clockStepMs: stepsClocks && random.chance(1, 2) ? MAX_CLOCK_STEP_MS : 0,
      ...COMPLICATIONS[(turn + i) % COMPLICATIONS.length]!(random, { longest, durable }),
    });
  });
  const [reader = '', ...writers] = clients;
  const lengths = intents.map((one) => one.waitMs + preludeMs(one) + one.leadMs + one.cutMs);
  return {
    entry: {
      id: DEPOSITIONS,
      settings: { roles: roles.map(({ nodes }) => [...nodes]), reader, writers },
      intents,
    },
    spanMs: lengths.reduce((sum, ms) => sum + ms),
  };
}

/** Returns the time that the faults before a cut need to take effect. */
function preludeMs({ partialMs, lateMs, straggleMs }: Deposition): number {
  return Math.max(partialMs, lateMs, straggleMs >> 1);
}

/** Returns the longest time for which a cut waits for the victim's steps. */
function maxStepsMs({ steps, cutMs, lateMs }: Deposition): number {
  return steps === 0 ? 0 : (cutMs >> 3) + steps * lateMs;
}

/** Returns the longest time that a deposition can take, including 1 ms for restarts. */
function maxDurationMs(deposition: Deposition): number {
  const { waitMs, leadMs, oneWayMs, lateMs, pauseMs, cutMs } = deposition;
  const beforeCutMs = waitMs + preludeMs(deposition) + maxStepsMs(deposition) + leadMs;
  return beforeCutMs + oneWayMs + 1 + lateMs + Math.max(pauseMs, cutMs);
}

/** Options of {@link deposeServers}. */
export interface DepositionOptions {
  /**
   * Starts a change of the system's configuration before each cut. The cut then follows one of the
   * victim's next writes to its disk, so that it interrupts each step. Default: no changes.
   */
  startChange?(side: DeposedSide): void;
  /** Returns the servers that stay with a victim. Default: those in the plan. */
  alliesOf?(victim: string): string[];
  /** Skips, and counts, the depositions that might not end before this time. Default: no limit. */
  readonly untilMs?: number;
}

/** Executes the depositions of a `deposed-server` plan. Their faults have ended when it returns. */
export async function deposeServers(
  t: Tester<Phases, unknown>,
  options: DepositionOptions = {},
): Promise<void> {
  const entry = t.clients.find(({ id }) => id === DEPOSITIONS);
  if (entry === undefined) return;
  const settings = t.settingsOf(entry, settingsSchema);
  // Shrinking may have removed clients, or reduced the number of servers.
  const existing = (ids: readonly string[]): string[] =>
    ids.filter((id) => t.world.nodeIds().includes(id));
  const nodes = {
    roles: settings.roles.map(existing),
    reader: existing([settings.reader]),
    writers: existing(settings.writers),
  };
  for (const deposition of t.intentsOf(entry, depositionSchema)) {
    if (t.now() + maxDurationMs(deposition) >= (options.untilMs ?? Infinity)) {
      t.count('depositions skipped for lack of time');
      continue;
    }
    const sent: SentMessage[] = [];
    const stop = t.world.network.tap((message) => sent.push(message), false);
    await t.sleep(deposition.waitMs);
    stop();
    const victim = chooseVictim(deposition, nodes, sent);
    if (victim === undefined) continue;
    const allies = options.alliesOf?.(victim) ?? deposition.allies;
    const sides = sidesOf(victim, { ...deposition, allies }, nodes, sent);
    await depose(t, deposition, sides, () => options.startChange?.(sides));
  }
}

interface Nodes {
  readonly roles: readonly (readonly string[])[];
  /** The reading client, or no client if shrinking has removed it. */
  readonly reader: readonly string[];
  readonly writers: readonly string[];
}

function chooseVictim(
  deposition: Deposition,
  { roles, reader, writers }: Nodes,
  sent: readonly SentMessage[],
): string | undefined {
  const servers = roles.flat();
  const candidates = deposition.candidates.filter((id) => servers.includes(id));
  if (deposition.victim === 'first') return candidates[0];
  const sendersTo = (receivers: readonly string[]): string[] =>
    sent.flatMap(({ from, to }) =>
      receivers.includes(to) && candidates.includes(from) ? from : [],
    );
  const lastRead = sendersTo(reader).at(-1);
  if (deposition.victim === 'read' && lastRead !== undefined) return lastRead;
  const serving = new Set(sendersTo([...reader, ...writers]));
  const senders = sendersTo(servers).filter((id) => serving.size === 0 || serving.has(id));
  const countOf = (id: string): number => senders.filter((from) => from === id).length;
  return candidates.toSorted((a, b) => countOf(b) - countOf(a))[0];
}

interface Sides extends DeposedSide, Nodes {
  /** The servers on the other side of the cut. */
  readonly rivals: readonly string[];
  /** The rivals that are cut off from the victim before the others. */
  readonly early: readonly string[];
}

function sidesOf(
  victim: string,
  deposition: Deposition,
  nodes: Nodes,
  sent: readonly SentMessage[],
): Sides {
  const contacts = new Set(sent.flatMap(({ from, to }) => (from === victim ? to : [])));
  const isAlly = (id: string): boolean => deposition.allies.includes(id);
  const role = nodes.roles.find((ids) => ids.includes(victim))!;
  const divided = deposition.isWithinRole && role.length > 1 ? role : nodes.roles.flat();
  const peers = divided.filter((id) => id !== victim);
  const allies = peers.every(isAlly) ? [] : peers.filter(isAlly);
  const rivals = peers.filter((id) => !allies.includes(id));
  const near = deposition.candidates.filter((id) => rivals.includes(id) && contacts.has(id));
  const early = deposition.partialMs === 0 ? [] : near.slice(0, near.length >> 1);
  return { ...nodes, victim, allies, rivals, early };
}

/**
 * Waits until a server has taken `count` steps, but at most `limitMs`. A step is a write to its
 * disk that a message follows. That message is still in flight when this function returns.
 */
async function awaitSteps(
  t: Tester<Phases, unknown>,
  server: string,
  count: number,
  limitMs: number,
): Promise<void> {
  const { world } = t;
  let { version } = world.disk(server);
  let left = count;
  let stop: (() => void) | undefined;
  const taken = new Promise<void>((resolve) => {
    stop = world.network.tap(({ from }) => {
      if (from !== server || world.disk(server).version === version) return;
      ({ version } = world.disk(server));
      if (--left === 0) world.machine(TESTER).currentIncarnation?.wake(resolve);
    }, false);
  });
  await t.inTime(limitMs, taken);
  stop?.();
}

async function depose(
  t: Tester<Phases, unknown>,
  deposition: Deposition,
  { victim, allies, rivals, early, reader, writers }: Sides,
  startChange: () => void,
): Promise<void> {
  const { lateMs, straggleMs, steps, oneWayMs, clockStepMs, pauseMs, cutMs } = deposition;
  const active: string[] = [];
  const inject = (fault: InjectedFault): void => void active.push(t.inject(fault));
  const injectFor = async (ms: number, fault: InjectedFault): Promise<void> => {
    const id = t.inject(fault);
    await t.sleep(ms);
    t.heal(id);
  };
  const inside = [victim, ...allies, ...reader];
  const outside = deposition.writers === 'kept' ? rivals : [...rivals, ...writers];
  const late = { kind: 'delay', from: rivals, to: victim } as const;

  const hold = deposition.writers === 'held' && t.inject({ kind: 'clog', from: writers });
  if (early.length > 0) inject({ kind: 'cut', between: [victim, early] });
  if (lateMs > 0) inject({ ...late, extraMs: [lateMs, lateMs] });
  if (straggleMs > 0) inject({ ...late, extraMs: [0, straggleMs], ppm: 700_000 });
  await t.sleep(preludeMs(deposition));
  startChange();
  if (steps > 0) await awaitSteps(t, victim, steps, maxStepsMs(deposition));
  await t.sleep(deposition.leadMs);

  // Unlike a cut, a loss spares the messages that are in flight, so the late ones still arrive.
  inject({ kind: 'loss', from: outside, to: inside, ppm: 1_000_000 });
  if (hold !== false) {
    inject({ kind: 'cut', from: writers, to: inside });
    t.heal(hold);
  }
  await t.sleep(oneWayMs);
  inject({ kind: 'cut', from: inside, to: outside });
  const restarted = rivals.filter((id) => deposition.restarts.includes(id) && !early.includes(id));
  if (restarted.length > 0) await injectFor(1, { kind: 'crash', node: restarted });

  await t.sleep(lateMs);
  if (clockStepMs > 0) inject({ kind: 'clock', node: victim, offsetMs: -clockStepMs });
  const paused = deposition.paused === 'victim' ? victim : reader;
  if (pauseMs > 0) await injectFor(pauseMs, { kind: 'pause', node: paused });
  await t.sleep(Math.max(0, cutMs - pauseMs));
  for (const id of active) t.heal(id);
}
