import type { CallRecorder } from '../node/code-point.ts';
import type { CrashPoint } from './crash-point.ts';

/** Selects which crash points of a run to list. */
export interface CrashPointChoice {
  /** The nodes to crash. Default: all nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** Names of the env calls to crash at, such as `disk.write`, `send` or `reply`. Default: all. */
  readonly calls?: readonly string[] | undefined;
  /** The incarnations to crash, starting at 1. Default: only the first. */
  readonly lives?: readonly number[] | undefined;
  /**
   * Whether to crash before or after each env call. Default: both, except that there is no crash
   * after a call that has no side effects.
   */
  readonly when?: readonly ('before' | 'after')[] | undefined;
  /** How long the node stays down, in ms. */
  readonly downMs: number;
}

/** Calls without side effects. Crashing after one is the same as crashing before the next call. */
const READ_ONLY_CALLS: ReadonlySet<string> = new Set([
  ...['now', 'monotonic', 'interval', 'channel', 'mutex', 'condition', 'waitGroup'],
  ...['disk.read', 'disk.list', 'disk.exists'],
]);

/**
 * Lists the crash points of a small run as fault actions. Rerunning the plan once with each action
 * crashes the chosen nodes at every one of their env calls.
 * @param run executes the run in a world that uses the given {@link WorldOptions.recordCalls}
 */
export async function crashPointsOf(
  run: (recordCalls: CallRecorder) => Promise<unknown>,
  { nodes, calls, lives = [1], when = ['before', 'after'], downMs }: CrashPointChoice,
): Promise<CrashPoint[]> {
  const points: CrashPoint[] = [];
  await run((node, life, name, call) => {
    if (nodes?.includes(node) === false || calls?.includes(name) === false) return;
    if (!lives.includes(life)) return;
    for (const beforeOrAfter of when) {
      if (beforeOrAfter === 'after' && READ_ONLY_CALLS.has(name)) continue;
      const id = `${node}#${life} crashes ${beforeOrAfter} ${name}, its call ${call}`;
      points.push({
        id,
        kind: 'crash-point',
        atMs: 0,
        node,
        life,
        call,
        when: beforeOrAfter,
        downMs,
      });
    }
  });
  return points;
}
