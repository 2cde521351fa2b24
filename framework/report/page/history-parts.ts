import type { Annotation, Dependency, LevelResult } from '../../../porcupine-ts/index.ts';
import type { Verdict } from '../../definitions/define/verdict.ts';

/**
 * The metadata of a history page. Operations are numbered in the order of their calls, regardless
 * of their order in the file.
 */
export interface HistoryAbout {
  /** Name of the history file. */
  readonly file: string;
  readonly model: string;
  readonly verdict: Verdict;
  /** If the verdict is inconclusive, the reason. */
  readonly undecided?: string;
  /** Describes the results that the verdict does not cover, if there are any. */
  readonly unchecked?: string;
  /** True if `remarks` has a warning. */
  readonly hasWarnings?: boolean | undefined;
  /** Number of steps of the general search, or 0 if an exact algorithm decided everything. */
  readonly steps: number;
  /** The encoding of timestamps: `whole` for packed integers, `real` for floating-point numbers. */
  readonly stamps: 'whole' | 'real';
  /** True if calls and returns have times in µs in addition to their order. */
  readonly hasTimes: boolean;
  /** The number of entries in the page's packed tables, which is needed to decode them. */
  readonly counts: HistoryCounts;
  /** The smallest set of contradicting operations. Set if and only if there is a violation. */
  readonly core?: Core;
  /** The consistency or isolation levels. Undefined if only linearizability was checked. */
  readonly levels?: HistoryLevelsAbout | undefined;
  /** Notes for the reader of the page, one sentence each. */
  readonly remarks: readonly string[];
}

/** The verdicts for the consistency or isolation levels of a history. */
export interface HistoryLevelsAbout extends Pick<LevelResult, 'verdicts'> {
  /** The level that the page's verdict refers to. */
  readonly requested: string;
  /** A sentence that names the strongest level that holds. */
  readonly summary: string;
  readonly anomalies: readonly PageAnomaly[];
}

/** An anomaly together with descriptions of its operations. */
export interface PageAnomaly {
  readonly kind: string;
  /** The weakest level that forbids the anomaly. */
  readonly level: string;
  readonly reason: string;
  readonly operations: readonly {
    /** The operation's index in the history. Undefined for a failed operation. */
    readonly index?: number | undefined;
    readonly line: number;
    readonly client: string;
    readonly text: string;
  }[];
  /** The dependency cycle, if there is one. `from` and `to` are indices into `operations`. */
  readonly cycle: readonly Dependency[];
}

export interface HistoryCounts {
  readonly operations: number;
  readonly parts: number;
  /** Number of complete or partial linearizations, over all partitions. */
  readonly orders: number;
  /**
   * The total length of all linearizations, not counting the prefix that each one shares with the
   * previous linearization.
   */
  readonly places: number;
  /** Total number of operations that could not extend a partial linearization. */
  readonly stuck: number;
}

/** A set of operations whose results contradict each other, whatever the other operations did. */
export interface Core {
  readonly operations: readonly number[];
  /** The number of operations outside the set. Their results do not affect the contradiction. */
  readonly relaxed: number;
  /** True if no operation can be removed from the set. */
  readonly isMinimal: boolean;
}

/** The reason why one partition of a history is not linearizable. */
export interface PartViolation {
  readonly part: number;
  /** The index of the operation at which the violation becomes visible. */
  readonly culprit: number;
  readonly involved: readonly number[];
  readonly kind: string;
  readonly reason: string;
}

/** The sections of a history page that are stored as JSON. */
export interface HistoryJson {
  readonly violations: readonly PartViolation[];
  readonly annotations: readonly Annotation[];
}

/** The verdicts of partitions. A page stores each as its index in this list. */
export const PART_VERDICTS = ['ok', 'illegal', 'unknown'] as const;
export type PartVerdict = (typeof PART_VERDICTS)[number];
