import type { Operation } from '../history/operation.ts';
import type { Evidence } from '../reading/doubt.ts';
import type { JsonLine } from './json-fields.ts';

/**
 * An operation parsed from one line of a history file. `counts` is false if the line says that the
 * operation failed without effect, so that it must not be checked.
 */
export interface ReadOperation {
  readonly operation: Operation<unknown, unknown>;
  readonly counts: boolean;
}

/** The extra fields of a history line, which are stored as the operation's `metadata`. */
export interface HistoryLineMetadata extends Evidence {
  /** One-based line number in the file. */
  readonly line: number;
  /**
   * True if the file does not record the operation's call. Its timestamps then express only the
   * order of its client's operations, and not real time.
   */
  readonly isUntimed?: boolean;
  readonly id?: string | number;
  readonly session?: unknown;
  /** The client's incarnation, if it has restarted. Each incarnation is a session of its own. */
  readonly incarnation?: number;
  /** Set if the client made another call before this one returned. */
  readonly isConcurrent?: true;
  readonly tags?: unknown;
  /**
   * The simulated times of the operation's call and return, in µs. They are for display, in files
   * whose timestamps are only sequence numbers.
   */
  readonly invokedUs?: number;
  readonly completedUs?: number;
  /** The times of the call and return as the file has them, if their unit is unknown. */
  readonly shownTimes?: readonly [number, number | undefined];
}

/**
 * Parses a line in Faultlab's history format: `{id, client, session?, invoked, completed?, status,
 * input, output?, tags?}`.
 *
 * `invoked` and `completed` are timestamps, either increasing sequence numbers or any other
 * numbers. `status` is `ok` (completed), `pending` (may or may not have taken effect) or `failed`
 * (had no effect). Unknown fields are ignored.
 *
 * @throws HistoryError with the line number and field
 */
export function readHistoryLine(line: JsonLine): ReadOperation {
  const { fields } = line;
  const id = line.identity('id');
  const status = line.word('status', 'ok', 'pending', 'failed');
  if (fields['input'] === undefined) throw line.unexpected('input', "the operation's input");
  if (status === 'pending') {
    for (const name of ['completed', 'output']) {
      if (line.has(name)) throw line.unexpected(name, 'no value, because the operation is pending');
    }
  }
  const completed =
    status === 'ok' || line.has('completed') ? line.timestamp('completed', 'end') : undefined;
  const output = status === 'ok' ? fields['output'] : undefined;
  const clientId = line.identity('client');
  const [input, call, metadata] = [
    fields['input'],
    line.timestamp('invoked', 'start'),
    metadataOf(line, id),
  ];
  // Build the operation with a plain object literal and no spread syntax. An object built with a
  // spread takes twice the memory, and a history can have millions of operations.
  const operation: Operation<unknown, unknown> =
    completed === undefined
      ? { clientId, input, call, metadata }
      : output === undefined
        ? { clientId, input, call, return: completed, metadata }
        : { clientId, input, call, output, return: completed, metadata };
  return { operation, counts: status !== 'failed' };
}

function metadataOf({ number, fields }: JsonLine, id: string | number): HistoryLineMetadata {
  const metadata: { -readonly [Name in keyof HistoryLineMetadata]: HistoryLineMetadata[Name] } = {
    line: number,
    id,
  };
  const { session, incarnation, tags, invokedUs, completedUs, undefinedFrom, gaveUp } = fields;
  if (session !== undefined) metadata.session = session;
  if (typeof incarnation === 'number') metadata.incarnation = incarnation;
  if (undefinedFrom === 'reply' || undefinedFrom === 'client')
    metadata.undefinedFrom = undefinedFrom;
  if (typeof gaveUp === 'number' && gaveUp >= Number(fields['invoked'])) metadata.gaveUp = gaveUp;
  const { at, error } = Object(fields['notFound']) as Record<string, unknown>;
  if (typeof at === 'number') metadata.notFound = { at, error: String(error) };
  if (fields['isConcurrent'] === true) metadata.isConcurrent = true;
  if (tags !== undefined) metadata.tags = tags;
  // `invokedUs` and `completedUs` are only displayed. They never affect the order of the operations
  // or the verdict.
  if (typeof invokedUs === 'number') {
    metadata.invokedUs = invokedUs;
    if (typeof completedUs === 'number') metadata.completedUs = completedUs;
  }
  return metadata;
}
