/**
 * Takes a server's authority away while one client keeps reading from it, and the other clients
 * write elsewhere. A server that still replies then returns stale data.
 *
 * Which server has authority is known only while the run is in progress. The plan therefore has an
 * entry with the form of a client, whose operations each describe one deposition, and
 * {@link deposeServers} turns them into faults. Shrinking removes them like a client's operations.
 */
import { z } from 'zod';
import type { Random, SentMessage } from '../../sim/index.ts';
import type { Phases } from '../define/phases.ts';
import type { ClientPlan } from '../define/plan.ts';
import type { InjectedFault, Tester } from '../define/tester.ts';
import { type FaultTargets, longestMs, serversOf } from './standard-faults.ts';

/** The ID of the plan entry that lists the depositions. */
export const DEPOSITIONS = 'depositions';

const names = z.array(z.string());
const duration = z.number().min(0).max(3_600_000);

const settingsSchema = z.strictObject({
  servers: names,
  /** The client that stays with the deposed server. */
  reader: z.string(),
  writers: names,
});

const depositionSchema = z.strictObject({
  op: z.literal('depose'),
  /** The time for which the system runs undisturbed first. */
  waitMs: duration,
  /** The nodes of the victim's role, in order of preference. */
  candidates: names.min(1),
  /** The candidate to depose: the first, the one that sent the most, or the one that is read. */
  victim: z.enum(['first', 'busiest', 'read']),
  /** The servers that stay with the victim. `idle` means those that it has sent nothing to. */
  allies: z.union([names, z.literal('idle')]),
  /** True if the writers can still reach the victim, which may then accept their writes. */
  keepsWriters: z.boolean().default(false),
  /** The delay of the other servers' messages to the victim before the cut. */
  lateMs: z.int().min(0).max(3_600_000),
  /** The time from the start of a change, if the system has changes, to the cut. */
  leadMs: duration,
  /** How far the victim's wall clock is set back when it receives its last message. */
  clockStepMs: duration,
  /** The time for which the victim is paused after it has received its last message. */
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

/** Draws the depositions of one run, and returns them with the total time that they take. */
export function drawDepositions(
  random: Random,
  targets: FaultTargets,
  { turn, stepsClocks }: { readonly turn: number; readonly stepsClocks: boolean },
): { readonly entry: ClientPlan; readonly spanMs: number } {
  const { roles, clients, timeoutsMs, fromMs } = targets;
  const servers = serversOf(targets);
  const longest = longestMs(targets);
  // A system whose state is in memory may need `recoveryMs` before it can lose another server.
  const count = roles.some(({ crashes }) => crashes === 'one-at-a-time') ? 1 : 2;
  const intents = Array.from({ length: count }, (_, i): Deposition => {
    const { nodes } = roles[(turn + i) % roles.length]!;
    const timeoutMs = random.pick(timeoutsMs);
    const latePercent = random.chance(2, 3) ? random.between(40, 90) : 0;
    const others = servers.filter((id) => !nodes.includes(id));
    const some = servers.filter(() => random.chance(1, 3));
    return {
      op: 'depose',
      waitMs: (i === 0 ? fromMs : 0) + random.between(longest >> 2, longest),
      candidates: random.shuffle(nodes),
      victim: random.pick(['first', 'busiest', 'busiest', 'read'] as const),
      allies: random.pick<Deposition['allies']>([[], [], 'idle', 'idle', some, others, [...nodes]]),
      keepsWriters: turn % 5 === 4,
      lateMs: Math.floor((timeoutMs * latePercent) / 100),
      leadMs: random.between(0, random.pick([10, timeoutMs >> 1, timeoutMs])),
      clockStepMs: stepsClocks && random.chance(1, 3) ? MAX_CLOCK_STEP_MS : 0,
      pauseMs: random.chance(1, 6) ? random.between(longest, 2 * longest) : 0,
      cutMs: random.between(2 * longest, 3 * longest),
    };
  });
  const [reader = '', ...writers] = clients;
  const lengths = intents.map((one) => one.waitMs + 2 * one.lateMs + one.leadMs + one.cutMs);
  return {
    entry: { id: DEPOSITIONS, settings: { servers, reader, writers }, intents },
    spanMs: lengths.reduce((sum, ms) => sum + ms),
  };
}

/**
 * Executes the depositions of a `deposed-server` plan. All their faults have ended when it returns.
 * @param startChange starts a change of the system's configuration just before each cut, so that
 *   the cuts of different seeds interrupt different steps of the change. Default: no changes
 */
export async function deposeServers(
  t: Tester<Phases, unknown>,
  startChange?: (side: DeposedSide) => void,
): Promise<void> {
  const entry = t.clients.find(({ id }) => id === DEPOSITIONS);
  if (entry === undefined) return;
  const settings = t.settingsOf(entry, settingsSchema);
  // Shrinking may have removed clients, or reduced the number of servers.
  const existing = (ids: readonly string[]): string[] =>
    ids.filter((id) => t.world.nodeIds().includes(id));
  const [servers, reader] = [existing(settings.servers), existing([settings.reader])];
  for (const deposition of t.intentsOf(entry, depositionSchema)) {
    const sent: SentMessage[] = [];
    const stop = t.world.network.tap((message) => sent.push(message), false);
    await t.sleep(deposition.waitMs);
    stop();
    const victim = chooseVictim(deposition, existing(deposition.candidates), reader, sent);
    if (victim === undefined) continue;
    const isAlly = (id: string): boolean =>
      deposition.allies === 'idle'
        ? !sent.some(({ from, to }) => from === victim && to === id)
        : deposition.allies.includes(id);
    const peers = servers.filter((id) => id !== victim);
    const allies = peers.every(isAlly) ? [] : peers.filter(isAlly);
    const writers = deposition.keepsWriters ? [] : existing(settings.writers);
    const sides = { victim, allies, reader, writers };
    const rivals = peers.filter((id) => !allies.includes(id));
    await depose(t, deposition, { ...sides, rivals }, () => startChange?.({ victim, allies }));
  }
}

function chooseVictim(
  { victim }: Deposition,
  candidates: readonly string[],
  reader: readonly string[],
  sent: readonly SentMessage[],
): string | undefined {
  if (victim === 'first') return candidates[0];
  const counted = victim === 'read' ? sent.filter(({ to }) => reader.includes(to)) : sent;
  const countOf = (id: string): number => counted.filter(({ from }) => from === id).length;
  return candidates.toSorted((a, b) => countOf(b) - countOf(a))[0];
}

interface Sides extends DeposedSide {
  readonly rivals: readonly string[];
  /** The reading client, or no client if shrinking has removed it. */
  readonly reader: readonly string[];
  /** The clients that are cut off from the victim. */
  readonly writers: readonly string[];
}

async function depose(
  t: Tester<Phases, unknown>,
  { lateMs, leadMs, clockStepMs, pauseMs, cutMs }: Deposition,
  { victim, allies, rivals, reader, writers }: Sides,
  startChange: () => void,
): Promise<void> {
  const active: string[] = [];
  const inject = (fault: InjectedFault): void => void active.push(t.inject(fault));
  const [inside, outside] = [
    [victim, ...allies, ...reader],
    [...rivals, ...writers],
  ];
  if (lateMs > 0) inject({ kind: 'delay', from: rivals, to: victim, extraMs: [lateMs, lateMs] });
  await t.sleep(lateMs);
  startChange();
  await t.sleep(leadMs);
  // Messages that are in flight to the victim still arrive. It is thus left with information that
  // is `lateMs` older than it appears, such as the grant of a lease.
  inject({ kind: 'cut', from: inside, to: outside });
  await t.sleep(lateMs);
  inject({ kind: 'cut', from: outside, to: inside });
  if (clockStepMs > 0) inject({ kind: 'clock', node: victim, offsetMs: -clockStepMs });
  if (pauseMs > 0) {
    const pause = t.inject({ kind: 'pause', node: victim });
    await t.sleep(pauseMs);
    t.heal(pause);
  }
  await t.sleep(Math.max(0, cutMs - pauseMs));
  for (const id of active) t.heal(id);
}
