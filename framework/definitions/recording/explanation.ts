/** The explanation of a failure, as plain data that the reports and the viewer show. */
import type { TraceRecord } from '../../../sim/index.ts';
import type { CodeSite, Write } from './recording.ts';

/** The values of a site; see {@link SiteKind}. */
export interface Result {
  readonly site: CodeSite;
  readonly values: readonly string[];
}

/** A line of the user's code that ran in an event, with everything that is needed to print it. */
export interface CodeLine {
  readonly path: string;
  readonly line: number;
  /** The function that contains the line. */
  readonly within: string;
  readonly text: string;
  readonly results: readonly Result[];
  /** The number of executions that the line represents. The results are those of the last. */
  readonly times: number;
}

/** A value that a line read or wrote, or the result of its condition. */
export interface NamedValue extends Write {
  /** True if `name` is the code of a condition. */
  readonly isCondition?: boolean;
}

export interface ExcerptLine {
  readonly line: number;
  /** The source line, with its indentation. */
  readonly text: string;
  /** The function that contains the line. Undefined if the line is shown only as context. */
  readonly within?: string;
  /** The line at which that function starts, unless it is the function of the statement. */
  readonly functionLine?: number | undefined;
  /** True if the line has run in another call than the statement, even of the same function. */
  readonly isOfOtherCall?: boolean;
  /** Empty if the line is shown only as context. */
  readonly values: readonly NamedValue[];
  /** The time of the values, in µs. A call that waits spans several events. */
  readonly timeUs?: number | undefined;
  /** How remote the line is from the statement. A short report leaves out the remotest lines. */
  readonly distance: number;
  /** True if the line has run on the way to the statement. A short report keeps its text. */
  readonly isOnPath?: boolean;
}

export interface StackFrame {
  readonly path: string;
  readonly line: number;
  /** The function that contains the line, or `''` at the top level. */
  readonly within: string;
}

/** A statement, with the lines of its file that led to it. */
export interface Excerpt extends StackFrame {
  /** The ID of the statement's step, and the event in which it ran. */
  readonly step: number;
  readonly event: TraceRecord;
  /** A fact about the statement, such as `changed commitIndex`. */
  readonly remark?: string | undefined;
  /** True if the statement has returned a value of an earlier excerpt. Default: false. */
  readonly isSource?: boolean | undefined;
  /** In the order of the source. */
  readonly lines: readonly ExcerptLine[];
  /** The calls that led to the statement, innermost first. */
  readonly callers: readonly StackFrame[];
}

/** A call that has not returned, and the place at which it waits. */
export interface CallStack {
  readonly title: string;
  /** Innermost first. */
  readonly frames: readonly StackFrame[];
}

/** The functions that a server has run in order to send a reply which a check has judged. */
export interface ReplyPath {
  readonly server: string;
  readonly client: string;
  /** The name of the request. */
  readonly request: string;
  /** The time of the reply, in µs. */
  readonly timeUs: number;
  /** The events in which the functions ran, in their order. */
  readonly events: readonly number[];
  /** Each function once, at its first step in those events. */
  readonly functions: readonly (StackFrame & { readonly step: number })[];
}

export interface Explanation {
  /** Recorded facts that precede the code, such as an entry that a restart lost. */
  readonly findings: readonly string[];
  readonly stacks: readonly CallStack[];
  readonly replies: readonly ReplyPath[];
  /**
   * The statement that broke the rule or destroyed the value, or one for each of two conflicting
   * events, and then the sources of their values. Empty if there is no such statement.
   */
  readonly excerpts: readonly Excerpt[];
  /** The other functions on which the failure depends, the nearest first. */
  readonly trail: readonly Excerpt[];
  /** The IDs of steps near the failure that were not kept. Another replay can record them. */
  readonly missing: readonly number[];
  /** The missing part that a recording of earlier events may supply. Default: none. */
  readonly lacks?: 'lost write' | 'earlier reply' | 'statement' | 'start of a call' | undefined;
  /** Why some of the code could not be recorded. */
  readonly limits: readonly string[];
  /** Why the trail is incomplete. */
  readonly trailLimits: readonly string[];
}
