import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import type { AnyModel } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';
import { buildTimeline } from '../history/timeline.ts';
import {
  findClientOverlap,
  overlapProblem,
  type QuotedOperation,
  timestampProblem,
} from '../history/validate-history.ts';
import { isAnnotationLine, readAnnotationLine } from './annotation-line.ts';
import { NIL_READ, zeroNilRead } from './counter-nil.ts';
import { ExactTimestamps } from './exact-timestamps.ts';
import { KEY_ADVICE, possibleKeyWarnings } from './file-warnings.ts';
import { FlatLines } from './flat-kv-line.ts';
import type { AnnotatedHistory, HistoryWarning } from './annotated-history.ts';
import { type HistoryLineMetadata, type ReadOperation, readHistoryLine } from './history-line.ts';
import { fieldsNote, JsonLine, LAYOUT_ADVICE } from './json-fields.ts';
import { isNestedDeeper, MAX_DEPTH } from './limits.ts';
import { LineOrder } from './line-order.ts';
import { type Lines, type NumberedLine, numberedLines } from './lines.ts';
import { readsMissingKey } from '../reading/empty-results.ts';
import {
  codeOf,
  failureIn,
  FILE_ADVICE,
  mayHaveWritten,
  withoutEcho,
} from '../reading/reported-failure.ts';
import { outcomeOfFailure } from '../reading/outcomes.ts';
import { builtInOf } from '../model/built-in.ts';
import { isRecord, type OperationShape, type Shapes } from '../model/shape.ts';
import { restoreTagged } from './tagged-values.ts';
import { timeWarnings } from './time-warnings.ts';
import { WriteOutcomes } from './write-outcomes.ts';

/** The version of the history file format that is read and written. */
export const HISTORY_FORMAT_VERSION = 1;

/** The usual fields of a line, none of which can report a failure of a completed operation. */
const NOT_FAILURES = Object.fromEntries(
  'id client call return invoked completed status input output op key value'
    .split(' ')
    .map((name) => [name, true]),
);

/** Reads a line in a looser form. `read` parses the line after its fields have been changed. */
export type LineAdapter = (line: JsonLine, read: () => ReadOperation) => ReadOperation;

/**
 * Parses a history with one JSON object per line. Each line may be a history line (see
 * {@link readHistoryLine}) or a flat key/value line (see {@link FlatLines}). The first line
 * may be the header `{"kind": "history", "format": 1}`.
 *
 * Blank lines are skipped. Annotations and failed operations are returned separately.
 *
 * @param model - validates the operations
 * @throws HistoryError with the number of the first invalid line
 */
export function parseAnnotatedJsonl(
  text: Lines,
  model: AnyModel,
  adapt?: LineAdapter,
): AnnotatedHistory<unknown, unknown> {
  const operations: Operation<unknown, unknown>[] = [];
  const failed: Operation<unknown, unknown>[] = [];
  const order = new LineOrder();
  const reader = new LineReader(model, adapt);
  // Parse one line at a time, because a parsed line takes more memory than its operation.
  for (const line of numberedLines(text)) {
    const read = reader.read(line);
    if (read === undefined) continue;
    order.add(read.operation);
    operations.push(read.operation);
    if (!read.counts) failed.push(read.operation);
  }
  return reader.finish(operations, failed, order);
}

/** Parses the lines of a file in order, and validates each one on its own. */
export class LineReader {
  readonly annotations: Annotation[] = [];
  readonly timestamps: ExactTimestamps = new ExactTimestamps();
  readonly flatLines: FlatLines;
  readonly writes: WriteOutcomes = new WriteOutcomes();
  private readonly model: AnyModel;
  private readonly adapt: LineAdapter | undefined;
  private readonly shapes: Shapes | undefined;
  private isFirst = true;
  /** True if the header names the model, whose inputs then have their keys in the right field. */
  private isOfRun = false;
  /** True if a run has checked the lines with this built-in model, as they were recorded. */
  isAsRecorded = false;
  /** True if the first operation is a general one, in which case no line has been rewritten. */
  private startsGeneral: boolean | undefined;
  private firstNilLine: number | undefined;

  constructor(model: AnyModel, adapt?: LineAdapter) {
    this.adapt = adapt;
    this.shapes = builtInOf(model)?.shapes;
    this.model = model;
    this.flatLines = new FlatLines(model);
  }

