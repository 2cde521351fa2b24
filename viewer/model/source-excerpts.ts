/** Chooses the parts of the source files to show for an event. */
import { codeLine } from '../../harness/explain/code-lines.ts';
import type { CodeLine } from '../../harness/explain/explanation.ts';
import type { Step } from '../../harness/explain/recording.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { RecordedCode } from './recorded-code.ts';

/** Consecutive lines of a file, which are shown or folded together. */
export interface LineRange {
  readonly from: number;
  readonly to: number;
  readonly isFolded: boolean;
}

/** This many lines are shown above and below each line that ran. */
const CONTEXT = 3;
/** A shorter gap between two excerpts is shown, because folding it would save little. */
const MIN_FOLDED = 5;

/** Returns the lines that the steps ran, by file and line number. Files are in order of use. */
export function linesThatRan(
  code: RecordedCode,
  steps: readonly Step[],
): Map<number, Map<number, CodeLine>> {
  const byFile = [...groupBy(steps, (step) => code.siteOf(step).file)];
  return new Map(
    byFile.map(([file, own]) => {
      const byLine = [...groupBy(own, (step) => code.siteOf(step).line)];
      return [file, new Map(byLine.map(([line, same]) => [line, codeLine(code.recording, same)]))];
    }),
  );
}

/** Splits a file of `count` lines into the surroundings of the `wanted` lines, and the gaps. */
export function rangesOf(count: number, wanted: Iterable<number>): LineRange[] {
  const ranges: LineRange[] = [];
  let next = 1;
  const addUpTo = (to: number, isGap: boolean): void => {
    if (to < next) return;
    ranges.push({ from: next, to, isFolded: isGap && to - next + 1 >= MIN_FOLDED });
    next = to + 1;
  };
  for (const line of [...wanted].toSorted((a, b) => a - b)) {
    addUpTo(Math.min(count, line - CONTEXT - 1), true);
    addUpTo(Math.min(count, line + CONTEXT), false);
  }
  addUpTo(count, true);
  return ranges;
}
