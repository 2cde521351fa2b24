/** Reports the warnings about a run's history, and the results that a check could not read. */
import type { Operation } from '../../../porcupine-ts/index.ts';
import {
  describeUnchecked,
  type UncheckedResults,
} from '../../../porcupine-ts/reading/unchecked.ts';
import type { HistoryLine } from '../define/history.ts';
import type { FinishedRun } from '../define/check.ts';

const TIMEOUT_ADVICE = 'If a call has timed out, record NO_ANSWER as its result.';

/** @param lines the history lines of the checked operations, in the same order */
export function reportUnchecked(
  run: FinishedRun,
  lines: readonly HistoryLine[],
  {
    unchecked,
    warnings = [],
  }: { readonly unchecked?: UncheckedResults | undefined; readonly warnings?: readonly string[] },
): void {
  for (const text of warnings) run.warn?.(text);
  if (unchecked === undefined) return;
  const { client, event } = lines[unchecked.first.index]!;
  const text = describeUnchecked(unchecked, `event ${event} on ${client}`, '\n');
  run.noteUnchecked?.(`${text}.\n${TIMEOUT_ADVICE}`, unchecked);
}

/** Returns the lines with their outputs in the model's form, which the model can then describe. */
export function withOutputsOf(
  checked: readonly Operation<unknown, unknown>[],
  lines: readonly HistoryLine[],
): HistoryLine[] {
  return lines.map((line, i) => ({ ...line, output: checked[i]!.output ?? line.output }));
}