  /**
   * Returns a line's operation, or undefined for a header or an annotation.
   * @throws HistoryError if the line is invalid
   */
  read(numbered: NumberedLine): ReadOperation | undefined {
    const line = new JsonLine(numbered);
    const { isFirst } = this;
    this.isFirst = false;
    if (this.isOfRun && numbered.text.includes('"$js"')) restoreTagged(line);
    if (isFirst && isHeader(line)) {
      checkHeader(line);
      this.isOfRun = line.has('model') || line.has('scenario');
      this.isAsRecorded = this.shapes !== undefined && line.fields['model'] === this.model.name;
    } else if (isAnnotationLine(line)) {
      const index = this.annotations.push(readAnnotationLine(line)) - 1;
      if (line.exact !== undefined) this.timestamps.ofAnnotation.set(index, line.exact);
    } else if (this.isAsRecorded && !isFlat(line)) {
      // The checker reads loose results itself, so the file gets the verdict of its run.
      const read = readHistoryLine(line);
      const problem = line.exact ? undefined : timestampProblem(read.operation);
      if (problem !== undefined) throw line.error(problem);
      if (line.exact !== undefined) this.timestamps.ofLine.set(line.number, line.exact);
      return read;
    } else {
      const read = this.adapt?.(line, () => this.parse(line)) ?? this.parse(line);
      const { metadata, output } = read.operation;
      // An operation that has failed has no result to infer from a null or a bare output.
      const hasFailed = (metadata as HistoryLineMetadata).reportedFailure !== undefined;
      const isInferred = hasFailed && output !== undefined && !isRecord(line.fields['output']);
      if (isInferred && isFlat(line))
        throw line.error(`the line reports a failure. ${FILE_ADVICE}`);
      if (!hasFailed && zeroNilRead(this.model, read.operation)) this.firstNilLine ??= line.number;
      checkOperation(line, read.operation, this.model);
      if (line.exact !== undefined) this.timestamps.ofLine.set(line.number, line.exact);
      return read;
    }
    return undefined;
  }

  private parse(line: JsonLine): ReadOperation {
    const isGeneral = !isFlat(line);
    this.startsGeneral ??= isGeneral;
    if (this.startsGeneral && !isGeneral) this.flatLines.noteUnreadFields(line);
    const read = isGeneral ? readHistoryLine(line) : this.flatLines.read(line);
    const { operation } = read;
    const shape = this.shapes?.[(operation.input as { op: string } | null)?.op ?? ''];
    if (shape === undefined) return read;
    // The status "failed" does not win over an error such as a timeout in the result.
    if (!read.counts && outcomeOfFailure(failureIn(line.fields['output'], {})) === 'pending')
      return { operation: { ...operation, return: undefined }, counts: true };
    if (operation.return === undefined || !read.counts) return read;
    const isWrite = mayHaveWritten(this.model, operation.input, operation.output);
    const reportedFailure = failureOf(line, operation, shape.output, isWrite);
    if (!isWrite) {
      if (reportedFailure !== undefined)
        Object.assign(operation.metadata as object, { reportedFailure });
    } else if (reportedFailure !== undefined) {
      return this.writes.failedWrite(operation, reportedFailure, line.fields['output']);
    } else if (!this.isOfRun) this.writes.noteWrite(line, shape);
    return read;
  }

  /**
   * Runs the validations that span several lines, and returns the history.
   * @param all - every operation in line order, including the failed ones
   * @throws HistoryError if an ID is repeated, or a client has two operations in progress at once
   */
  finish(
    all: readonly Operation<unknown, unknown>[],
    failed: readonly Operation<unknown, unknown>[],
    { isRising, isInTurn }: LineOrder,
  ): AnnotatedHistory<unknown, unknown> {
    const { timestamps, annotations } = this;
    const rebased = timestamps.isNeeded ? timestamps.rebase(all, annotations) : undefined;
    const operations = rebased?.operations ?? all;
    for (const operation of rebased?.operations ?? []) {
      if (timestampProblem(operation) === undefined) continue;
      const line = lineOf(operation);
      const { call, return: end } = timestamps.asWritten(all.find((one) => lineOf(one) === line)!);
      throw new HistoryError(`the return is before the call: ${end} is before ${call}`, { line });
    }
    if (!isRising) checkIdentities(operations);
    if (!isInTurn || rebased !== undefined)
      checkOverlaps(operations, (index) => timestamps.asWritten(all[index]!));
    const failedLines = new Set(failed.map(lineOf));
    const isFailed = (each: Operation<unknown, unknown>): boolean => failedLines.has(lineOf(each));
    const warnings = [
      ...(rebased ? [rebased.warning] : []),
      ...this.writes.finish(operations),
      ...this.flatLines.finish(),
      ...(this.firstNilLine === undefined ? [] : [{ line: this.firstNilLine, message: NIL_READ }]),
      ...timeWarnings(operations),
      ...(this.startsGeneral && !this.isOfRun ? keyWarnings(operations, this.shapes) : []),
    ];
    return {
      history: failed.length === 0 ? operations : operations.filter((each) => !isFailed(each)),
      failed: failed.length === 0 ? [] : operations.filter(isFailed),
      annotations: rebased?.annotations ?? annotations,
      ...(warnings.length > 0 && { warnings }),
    };
  }
}

