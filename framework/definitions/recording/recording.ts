/**
 * What the user's code did in each event of a replay. The format is plain JSON and the same for
 * every language.
 */
import type { RunResult } from '../judge/result.ts';
import type { CitedMessage, MessageId } from '../define/diagnosis.ts';
import type { StateLog, StateRequest } from './state-log.ts';

/** Selects the parts of a replay to record. */
export interface RecordRequest {
  /** The run that this one repeats. Instrumentation garbles error messages, so its own is used. */
  readonly original?: { readonly result: RunResult };
  /** The first event whose code is recorded. Default: the run's first. */
  readonly recordsFrom?: number | undefined;
  /**
   * True to record only the starts of nodes and operations before `recordsFrom`. By default, the
   * first few executions of each statement are recorded too.
   */
  readonly isBrief?: boolean | undefined;
  /** The first and the last of some earlier events to record too. Default: none. */
  readonly recordsEvents?: readonly [number, number] | undefined;
  /** The calls to record instead of whole events. Only for JavaScript. Default: none. */
  readonly recordsCalls?: CallRequest | undefined;
  /** True to also record which step has sent each message. Default: false. */
  readonly recordsSends?: boolean | undefined;
  /** The IDs of earlier steps to record too, with the steps that preceded them. Default: none. */
  readonly recordsSteps?: readonly number[] | undefined;
  /** The names of the packages whose code is recorded too. Default: none. */
  readonly recordsPackages?: readonly string[] | undefined;
  /** The state of the nodes' objects to record. Default: none. */
  readonly recordsState?: StateRequest | undefined;
}

/** The reference code below the code under test, such as Raft below a key/value server. */
export interface LowerLayer {
  readonly name: string;
  /** The paths from the root of a clone. */
  readonly files: readonly string[];
  /** True if those files are not recorded. */
  readonly isFolded: boolean;
}

/** One of the user's source files, without instrumentation. */
export interface SourceFile {
  /** The path that reports print. An editor can open it from the working directory. */
  readonly path: string;
  readonly text: string;
}

/**
 * What is recorded at a site:
 * - `function`: a function was entered. The values are its arguments.
 * - `condition`: the values are the result (`true` or `false`), then a comparison's two operands.
 * - `assignment`: a field or an element was set. The values are the old one and the new one.
 * - `variable`: a variable or a field of a literal was set, or a `switch` began. The value is the
 *   new one.
 * - `call`: a function is about to be called. The values are its arguments, if known.
 * - `return`: the value is the result or what was thrown, if there is one.
 * - `wait`: the code starts to wait for a promise, channel or condition. It has no values.
 * - `resume`: the wait on the same line has ended. It has no values.
 */
export type SiteKind =
  | 'function'
  | 'condition'
  | 'assignment'
  | 'variable'
  | 'call'
  | 'return'
  | 'wait'
  | 'resume';

/** A place in the user's code at which something is recorded. */
export interface CodeSite {
  readonly kind: SiteKind;
  /** Index into {@link Recording.files}. */
  readonly file: number;
  /** Starts at 1. */
  readonly line: number;
  /** The innermost named function that contains the site, or `''` at the top level. */
  readonly within: string;
  /** The code on one line, such as `args.term < this.currentTerm` or `this.votedFor = id`. */
  readonly text: string;
  /** The field that an assignment sets, such as `this.next[peer]`, or a non-local variable. */
  readonly target?: string | undefined;
  /** The kind of wait at a `wait` or `resume` site, if the recorder knows it from the callee. */
  readonly awaits?: 'lock' | 'condition' | 'timer' | 'reply' | undefined;
  /** The awaited lock as the user wrote it, such as `rf.mu`. */
  readonly lock?: string | undefined;
}

/**
 * One execution of a site: its index in {@link Recording.sites}, then the values that its kind
 * defines. Values are short text, so that 64-bit numbers stay exact.
 */
export type CodeStep = readonly [site: number, ...values: string[]];

/**
 * - `list`, `object`: a value with members. A map or a struct is an object.
 * - `encoded`: JSON or bytes, which only carry a copy of another value.
 * - `opaque`: a value whose text says nothing, such as a promise, a channel or a peer.
 */
export type ValueKind = 'list' | 'object' | 'encoded' | 'opaque';

