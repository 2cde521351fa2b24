import { throughPhases, type Phases } from '../../framework/definitions/define/phases.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { Cluster } from './cluster.ts';

/**
 * Runs a job through its faults, and then waits for as long as it makes progress. Returns false if
 * the job has not finished.
 * @param limitMs the time that the job gets after healing, and again whenever it has advanced
 */
export async function throughJobPhases(
  t: Tester<Phases, unknown>,
  cluster: Cluster,
  limitMs: number = t.params.convergeMs,
): Promise<boolean> {
  const { convergeMs } = t.params;
  let isDone = await throughPhases(t, () => cluster.untilDone());
  if (limitMs > convergeMs) isDone ||= await t.inTime(limitMs - convergeMs, cluster.untilDone());
  // A solution in Go uses the lab's task timeout of 10 s, and may sleep for seconds between tasks.
  const isSlow = cluster.direct !== undefined;
  const isWorking = (): boolean => isSlow || t.now() - cluster.lastNewTaskMs < limitMs / 2;
  for (let progress = 0; !isDone && isWorking() && cluster.progress() > progress;) {
    progress = cluster.progress();
    isDone = await t.inTime(limitMs, cluster.untilDone());
  }
  return isDone;
}