/** Returns the part of a line that reports a failure for which the model has no result. */
function failureOf(
  line: JsonLine,
  { input, output }: Operation<unknown, unknown>,
  used: OperationShape['output'],
  isWrite: boolean,
): unknown {
  // A logger writes its level, which is no outcome, into `type`.
  const usual = line.fields['type'] === 'info' ? { ...NOT_FAILURES, type: true } : NOT_FAILURES;
  // The operation lacks the fields next to the output, and may lack some of those in it.
  const result = isWrite ? withoutEcho(line.fields['output'], input) : line.fields['output'];
  for (const fields of [result, line.fields]) {
    const failure = failureIn(fields, fields === line.fields ? usual : isWrite ? {} : used);
    if (failure === undefined) continue;
    const code = codeOf(failure);
    if (!Object.keys(used).some((name) => Reflect.get(Object(output), name) === code))
      return failure;
  }
  return undefined;
}

/** Warns of the ignored arguments that could be the key of general operations without one. */
function keyWarnings(
  operations: readonly Operation<unknown, unknown>[],
  shapes: Shapes = {},
): HistoryWarning[] {
  const used = Object.values(shapes).flatMap(({ input }) => Object.keys(input));
  if (!used.includes('key') || operations.some((one) => 'key' in inputOf(one))) return [];
  const names = Object.keys(operations[0] === undefined ? {} : inputOf(operations[0]));
  return possibleKeyWarnings(
    operations,
    names.filter((name) => name !== 'op' && !used.includes(name)),
    (one, name) => ({ line: lineOf(one), value: inputOf(one)[name] }),
  );
}

function inputOf({ input }: { readonly input: unknown }): Readonly<Record<string, unknown>> {
  return isRecord(input) ? input : {};
}

/** Returns true if a line has the form of a file's header. */
export function isHeader(line: JsonLine): boolean {
  return line.has('format') && line.has('kind');
}

function checkHeader(line: JsonLine): void {
  line.word('kind', 'history');
  const version = line.finiteNumber('format');
  if (version > HISTORY_FORMAT_VERSION) {
    throw line.error(
      `version ${version} is not supported; ` +
        `the newest supported version is ${HISTORY_FORMAT_VERSION}, so upgrade Faultlab`,
      'format',
    );
  }
  if (version !== HISTORY_FORMAT_VERSION) throw line.unexpected('format', '1');
}

function isFlat(line: JsonLine): boolean {
  if (line.has('invoked') || line.has('status')) return false;
  if (line.has('call')) return true;
  if (line.has('op'))
    throw line.unexpected('call', 'a number, as in {client, call, return, op, key, value, output}');
  throw line.error(
    'expected a history line {id, client, invoked, completed, status, input, output} or a flat ' +
      'key/value line {client, call, return, op, key, value, version, output}' +
      `${fieldsNote(line)}. ${LAYOUT_ADVICE}`,
  );
}

function checkOperation(
  line: JsonLine,
  operation: Operation<unknown, unknown>,
  model: AnyModel,
): void {
  const { input, output } = operation;
  // Limit the nesting depth only if the model has no `validate` function. A `validate` function
  // checks the fields that the model reads, and the other fields are never read, so their depth
  // does not matter.
  if (model.validate === undefined && isNestedDeeper([input, output], MAX_DEPTH + 1)) {
    throw line.error(`values may be nested at most ${MAX_DEPTH} deep`);
  }
  // Rounded timestamps are compared at the end of the file, with all their digits.
  const problem =
    (line.exact ? undefined : timestampProblem(operation)) ?? model.validate?.(input, output);
  if (problem === undefined) return;
  const isOfOutput = problem.startsWith('output');
  // The check decides whether it matters that a read may have found no key.
  if (isOfOutput && readsMissingKey(model, input, output)) return;
  const hasFailed = isOfOutput && failureIn(line.fields['output'], {}) !== undefined;
  throw line.error(hasFailed ? `${problem}. The line reports a failure. ${FILE_ADVICE}` : problem);
}

function checkIdentities(operations: readonly Operation<unknown, unknown>[]): void {
  const lines = new Map<unknown, number>();
  for (const operation of operations) {
    const { id, line } = operation.metadata as HistoryLineMetadata;
    if (id === undefined) continue;
    const earlierLine = lines.get(id);
    if (earlierLine !== undefined) {
      const hint = inputOf(operation)['key'] === undefined ? `. ${KEY_ADVICE}` : '';
      throw new HistoryError(`${shown(id)} is also the id of line ${earlierLine}${hint}`, {
        line,
        field: 'id',
      });
    }
    lines.set(id, line);
  }
}

/** @param asWritten - returns the operation at an index, with its times as the file has them */
function checkOverlaps(
  operations: readonly Operation<unknown, unknown>[],
  asWritten: (index: number) => QuotedOperation,
): void {
  const overlap = findClientOverlap(operations, buildTimeline(operations));
  if (overlap === undefined) return;
  const [earlier, later] = [operations[overlap.earlier]!, operations[overlap.later]!];
  const problem = overlapProblem(
    asWritten(overlap.earlier),
    asWritten(overlap.later),
    `line ${lineOf(earlier)}`,
  );
  throw new HistoryError(problem, { line: lineOf(later) });
}

function lineOf({ metadata }: Operation<unknown, unknown>): number {
  return (metadata as HistoryLineMetadata).line;
}