export interface RecordedValue {
  /** The text that reports show. Code compares two texts, but never takes one apart. */
  readonly value: string;
  /** Undefined for a number, a boolean or an ordinary string. */
  readonly kind?: ValueKind | undefined;
}

/** A variable, field, element or call result. */
export interface Location {
  /**
   * The expression as the user wrote it, but with the values of its keys: `args.term`, `rf.log[3]`
   * or `lastIndex()`. For a field of an object or struct literal, the field's name.
   */
  readonly name: string;
  /** The last field in the expression, such as `log` for `rf.log[3]`. Default: `name` */
  readonly field?: string | undefined;
  /** The texts of the keys that `name` shows. */
  readonly keys?: readonly string[] | undefined;
}

/** A value that a step used. */
export interface Read extends Location, RecordedValue {
  /**
   * The {@link Dependencies.id} of the step that produced the value:
   * - for a variable, field or element, its last writer. If there is none, the writer of the
   *   nearest container, so that `args.term` falls back to `args`;
   * - for a collection as a whole, the last step that assigned or changed it;
   * - for a parameter, the `function` step, and for the result of a call, the `return` step;
   * - for a value from a channel, the send, and for a lock, the step that acquired it.
   *
   * Undefined for a constant, or if the step is unknown. Recorders need not follow messages or the
   * disk, because `DependencyGraph` does that with the trace.
   */
  readonly from?: number | undefined;
}

/** A value that a step stored. */
export interface Write extends Location, RecordedValue {
  /** The previous value. Undefined for a local variable, a parameter or a field of a literal. */
  readonly old?: string | undefined;
  /** True if the two values differ, although their texts are the same. */
  readonly isReplaced?: boolean | undefined;
  /** True if the location is a field of an error. */
  readonly isOnError?: boolean | undefined;
}

/** The data and control dependencies of one step. */
export interface Dependencies {
  /** Identifies the step within the recording. IDs need not be consecutive or ordered. */
  readonly id: number;
  /**
   * The ID of the `function` step of the call in which this step ran. For a `function` step, the ID
   * of the step that called or spawned the function, or undefined if that code is not recorded.
   * The conditions that let a step run are among the earlier steps with the same parent.
   */
  readonly parent?: number | undefined;
  readonly reads: readonly Read[];
  readonly writes: readonly Write[];
  /** For a return in Go that lists several values, the text of each. */
  readonly results?: readonly string[] | undefined;
}

/** A message of the trace, and the ID of the step that has sent it. */
export interface SendingStep extends MessageId {
  readonly step: number;
}

/** The steps that one node took in one event. */
export interface RecordedEvent {
  /** The event's number in the trace. */
  readonly event: number;
  /** The node whose code ran. Default: the node of the event in the trace. */
  readonly node?: string | undefined;
  readonly steps: readonly CodeStep[];
  /** One entry for each of `steps`. Recordings that were saved by version 0.5.0 have none. */
  readonly dependencies?: readonly Dependencies[] | undefined;
  /** The number of further steps, which were dropped from the middle of `steps`. */
  readonly omitted?: number | undefined;
  /** The time in µs, if the trace has no event for these steps. `event` is then the last before. */
  readonly laterUs?: number | undefined;
}

/** A step from which an explanation starts. */
export interface Start {
  /** The step's {@link Dependencies.id}. */
  readonly step: number;
  /** What the step did, for the heading of its excerpt, such as `changed commitIndex`. */
  readonly remark?: string | undefined;
  /** A later line of the function to highlight, such as that of a panic, if it has no step. */
  readonly line?: number;
}

/** Selects the calls of the functions that have one name. */
export interface CallRequest {
  readonly name: string;
  /** Default: all nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** A call must start within these events, and is followed up to the last one. */
  readonly events: readonly [first: number, last: number];
  /** The number of calls to keep of each function. */
  readonly max: number;
}

/** One call of a function, with its inline callbacks, but without the functions that it calls. */
export interface RecordedCall {
  readonly site: CodeSite;
  /** The step that has entered the function. Its writes are the arguments. */
  readonly entry: Dependencies;
  /** The event in which the call has started, and the last ones in which it has continued. */
  readonly events: readonly RecordedEvent[];
  readonly omittedEvents: number;
  /** The call's `return` step, or else its latest step outside of callbacks. */
  readonly end: CodeStep;
}

