import type { HistoryLine } from '../define/history.ts';
import type { Check } from '../define/check.ts';

/**
 * Returns a check that runs `check` on a filtered or transformed history.
 * @param part maps each history line to zero or more lines
 */
export function judgedOn<C>(
  check: Check<C>,
  part: (line: HistoryLine) => readonly HistoryLine[],
): Check<C> {
  const { judge, picture, watch: _, ...about } = check;
  return {
    ...about,
    judge: (run, cluster) => judge({ ...run, history: run.history.flatMap(part) }, cluster),
    ...(picture !== undefined && {
      picture: (run, cluster) => picture({ ...run, history: run.history.flatMap(part) }, cluster),
    }),
  };
}
