import type { CheckedHistory } from '../../definitions/define/check.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { Span } from '../../definitions/define/span.ts';
import type { DrawnView } from '../../pack/view.ts';
import type { Revealed } from '../../definitions/define/revealed.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import type { ClusterData } from '../cluster/cluster-data.ts';
import type { PageExplanation } from './page-explanation.ts';
import type { PageWork } from './page-work.ts';
import type { Measurements } from '../../definitions/measure/measurements.ts';
import type { IntervalUs } from '../../definitions/measure/outages.ts';

/** The metadata of a run's page. */
export interface RunAbout {
  readonly result: RunResult;
  /** The measurements that the terminal prints for a pass. */
  readonly measured?: Measurements | undefined;
  /** The time that the trace and the history cover, if that is less than the whole run. */
  readonly window?: IntervalUs | undefined;
  /** The servers that the scenario declares. Any node that shows a state also counts as one. */
  readonly servers?: readonly string[] | undefined;
  /** The ID of the known bug that the run's plan enables. */
  readonly bug?: string | undefined;
  /** The message types that the system labels. Their order determines their colours. */
  readonly messageTypes: readonly string[];
  /** The names of the run's network, disk, clock and hardware profiles, and its event order. */
  readonly world: Readonly<Record<string, string>>;
  readonly params: Readonly<Record<string, unknown>>;
  readonly views: readonly DrawnView[];
  readonly spans: readonly Span[];
  /** Number of records in the trace. */
  readonly records: number;
  readonly strings: readonly string[];
  /** The explanation that a page without a simulator gives if the user tries to change the run. */
  readonly whyReadOnly?: string | undefined;
  /** Notes for the reader of the page, one sentence each. */
  readonly remarks: readonly string[];
  readonly explanation: PageExplanation;
  /** Set if the page contains both a shrunk run and its original. */
  readonly version?: 'shrunk' | 'original' | undefined;
  /** For a shrunk run, the report's sentence on what shrinking has changed. */
  readonly shrinking?: string | undefined;
  /** The user's invariant or assertion that the run has failed. */
  readonly checkCode?: QuotedCode | undefined;
}

/** Consecutive lines of a source file. */
export interface QuotedCode {
  /** Says what the lines are, such as `the violated invariant`. */
  readonly title: string;
  readonly path: string;
  /** The number of the first line. */
  readonly line: number;
  readonly lines: readonly string[];
}

/** The section of a shrunk run's page with the original's data, and the query that shows it. */
export const ORIGINAL = 'original';

/** The JSON sections of a run's page. Large ones are parsed only when they are displayed. */
export interface RunParts {
  readonly history: readonly HistoryLine[];
  readonly work: PageWork;
  readonly checked: readonly CheckedHistory[];
  readonly revealed: readonly Revealed[];
  readonly cluster: ClusterData;
  /** The user's code and its steps. Without events if the code was not recorded. */
  readonly recording: Recording;
}
