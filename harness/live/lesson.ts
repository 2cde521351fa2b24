import type { RunSpec } from './run-spec.ts';

/**
 * An interactive lesson for a reader of the paper. Each step changes a run and explains the result.
 */
export interface Lesson {
  /** The lesson's name in URLs, such as `votes-are-kept`. */
  readonly name: string;
  readonly title: string;
  /** The section of the paper that the lesson covers, such as `Raft §5.2`. */
  readonly source: string;
  /** An introduction of a few sentences that poses the lesson's question. */
  readonly text: string;
  /** The run that the lesson starts from. */
  readonly run: RunSpec;
  readonly steps: readonly LessonStep[];
}

/** One step of a lesson: an action and its outcome. A test verifies the stated outcome. */
export interface LessonStep {
  /** The label of the step's button, such as `Crash s1 after its vote`. */
  readonly act: string;
  /** The change that the step makes to the run. Default: none. */
  readonly change?: Partial<RunSpec>;
  /** The explanation that is shown after the step. */
  readonly say: string;
  /** The time range to display, in ms. Default: the viewer's initial range. */
  readonly windowMs?: readonly [from: number, until: number];
  /** The nodes whose logs and tables are expanded. Default: none. */
  readonly nodes?: readonly string[];
  /** Node states that the trace must contain. The lesson's test checks them. */
  readonly shows?: readonly Shown[];
  /** A substring of the reason of the expected violation. If unset, the run must pass. */
  readonly reason?: string;
}

/** Asserts that a node shows these field values no later than `byMs`. */
export interface Shown {
  readonly node: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly byMs: number;
}
