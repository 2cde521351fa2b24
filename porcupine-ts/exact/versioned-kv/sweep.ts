import { NEVER } from '../../history/timeline.ts';
import { Frontier, START, type VersionSummary } from './frontier.ts';
import { Intervals } from './intervals.ts';
import { Spans } from './spans.ts';
import { addRefusals, addWriters, type VersionTable } from './version-table.ts';

/** The result of sweeping through a key's versions. */
export interface Sweep {
  /** True if all required versions could be placed, so that the history is linearizable. */
  readonly complete: boolean;
  /** The last version that could be created. */
  readonly version: number;
  /** The feasible creation gaps of each version reached, before a consistent choice is made. */
  readonly frontiers: Frontiers;
  /** The gap in which the last version was created. Only valid if `complete` is true. */
  readonly restingGap: number;
}

/** The frontiers of all versions, concatenated. */
export interface Frontiers {
  /** The gaps of version v are the intervals `first[v]` to `first[v + 1] - 1`. */
  readonly first: number[];
  readonly lows: number[];
  readonly highs: number[];
}

/** A reusable {@link VersionSummary} that is loaded from the table for one version at a time. */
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
 * Advances the frontier version by version, until it reaches a valid final version or gets stuck.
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
