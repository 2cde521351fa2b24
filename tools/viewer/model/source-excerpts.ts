/** Chooses the parts of the source files to show for an event. */
import type { GraphStep } from '../../../framework/explain/code/graph.ts';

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

/**
 * Returns one step for each line that ran, by file and line number. Files are in order of use.
 * @param focus a line that ran several times shows its last execution up to this step, so that the
 * values of a loop belong to one iteration. Default: the last step
 */
export function linesThatRan(
  steps: readonly GraphStep[],
  focus: GraphStep | undefined,
): Map<number, Map<number, GraphStep>> {
  const until = focus !== undefined && steps.includes(focus) ? focus.order : Infinity;
  const choose = (runs: readonly GraphStep[]): GraphStep =>
    runs.findLast(({ order }) => order <= until) ?? runs[0]!;
  return new Map(
    [...Map.groupBy(steps, ({ site }) => site.file)].map(([file, own]) => {
      const byLine = [...Map.groupBy(own, ({ site }) => site.line)];
      return [file, new Map(byLine.map(([line, runs]) => [line, choose(runs)]))];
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
