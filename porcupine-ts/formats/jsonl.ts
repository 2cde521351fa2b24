import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import type { AnyModel } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';
import { buildTimeline } from '../history/timeline.ts';
import { findClientOverlap, overlapProblem, stampProblem } from '../history/validate-history.ts';
import { isAnnotationLine, readAnnotationLine } from './annotation-line.ts';
import { readFlatKvLine } from './flat-kv-line.ts';
import type { AnnotatedHistory } from './annotated-history.ts';
import { type HistoryLineMetadata, type ReadOperation, readHistoryLine } from './history-line.ts';
import { JsonLine } from './json-fields.ts';
import { LineOrder } from './line-order.ts';
import { type Lines, type NumberedLine, numberedLines } from './lines.ts';

/** The version of the history file format that is read and written. */
export const HISTORY_FORMAT_VERSION = 1;

/** Maximum nesting depth of inputs and outputs. Deeper values are rejected. */
const MAX_DEPTH = 100;

/**
 * Parses a history with one JSON object per line. Each line may be a history line (see
 * {@link readHistoryLine}) or a flat key/value line (see {@link readFlatKvLine}). The first line
 * may be the header `{"kind": "history", "format": 1}`.
 *
 * Blank lines are skipped. Annotations and failed operations are validated and then omitted.
 *
 * @param model - validates the operations
 * @throws HistoryError with the number of the first invalid line
 */
export function parseJsonl(text: string, model: AnyModel): Operation<unknown, unknown>[] {
  return [...parseAnnotatedJsonl(text, model).history];
}

/** Like {@link parseJsonl}, but also returns the annotations and the failed operations. */
export function parseAnnotatedJsonl(
  text: Lines,
  model: AnyModel,
): AnnotatedHistory<unknown, unknown> {
  const operations: Operation<unknown, unknown>[] = [];
  const failed: Operation<unknown, unknown>[] = [];
  const order = new LineOrder();
  const reader = new LineReader(model);
  // Parse one line at a time, because a parsed line takes more memory than its operation.
  for (const line of numberedLines(text)) {
    const read = reader.read(line);
    if (read === undefined) continue;
    order.add(read.operation);
    operations.push(read.operation);
    if (!read.counts) failed.push(read.operation);
  }
  checkOrder(operations, order);
  const left = new Set(failed);
  const history = left.size === 0 ? operations : operations.filter((each) => !left.has(each));
  return { history, failed, annotations: reader.annotations };
}

/** Parses the lines of a file in order, and validates each one on its own. */
export class LineReader {
  readonly annotations: Annotation[] = [];
  private readonly model: AnyModel;
  private isFirst = true;

  constructor(model: AnyModel) {
    this.model = model;
  }

  /**
   * Returns a line's operation, or undefined for a header or an annotation.
   * @throws HistoryError if the line is invalid
   */
  read(numbered: NumberedLine): ReadOperation | undefined {
    const line = new JsonLine(numbered);
    const { isFirst } = this;
    this.isFirst = false;
    if (isFirst && isHeader(line)) checkHeader(line);
    else if (isAnnotationLine(line)) this.annotations.push(readAnnotationLine(line));
    else return readOperation(line, this.model);
    return undefined;
  }
}

function readOperation(line: JsonLine, model: AnyModel): ReadOperation {
  const read = isFlat(line) ? readFlatKvLine(line, model.name) : readHistoryLine(line);
  checkOperation(line, read.operation, model);
  return read;
}

function isHeader(line: JsonLine): boolean {
  return line.has('format') && line.has('kind');
}

function checkHeader(line: JsonLine): void {
  line.word('kind', 'history');
  const version = line.stamp('format');
  if (version > HISTORY_FORMAT_VERSION) {
    const newest = `the newest known here is ${HISTORY_FORMAT_VERSION}`;
    throw line.error(`version ${version} is newer than this program; ${newest}`, 'format');
  }
  if (version !== HISTORY_FORMAT_VERSION) throw line.unexpected('format', '1');
}

function isFlat(line: JsonLine): boolean {
  if (line.has('invoked') || line.has('status')) return false;
  if (line.has('call') || line.has('op')) return true;
  throw line.error(
    'expected a history line {id, client, invoked, completed, status, input, output} or a flat ' +
      'key/value line {client, call, return, op, key, value, version, output}',
  );
}

function checkOperation(
  line: JsonLine,
  operation: Operation<unknown, unknown>,
  model: AnyModel,
): void {
  const { input, output } = operation;
  const problem =
    stampProblem(operation) ??
    (model.validate === undefined ? depthProblem([input, output]) : model.validate(input, output));
  if (problem !== undefined) throw line.error(problem);
}

/** Rejects deeply nested values, because inputs and states are compared recursively. */
function depthProblem(value: unknown): string | undefined {
  if (!isDeeper(value, MAX_DEPTH)) return undefined;
  return `input and output may be nested ${MAX_DEPTH} deep, and are deeper`;
}

function isDeeper(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth === 0 || Object.values(value).some((each) => isDeeper(each, depth - 1));
}

/**
 * Runs the validations that span several lines.
 * @param operations - in line order, as they were added to the `LineOrder`
 * @throws HistoryError if an id is repeated, or a client has two operations in progress at once
 */
export function checkOrder(
  operations: readonly Operation<unknown, unknown>[],
  { isRising, isInTurn }: LineOrder,
): void {
  if (!isRising) checkIdentities(operations);
  if (!isInTurn) checkOverlaps(operations);
}

function checkIdentities(operations: readonly Operation<unknown, unknown>[]): void {
  const lines = new Map<unknown, number>();
  for (const { metadata } of operations) {
    const { id, line } = metadata as HistoryLineMetadata;
    if (id === undefined) continue;
    const earlier = lines.get(id);
    if (earlier !== undefined) {
      throw new HistoryError(`${shown(id)} is also the id of line ${earlier}`, {
        line,
        field: 'id',
      });
    }
    lines.set(id, line);
  }
}

function checkOverlaps(operations: readonly Operation<unknown, unknown>[]): void {
  const overlap = findClientOverlap(operations, buildTimeline(operations));
  if (overlap === undefined) return;
  const [earlier, later] = [operations[overlap.earlier]!, operations[overlap.later]!];
  const problem = overlapProblem(earlier, later, `line ${lineOf(earlier)}`);
  throw new HistoryError(problem, { line: lineOf(later) });
}

function lineOf({ metadata }: Operation<unknown, unknown>): number {
  return (metadata as HistoryLineMetadata).line;
}
