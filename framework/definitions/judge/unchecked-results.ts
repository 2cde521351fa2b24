/** Reports what the checker has said about a run's history, other than a violation. */
import type { LevelResult, Operation } from '../../../porcupine-ts/index.ts';
import {
  describeUnchecked,
  type UncheckedResults,
} from '../../../porcupine-ts/reading/unchecked.ts';
import type { HistoryLine } from '../define/history.ts';
import type { FinishedRun } from '../define/check.ts';
import type { Finding } from '../define/verdict.ts';
import { subjectOfOperations } from './subject.ts';

const TIMEOUT_ADVICE = 'If a call has timed out, record NO_ANSWER as its result.';

/** The gap of a test or sweep in which the checker had nothing to check. */
export const NO_RESULT: string =
  'no completed operation could have contradicted the model; record operations that return a ' +
  'result, such as reads, with null for an absent value';

/** The kinds of finding for which no larger budget would give a verdict. */
const DOUBTS: ReadonlySet<unknown> = new Set(
  ['ambiguous', 'unreadable', 'duplicates'].map((reason) => `undecided: ${reason}`),
);

/** Returns true if a finding of this kind is a doubt about the history, which may hide a bug. */
export function isDoubt(kind: string | undefined): boolean {
  return DOUBTS.has(kind);
}

/** Returns the finding for a check that has a doubt, or undefined if it has none. */
export function doubtFinding(
  lines: readonly HistoryLine[],
  { verdict, reason, ambiguity }: Pick<LevelResult, 'verdict' | 'reason' | 'ambiguity'>,
): Omit<Finding, 'check'> | undefined {
  if (verdict !== 'unknown' || ambiguity === undefined) return undefined;
  const { client, event, invokedUs } = lines[ambiguity.index!]!;
  return {
    verdict,
    kind: `undecided: ${reason}`,
    message: `${client} at ${(invokedUs / 1e6).toFixed(3)} s: ${ambiguity.message}`,
    event,
    subject: subjectOfOperations(lines, [ambiguity.index!]),
  };
}

/** @param lines the history lines of the checked operations, in the same order */
export function reportUnchecked(
  run: FinishedRun,
  lines: readonly HistoryLine[],
  {
    unchecked,
    isVacuous = false,
    warnings = [],
  }: {
    readonly unchecked?: UncheckedResults | undefined;
    readonly isVacuous?: boolean;
    readonly warnings?: readonly string[];
  },
): void {
  for (const text of warnings) run.warn?.(text);
  if (lines.some(({ status }) => status === 'ok')) run.noteChecked?.(isVacuous);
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
