import { recordRun, type Repeatable } from '../../../framework/harness/job/record-run.ts';
import type { Recording } from '../../../framework/definitions/recording/recording.ts';
import { showsCode } from '../../../framework/harness/job/shown-code.ts';
import type { StateRequest } from '../../../framework/definitions/recording/state-log.ts';
import type { Runs } from '../../runs.ts';
import { warn } from '../../terminal/output.ts';

/**
 * Repeats a run, and records only what a question about its state needs. Returns undefined if no
 * code can answer it, and prints the reason if that is unexpected.
 * @param isAsked true to record the reference implementation too
 */
export async function recordState(
  runs: Runs,
  run: Repeatable,
  request: StateRequest,
  isAsked: boolean = request.name !== undefined,
): Promise<Recording | undefined> {
  const { runtime, once } = runs.info;
  // The objects of Go code cannot be read, but its assignments to one name can be traced.
  const isGo = runtime !== undefined;
  if (isGo && request.name === undefined) return undefined;
  const isShown = showsCode(runs.info, run.result, isAsked);
  if (!isShown || once || run.result.digest === '') return undefined;
  const job = {
    recordsFrom: isGo ? 0 : Infinity,
    recordsState: request,
    foldsLowerLayer: request.name !== undefined,
  };
  const recorded = await recordRun(runs, run, job);
  const recording = typeof recorded === 'object' ? recorded.recording : undefined;
  for (const problem of new Set(typeof recorded === 'string' ? [recorded] : recording?.problems))
    warn(`Some state is missing, because ${problem}.`);
  return recording;
}
