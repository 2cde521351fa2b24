/** Explains a failure during which tasks were stuck waiting for a mutex. */
import type { BlockedMutex, World } from '../../../../sim/index.ts';
import { withoutValues, type Finding } from '../../../definitions/define/verdict.ts';

/** A mutex counts as stuck if it has been held, and waited for, for this long, in µs. */
const STUCK_US = 1_000_000;
/** A report lists at most this many mutexes, and this many waiting places for each. */
const MAX_MUTEXES = 4;
const MAX_PLACES = 3;
/** Number of stack frames that identify a task. */
const FRAMES_PER_TASK = 2;

/** Matches the stack frames of the mutex and condition classes, and of the runtime. */
const INTERNAL_FRAME =
  /\b_?(?:Mutex|Condition)\d*\.\w+ |\(<anonymous>\)|\(index \d+\)|node:internal/;
/**
 * Matches a stack frame of the simulator. The first such frame marks the end of a task's own
 * frames.
 */
const SIMULATOR_FRAME = /\b_?(?:Kernel|StepLoop|Incarnation|NodeEnv|Rpc\w*)\d*\.\w+ /;

/**
 * Returns the mutexes that tasks have been waiting for without progress.
 * @param isIdle true if the run ended because no event was left, so that every wait is permanent
 */
export function stuckMutexes(world: World, isIdle: boolean): BlockedMutex[] {
  const latestUs = world.kernel.now - (isIdle ? 0 : STUCK_US);
  return world
    .nodeIds()
    .flatMap((id) => [...(world.machine(id).currentIncarnation?.contendedMutexes ?? [])])
    .map((mutex) => mutex.blocked())
    .filter(({ holder, waiters }) => Math.max(holder.sinceUs, waiters[0]!.sinceUs) <= latestUs);
}

/** Returns the time at which a task has last taken a mutex or started to wait for it, in µs. */
export function lastCallUs({ holder, waiters }: BlockedMutex): number {
  return Math.max(holder.sinceUs, waiters.at(-1)!.sinceUs);
}

/**
 * Adds a description of the stuck mutexes to a finding, without changing its failure signature.
 * @param mutexes the stuck mutexes, from a run that recorded the stack of each `lock` call
 */
export function withMutexWaits(finding: Finding, mutexes: readonly BlockedMutex[]): Finding {
  if (mutexes.length === 0) return finding;
  const lines = mutexes.slice(0, MAX_MUTEXES).flatMap(describeMutex);
  if (mutexes.length > MAX_MUTEXES)
    lines.push(`${mutexes.length - MAX_MUTEXES} more mutexes are stuck.`);
  const note = [...(finding.note === undefined ? [] : [finding.note]), ...lines].join('\n');
  // Suggest a deadlock only for a liveness failure. For other failures, a stuck mutex is unlikely
  // to be the cause.
  if (finding.class !== 'liveness') return { ...finding, note };
  const ids = [...new Set(mutexes.map(({ node }) => node))];
  const nodes = ids.join(', ');
  const tasks = mutexes.reduce((sum, { waiters }) => sum + waiters.length, 0);
  const stuck = tasks === 1 ? `1 task of ${nodes} is` : `${tasks} tasks of ${nodes} are`;
  const message = `${finding.message}. Probable deadlock: ${stuck} stuck waiting for a mutex`;
  const subject = { ...finding.subject, node: ids, stuckMutexes: mutexes.length };
  return {
    ...finding,
    message,
    kind: finding.kind ?? withoutValues(finding.message),
    note,
    subject,
  };
}

function describeMutex({ node, holder, waiters }: BlockedMutex): string[] {
  const counts = new Map<string, number>();
  for (const { stack } of waiters) counts.set(taskOf(stack), (counts.get(taskOf(stack)) ?? 0) + 1);
  const waits = Array.from(counts, ([task, count]) => {
    return `  ${count === 1 ? 'a task waits' : `${count} tasks wait`} for it in ${task}`;
  });
  return [
    `A mutex of ${node} has been locked since ${holder.sinceUs / 1_000_000} s:`,
    `  it was locked in ${taskOf(holder.stack)}`,
    ...waits.slice(0, MAX_PLACES),
    ...(waits.length > MAX_PLACES
      ? [`  tasks wait for it in ${waits.length - MAX_PLACES} more places`]
      : []),
  ];
}

/**
 * Returns the first frames of a stack that belong to node code, such as `transfer (bank.ts:15:9)`.
 */
function taskOf(stack: string | undefined): string {
  const frames = (stack ?? '')
    .split('\n')
    .filter((line) => /^\s+at /.test(line) && !INTERNAL_FRAME.test(line));
  const end = frames.findIndex((line) => SIMULATOR_FRAME.test(line));
  const own = frames.slice(0, end === -1 ? undefined : end).slice(0, FRAMES_PER_TASK);
  return (
    own.map((line) => line.replace(/^\s+at (?:async )?/, '')).join(', called from ') ||
    'an unknown place'
  );
}
