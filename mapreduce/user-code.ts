import { CrashSignal, describeThrown, InvariantViolation, LeakError } from '../sim/index.ts';
import type { Application, KeyValue, Split } from './contract.ts';

/** Wraps an error thrown by the application, adding the split, line or key that caused it. */
export class RecordError extends Error {
  /** The input split, if the error comes from a map task. */
  readonly split: Split | undefined;
  /**
   * The zero-based line of the input split on which map failed. Undefined if reduce failed, or if
   * no single line causes the error.
   */
  readonly line: number | undefined;
  /** The message of the original error. */
  readonly reason: string;

  /** Also recognizes the errors of another checkout's lab, which has its own copy of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && 'split' in value && 'reason' in value;
  }

  constructor(what: string, cause: unknown, split?: Split, line?: number) {
    const where = line === undefined ? what : `${what}, line ${line + 1} of the split`;
    const { message, stack } = describeThrown(cause);
    super(`${where}: ${message}`, { cause });
    this.split = split;
    this.line = line;
    this.reason = message;
    // Keep the original stack, which points into the user's code.
    this.stack = stack ?? this.message;
  }
}

/**
 * Runs the application's map function on a split.
 * @throws RecordError if the application throws
 */
export async function mapOf(
  app: Application,
  split: Split,
  content: string,
): Promise<Iterable<KeyValue>> {
  try {
    return await pairsOf(app, split.file, content);
  } catch (error) {
    throw wrapUserError(error, `map of ${formatSplit(split)}`, split);
  }
}

/**
 * Calls `work`, which combines or partitions the map output of a split, and returns its result.
 * @throws RecordError that names the split, if the application throws
 */
export function withSplitInErrors<T>(split: Split, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw wrapUserError(error, `map of ${formatSplit(split)}`, split);
  }
}

/** Returns a copy of a map error with its line number added. */
export function atLine(error: RecordError, line: number | undefined): RecordError {
  const { split, cause } = error;
  if (split === undefined || line === undefined) return error;
  return new RecordError(`map of ${formatSplit(split)}`, cause, split, line);
}

/**
 * Runs the application's reduce function on one key.
 * @throws RecordError if the application throws
 */
export async function reduceOf(
  app: Application,
  key: string,
  values: readonly string[],
): Promise<string> {
  try {
    return asLine(key, await app.reduce(key, values));
  } catch (error) {
    throw wrapUserError(error, `reduce of ${JSON.stringify(key)}`);
  }
}

/**
 * Calls the application's map function, and validates the pairs that it returns. If map is a
 * generator, it is run to the end, so that any error is thrown by this call.
 * @throws TypeError if the result is not a list of pairs; also anything that the application throws
 */
export async function pairsOf(
  app: Application,
  file: string,
  content: string,
): Promise<readonly KeyValue[]> {
  const found: unknown = await app.map(file, content);
  if (typeof (found as Partial<Iterable<KeyValue>> | undefined)?.[Symbol.iterator] !== 'function') {
    throw invalidResultError(
      `map must return a list of {key, value} objects, but it returned ${String(found)}`,
    );
  }
  const pairs = Array.isArray(found) ? (found as KeyValue[]) : [...(found as Iterable<KeyValue>)];
  for (const pair of pairs as readonly (Partial<KeyValue> | undefined)[]) {
    if (typeof pair?.key !== 'string' || typeof pair.value !== 'string') {
      throw invalidResultError(
        'the key and value of a pair must be strings, but map ' +
          `returned ${JSON.stringify(pair)}`,
      );
    }
  }
  return pairs;
}

/** Validates a reduce result. A newline is not allowed, because output has one line per key. */
function asLine(key: string, found: unknown): string {
  if (typeof found !== 'string') {
    throw invalidResultError(
      `reduce must return a string, but it returned ${JSON.stringify(found)}`,
    );
  }
  if (key.includes('\n') || found.includes('\n')) {
    throw invalidResultError(
      `output keys and values must not contain line breaks, but key ${JSON.stringify(key)} ` +
        `was reduced to ${JSON.stringify(found)}`,
    );
  }
  return found;
}

/**
 * Creates an error for an invalid application result. It has no stack frames, because they would
 * point into this package and not into the user's code.
 */
export function invalidResultError(message: string): TypeError {
  const error = new TypeError(message);
  error.stack = message;
  return error;
}

/**
 * Converts an application to a plain object that can be spread. Spreading a class instance would
 * lose the methods on its prototype.
 */
export function copyable(app: Application): Application {
  return {
    map: (file, content) => app.map(file, content),
    reduce: (key, values) => app.reduce(key, values),
    ...(app.combine && { combine: app.combine.bind(app) }),
    ...(app.partition && { partition: app.partition.bind(app) }),
  };
}

function formatSplit({ file, from, to }: Split): string {
  return from === undefined ? file : `${file}, bytes ${from} to ${to ?? 'the end'}`;
}

function wrapUserError(error: unknown, what: string, split?: Split): unknown {
  // Pass simulator errors through unchanged. For example, the node may crash while the application
  // is making an env call.
  const isFromSimulator =
    error instanceof CrashSignal ||
    error instanceof LeakError ||
    error instanceof InvariantViolation;
  return isFromSimulator ? error : new RecordError(what, error, split);
}
