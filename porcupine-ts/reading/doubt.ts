// A doubt that could hide a violation is never a pass. A check first makes every doubtful operation
// pending, so that a violation is certain. A pass must then also hold under the stricter readings.

import type { Operation } from '../history/operation.ts';
import type { RecordedOperation } from '../history/recorded.ts';
import { shown } from '../model/excerpt.ts';
import type { AnyModel } from '../model/model.ts';
import { absentOutput, type OperationShape } from '../model/shape.ts';
import { describeUnread, type UnreadResult } from './unchecked.ts';

type AnyOperation = Operation<unknown, unknown>;

/** The operation or line that keeps a history from passing, although no violation is certain. */
export interface Ambiguity {
  /** The index of the operation in the history. Absent for a guess about the layout of a file. */
  readonly index?: number;
  /** The one-based number of the line. Absent if the history is not from a file. */
  readonly line?: number;
  /** Describes the doubt, and says how to remove it. */
  readonly message: string;
}

/** The stricter reading of an operation that is first checked as pending. */
export interface Doubt {
  readonly ambiguity: Ambiguity & { readonly index: number };
  /** The fields of the operation under that reading. */
  readonly stricter: Partial<ReadOperation>;
}

/** An operation as it is checked. One with `hasNoEffect` is pending, and no check may apply it. */
export type ReadOperation = AnyOperation & { readonly hasNoEffect?: boolean };

/** The parts of an operation that a message about it needs. */
export type Described = Pick<AnyOperation, 'input' | 'metadata'>;

/** The fields of an operation's metadata that a parser or a run sets for the checker. */
export interface Evidence extends Pick<RecordedOperation, 'undefinedFrom' | 'gaveUp' | 'notFound'> {
  readonly line?: number;
  readonly invokedUs?: number;
  /** The field, in the output or next to it, that reports a failure which the model ignores. */
  readonly reportedFailure?: unknown;
  /** True if the output of a write with a `reportedFailure` also states a success. */
  readonly statesSuccess?: boolean;
}

export function evidenceOf({ metadata }: Pick<AnyOperation, 'metadata'>): Evidence {
  return metadata ?? {};
}

export function hasNoEffect(operation: ReadOperation): boolean {
  return operation.hasNoEffect === true;
}

/** Returns an ambiguity about one operation, with its line if it has one. */
export function ambiguityAt(
  index: number,
  operation: Pick<AnyOperation, 'metadata'>,
  message: string,
): Doubt['ambiguity'] {
  const { line } = evidenceOf(operation);
  return typeof line === 'number' ? { index, line, message } : { index, message };
}

/** Returns a doubt about one operation, which `stricter` turns into its other reading. */
export function doubtAt(
  index: number,
  operation: Described,
  message: string,
  stricter: Doubt['stricter'],
): Doubt {
  return { ambiguity: ambiguityAt(index, operation, message), stricter };
}

/** Returns the doubt that a read, which counts as pending, has found no key. */
export function absenceDoubt(
  shape: OperationShape,
  index: number,
  read: Described & Pick<AnyOperation, 'return'>,
  message: string,
): Doubt {
  return doubtAt(index, read, message, { return: read.return, output: absentOutput(shape) });
}

/** Formats an ambiguity after its line, or else after the index of its operation. */
export function describeAmbiguity({ index, line, message }: Ambiguity): string {
  return `${line === undefined ? `operation ${index}` : `line ${line}`}: ${message}`;
}

/** Returns true for an operation that `t.record` has recorded, and that no file holds. */
function isOfRun(operation: Described): boolean {
  const { line, invokedUs } = evidenceOf(operation);
  return line === undefined && invokedUs !== undefined;
}

export function unreadMessage(operation: Described, unread: UnreadResult): string {
  const remedy = isOfRun(operation)
    ? 'Return the result, with null for an absent value, or NO_ANSWER if the client has given up'
    : 'Record the result, with null for an absent value, or make the operation pending if ' +
      'it had no reply';
  return `${describeUnread(unread)}. ${remedy}`;
}