export interface RecordedCalls {
  /** The last of the selected calls, in the order in which they started. */
  readonly kept: readonly RecordedCall[];
  /** The number of calls that match the request. `total` counts those of the whole run. */
  readonly selected: number;
  readonly total: number;
}

export interface Recording {
  readonly files: readonly SourceFile[];
  readonly sites: readonly CodeSite[];
  /** In the order in which they ran. Events without steps are left out. */
  readonly events: readonly RecordedEvent[];
  /** If set, the steps of many events up to this one were dropped to limit memory. */
  readonly droppedUntil?: number | undefined;
  /** True if the recording covers only a time window of the run. */
  readonly isPart?: boolean | undefined;
  /** The nodes' objects. Set only on request, and only for TypeScript and JavaScript. */
  readonly state?: StateLog | undefined;
  /** The answer to a {@link CallRequest}. `events` is then empty. */
  readonly calls?: RecordedCalls | undefined;
  /** Why some of the code could not be recorded. */
  readonly problems?: readonly string[] | undefined;
  /** Facts that only the runner of this language knows, such as a failed call of Go's `Decode`. */
  readonly findings?: readonly string[] | undefined;
  /** The events that the findings are about. */
  readonly related?: readonly number[] | undefined;
  /** The statement that the findings are about, or one for each of two conflicting events. */
  readonly starts?: readonly Start[] | undefined;
  /** The messages that the findings are about. */
  readonly messages?: readonly CitedMessage[] | undefined;
  /** The ID of the last step before the check failed. Undefined if that check is the user's own. */
  readonly failedStep?: number | undefined;
  /** True if that step is a call during which the check failed. */
  readonly isInCall?: boolean | undefined;
  /** The ID of the step that queued the message, write or result that later failed a check. */
  readonly rejectedStep?: number | undefined;
  /** The IDs of the calls that wrote to a disk. */
  readonly saves?: readonly number[] | undefined;
  /** The IDs of the calls that printed a line or published state. Recorded with `sends`. */
  readonly prints?: readonly number[] | undefined;
  /** The code's own names for the fields that checks read, such as `logs` for `log`, if known. */
  readonly fieldNames?: Readonly<Record<string, readonly string[]>> | undefined;
  /** True if the code under test builds on another layer, such as Raft. */
  readonly hasLowerLayer?: boolean | undefined;
  /** The indexes of that layer's files. Set only if it is an unchanged reference layer. */
  readonly lowerFiles?: readonly number[] | undefined;
  /** The name of that layer, if it was left out although it can be recorded. */
  readonly foldedLayer?: string | undefined;
  /** Undefined unless the replay was asked to record the sends. */
  readonly sends?: readonly SendingStep[] | undefined;
  /** The IDs of steps that returned a promise or a later reply that never got its value. */
  readonly unsettled?: readonly number[] | undefined;
  /** The packages that the code imports, and that were not recorded. */
  readonly packages?: readonly string[] | undefined;
}

export const NO_RECORDING: Recording = { files: [], sites: [], events: [] };

/** Returns a location's field in lower case, because Go capitalizes the fields of a message. */
export function fieldOf({ name, field = name }: Location): string {
  return field.toLowerCase();
}

/** Says what a write did, as in `changed commitIndex`. */
export function writeText(write: Write): string {
  return `${isChange(write) ? 'changed' : 'set'} ${write.field ?? write.name}`;
}

/** Returns true if a write gave a field, an element or a shared variable another value. */
export function isChange({ old, value, isReplaced }: Write): boolean {
  return isReplaced === true || (old !== undefined && old !== value);
}

/**
 * Returns true if a step of JavaScript returns normally. A `return` site also records a `throw`,
 * and, without a value, a property access that is about to throw.
 */
export function isNormalReturn(site: CodeSite, value: string | undefined): boolean {
  return site.kind === 'return' && (value === undefined ? site.text === 'return' : !isThrow(site));
}

export function isThrow({ text }: CodeSite): boolean {
  return /^throw\b/.test(text);
}

/** Returns the name of the function that starts at a site. Undefined for an anonymous one. */
export function functionNameAt({ kind, text, within }: CodeSite): string | undefined {
  return kind === 'function' && !text.startsWith('(') ? within : undefined;
}

/** A thrown error may take this many events to end a run, such as those of `finally` blocks. */
export const UNWINDING_EVENTS = 20;
