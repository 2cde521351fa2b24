/** How far a search for faults has got. */
export interface SearchExtent {
  /** The number of runs, without the replays that confirm a failure. */
  readonly runs: number;
  /**
   * The single faults of one schedule, which is the search's first run without any faults. The
   * counts say nothing about other schedules.
   */
  readonly singleFaults: { readonly tried: number; readonly total: number };
  /** The number of runs to which the search has added more than one fault. */
  readonly combinations: number;
  /** The number of the first run that failed, starting at 1. */
  readonly failedRun?: number | undefined;
}

/** Returns the extent of a search that consists of two consecutive parts. */
export function addExtents(first: SearchExtent | undefined, second: SearchExtent): SearchExtent {
  if (first === undefined) return second;
  const failedRun = first.failedRun ?? (second.failedRun && first.runs + second.failedRun);
  return {
    runs: first.runs + second.runs,
    singleFaults: {
      tried: first.singleFaults.tried + second.singleFaults.tried,
      total: Math.max(first.singleFaults.total, second.singleFaults.total),
    },
    combinations: first.combinations + second.combinations,
    ...(failedRun !== undefined && { failedRun }),
  };
}