/** @param meansSuccess - true if the stricter reading is that the write took effect */
export function failedWriteMessage(
  operation: Described,
  failure: unknown,
  meansSuccess: boolean,
): string {
  const [none, maybe] = isOfRun(operation)
    ? ['NO_EFFECT', 'NO_ANSWER']
    : ['the error "rejected"', '"timeout"'];
  const remedy = `${none} if it had none, or ${maybe} if it may have one`;
  const verb = isOfRun(operation) ? 'Return' : 'Record';
  if (meansSuccess) {
    return (
      `the result of ${shown(operation.input)} may mean success or the failure ` +
      `${shown(failure)}, and the history does not pass if it means success. ` +
      `${verb} true if it had an effect, ${remedy}`
    );
  }
  return (
    `${shown(operation.input)} reports the failure ${shown(failure)}, but the history does not ` +
    `pass if such writes had no effect. ${verb} ${remedy}`
  );
}

export function missingKeyMessage(operation: Described, failure: unknown): string {
  const maybe = isOfRun(operation) ? 'NO_ANSWER' : 'the error "timeout"';
  return (
    `${shown(operation.input)} reports the failure ${shown(failure)}, but the history does not ` +
    `pass if its key was absent. Record null if it was, or ${maybe} if the read has no result`
  );
}

export function silentWriteMessage(operation: Described): string {
  return (
    `${shown(operation.input)} returned undefined, which may mean success or that its client ` +
    'gave up, and the history does not pass if it means success. Return a result such as true ' +
    'after a success, and NO_ANSWER after giving up'
  );
}

/** Reads a write as a success, with only those fields of its result that the model checks. */
export function asSuccess(
  shape: OperationShape,
  operation: Pick<AnyOperation, 'output' | 'return' | 'metadata'>,
): Doubt['stricter'] {
  const all = Object.entries(Object(operation.output) as object);
  const checked = all.filter(([name]) => name in shape.output);
  const lacksResult = checked.length === 0 && typeof shape.result === 'object';
  return {
    return: operation.return,
    output: lacksResult ? undefined : Object.fromEntries(checked),
    metadata: { ...evidenceOf(operation), reportedFailure: undefined },
  };
}

/** Returns a history with the stricter reading of each doubt. */
export function withStricterReadings<H extends readonly AnyOperation[]>(
  history: H,
  doubts: readonly Doubt[],
): H {
  const copy = [...history];
  for (const { ambiguity, stricter } of doubts)
    copy[ambiguity.index] = { ...copy[ambiguity.index]!, ...stricter };
  return copy as readonly AnyOperation[] as H;
}

/**
 * Chooses the doubt to report after the stricter readings have failed.
 * @param involved - the indices of the operations that contradict each other
 */
export function likeliestDoubt(
  model: AnyModel,
  history: readonly AnyOperation[],
  doubts: readonly Doubt[],
  involved: readonly number[],
): Ambiguity {
  const all = doubts.map(({ ambiguity }) => ambiguity);
  const keyOf = (index: number): unknown => model.partitionKey?.(history[index]!.input);
  const culprit = history[involved[0] ?? -1];
  const ofKey = culprit ? all.filter(({ index }) => keyOf(index) === keyOf(involved[0]!)) : all;
  // A write that had no effect is part of no contradiction, but a read of its value is.
  const read = new Set(involved.flatMap((index) => valueOf(history[index]?.output)));
  return (
    ofKey.find(({ index }) => involved.includes(index)) ??
    ofKey.find(({ index }) => valueOf(history[index]!.input).some((one) => read.has(one))) ??
    ofKey.findLast(({ index }) => history[index]!.call <= (culprit?.return ?? Infinity)) ??
    all[0]!
  );
}

function valueOf(fields: unknown): unknown[] {
  const { value, values, to } = Object(fields) as Record<string, unknown>;
  return [to ?? values ?? value ?? []].flat();
}
