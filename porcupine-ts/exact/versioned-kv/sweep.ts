import { NEVER } from '../../history/timeline.ts';
import { Frontier, START, type VersionSummary } from './frontier.ts';
import { Intervals } from './intervals.ts';
import { Spans } from './spans.ts';
import { addRefusals, addWriters, type VersionTable } from './version-table.ts';

/** The result of checking a key's versions one by one, in ascending order. */
export interface Sweep {
  /**
   * True if a valid creation time was found for every version that the key must have reached, which
   * means that the history is linearizable.
   */
  readonly complete: boolean;
  /** The highest version of the key for which a valid creation time was found. */
  readonly version: number;
  /**
   * For each version that was reached, all times at which it can have been created. `linearize`
   * later chooses one time per version.
   */
  readonly frontiers: Frontiers;
  /** The time at which the key's final version was created. Only valid if `complete` is true. */
  readonly restingGap: number;
}

/**
 * The times at which each version can have been created, stored as intervals in flat arrays. A time
 * is a gap between two consecutive calls or returns.
 */
export interface Frontiers {
  /**
   * The possible creation times of version v are the intervals from `lows[i]` to `highs[i]`, where
   * `first[v] <= i < first[v + 1]`.
   */
  readonly first: number[];
  readonly lows: number[];
  readonly highs: number[];
}

/** A {@link VersionSummary} that is reused for every version of a key, to avoid allocations. */
export class Summary implements VersionSummary {
  seenBy: number = NEVER;
  keptUntil: number = START;
  leftBy: number = NEVER;
  readonly writers: Spans = new Spans();
  readonly refusals: Spans = new Spans();

  load(table: VersionTable, version: number): void {
    this.seenBy = table.seenBy[version]!;
    this.keptUntil = table.keptUntil[version]!;
    this.leftBy = table.leftBy[version]!;
    this.writers.clear();
    addWriters(table, version, this.writers);
    this.refusals.clear();
    addRefusals(table, version, this.refusals);
  }
}

/**
 * Computes when each version can have been created, in ascending order. Stops at a version that can
 * be the final one, or when the next version cannot have been created at any time.
 */
export function sweepVersions(table: VersionTable): Sweep {
  const frontier = new Frontier();
  const frontiers: Frontiers = { first: [0], lows: [], highs: [] };
  const summary = new Summary();
  for (;;) {
    keep(frontiers, frontier.gaps);
    const { version } = frontier;
    summary.load(table, version);
    const restingGap = version >= table.required ? frontier.restingGap(summary) : undefined;
    if (restingGap !== undefined) return { complete: true, version, frontiers, restingGap };
    if (!frontier.advance(summary))
      return { complete: false, version, frontiers, restingGap: NEVER };
  }
}

function keep({ first, lows, highs }: Frontiers, gaps: Intervals): void {
  for (let index = 0; index < gaps.count; index++) {
    lows.push(gaps.lows[index]!);
    highs.push(gaps.highs[index]!);
  }
  first.push(lows.length);
}
