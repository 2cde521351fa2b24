/** How many of the single faults of one schedule a search has tried. */
export interface SingleFaultCount {
  /** The number of faults that have taken effect before the checks. */
  readonly tried: number;
  /** The number of listed faults, without those in `ineffective`. */
  readonly total: number;
  /** The number of listed faults that have had no effect before the checks. Default: 0. */
  readonly ineffective?: number | undefined;
  /** True if the run is so long that the list has only a sample of its late steps. */
  readonly isSampled?: boolean | undefined;
}

/** How far a search for faults has got. */
export interface SearchExtent {
  /** The number of runs, without the replays that confirm a failure. */
  readonly runs: number;
  /**
   * The single faults of one schedule, which is the search's first run with only its premises. The
   * counts say nothing about other schedules.
   */
  readonly singleFaults: SingleFaultCount;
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
    singleFaults: addCounts(first.singleFaults, second.singleFaults),
    combinations: first.combinations + second.combinations,
    ...(failedRun !== undefined && { failedRun }),
  };
}

function addCounts(first: SingleFaultCount, second: SingleFaultCount): SingleFaultCount {
  const listed = ({ total, ineffective = 0 }: SingleFaultCount): number => total + ineffective;
  const ineffective = (first.ineffective ?? 0) + (second.ineffective ?? 0);
  return {
    tried: first.tried + second.tried,
    total: Math.max(listed(first), listed(second)) - ineffective,
    ...(ineffective > 0 && { ineffective }),
    ...((first.isSampled ?? second.isSampled) === true && { isSampled: true }),
  };
}
