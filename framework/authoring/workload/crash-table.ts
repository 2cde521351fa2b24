import type { Env, FaultAction } from '../../../sim/index.ts';
import { chaosWindow } from '../../definitions/define/chaos.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { recordedTransact, type Transact, type Transaction } from './transactions.ts';
import { withoutValues } from '../../definitions/define/verdict.ts';

/**
 * Draws up to `maxCount` crash faults. Each fault picks one of the named crash points at random,
 * and crashes the first node that reaches that point.
 */
export function drawCrashes(
  stream: DrawStream,
  phases: Pick<Phases, 'warmUpMs' | 'chaosMs'>,
  node: readonly string[],
  points: readonly string[],
  maxCount: number,
): FaultAction[] {
  const { fromMs, untilMs } = chaosWindow(phases);
  return Array.from({ length: stream('crash points').below(maxCount + 1) }, (_, i) => {
    const id = `point${i}`;
    const random = stream(`faults/${id}`);
    const atMs = random.between(fromMs, untilMs);
    const times = { nth: random.between(1, 5), downMs: random.between(1, 600) };
    return {
      id,
      kind: 'crash-point',
      node,
      point: random.pick(points),
      atMs,
      ...times,
      isOptional: true,
    };
  });
}

/** The externally visible state of a transaction system. */
export interface TransactionState {
  /** The outcome of each transaction attempt that has ended. */
  readonly outcomes: readonly string[];
  /** The keys that are locked on nodes that are up. */
  readonly blocked: readonly string[];
}

/** Records the activity counters `commits` and `aborts`. */
export function countOutcomes(
  t: Pick<Tester<unknown, unknown>, 'count'>,
  { outcomes }: TransactionState,
): void {
  const aborts = outcomes.filter((outcome) => outcome === 'ABORTED').length;
  t.count('commits', outcomes.length - aborts);
  t.count('aborts', aborts);
}

/** Returns the time in ms for which delayed or duplicated messages may still arrive. */
function timeUntilLastArrival(faults: readonly FaultAction[], nowMs: number): number {
  let [endMs, lateMs] = [0, 0];
  for (const fault of faults) {
    if (fault.kind !== 'delay' && fault.kind !== 'duplicate') continue;
    endMs = Math.max(endMs, Math.min(fault.untilMs ?? nowMs, nowMs));
    // Several faults can affect one message.
    lateMs += (fault.kind === 'delay' ? fault.extraMs : fault.laterMs)?.[1] ?? 0;
  }
  return Math.ceil(Math.max(0, endMs + lateMs - nowMs));
}

/**
 * Asserts that an idle system releases all locks.
 * @param fromMs how long to wait before the first check, because delayed messages can still lock
 *   keys
 * @param settleMs the time by which all locks must have been released, counted from the arrival of
 *   the last message that a fault has delayed or duplicated
 */
export async function expectLocksReleased(
  t: Pick<Tester<unknown, unknown>, 'sleep' | 'expectInTime' | 'plan' | 'now'>,
  look: () => TransactionState,
  fromMs: number,
  settleMs: number = fromMs,
): Promise<void> {
  const untilMs = timeUntilLastArrival(t.plan.faults, t.now()) + settleMs;
  await t.sleep(fromMs);
  if (untilMs > fromMs && look().blocked.length > 0) await t.sleep(untilMs - fromMs);
  const keys = look().blocked.join(' ');
  t.expectInTime('all locks are released after the last transaction', keys === '', () => ({
    message: `these keys are still locked ${untilMs} ms after the last transaction: ${keys}`,
    kind: withoutValues(`${keys}: locked`),
  }));
}

/**
 * Describes the outcomes of recent transaction attempts, and the keys that are still locked.
 * @param before the number of earlier outcomes to skip
 */
export function transactionsText({ outcomes, blocked }: TransactionState, before: number): string {
  const texts = outcomes.slice(before).map((outcome) => outcome.toLowerCase());
  if (blocked.length > 0) texts.push(`${blocked.join(' ')} blocked`);
  return texts.join(', ') || 'no outcome yet';
}

/** The time between two crashes, in ms. The crashed node is down for half of this time. */
const EACH_MS = 4000;
const DOWN_MS = EACH_MS / 2;

/** Returns faults that crash a node at each of the named crash points in turn. */
export function crashAtEach(node: readonly string[], points: readonly string[]): FaultAction[] {
  return points.map((point, i) => {
    const time = { atMs: i * EACH_MS, untilMs: (i + 1) * EACH_MS - 1, downMs: DOWN_MS };
    return { id: `${i + 1}`, kind: 'crash-point', node, point, ...time };
  });
}

/**
 * Runs one transaction per crash of {@link crashAtEach}. Adds a table row with the transaction's
 * state while the node is down and after its restart.
 */
export async function tellCrashes(
  t: Pick<Tester<unknown, unknown>, 'addClient' | 'plan' | 'record' | 'row' | 'sleep' | 'world'>,
  transaction: Transaction,
  connect: (env: Env) => Transact,
  look: () => TransactionState,
): Promise<void> {
  for (const fault of t.plan.faults) {
    if (fault.kind !== 'crash-point') continue;
    const { id, point = '', atMs } = fault;
    await t.sleep(atMs + 1 - t.world.now());
    const { crashes } = t.world;
    const before = look().outcomes.length;
    t.addClient(`c${id}`, async (env) => {
      await recordedTransact(t, env, connect(env))(transaction);
    });
    await t.sleep(DOWN_MS - 100);
    const isDown = t.world.crashes > crashes;
    const meanwhile = transactionsText(look(), before);
    await t.sleep(DOWN_MS - 100);
    t.row({
      'a node crashes': `at ${point}${isDown ? '' : ' (never reached)'}`,
      'while it is down': meanwhile,
      'after its restart': transactionsText(look(), before),
    });
  }
}
