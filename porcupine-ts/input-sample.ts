import type { Operation } from './history/operation.ts';
import { ModelError } from './model/model-error.ts';

/**
 * The maximum number of operations that are copied in order to detect a model that mutates its
 * arguments. Such a model mutates every operation of some kind, so a sample is enough. Copying all
 * operations could take longer than checking the history.
 */
const MAX_SAMPLED = 64;

/**
 * Inputs and outputs are copied and compared only to this depth, and by identity below it. The
 * limit prevents infinite recursion on user data that contains a cycle.
 */
const MAX_DEPTH = 100;

interface Watched {
  readonly operation: Operation<unknown, unknown>;
  readonly input: unknown;
  readonly output: unknown;
}

/**
 * Copies a sample of inputs and outputs before a check, to detect a model that mutates them. Values
 * that are not plain data are compared by identity.
 */
export class InputSample {
  private readonly watched: Watched[] = [];

  constructor(history: readonly Operation<unknown, unknown>[]) {
    const stride = Math.max(1, Math.ceil(history.length / MAX_SAMPLED));
    for (let index = 0; index < history.length; index += stride) {
      const operation = history[index]!;
      this.watched.push({
        operation,
        input: copy(operation.input),
        output: copy(operation.output),
      });
    }
  }

  /** Throws a ModelError if a sampled input or output has changed. */
  assertUnchanged(modelName: string): void {
    for (const { operation, input, output } of this.watched) {
      const wasChanged = !isEqual(operation.input, input)
        ? input
        : !isEqual(operation.output, output)
          ? output
          : UNCHANGED;
      if (wasChanged === UNCHANGED) continue;
      const originalValue = JSON.stringify(wasChanged);
      throw new ModelError(
        modelName,
        `step changed ${originalValue}, the input or output of an operation`,
      );
    }
  }
}

const UNCHANGED: unique symbol = Symbol('unchanged');

function isPlain(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function copy(value: unknown, depth: number = 0): unknown {
  if (depth > MAX_DEPTH) return value;
  if (Array.isArray(value)) return value.map((item) => copy(item, depth + 1));
  if (!isPlain(value)) return value;
  const fields: Record<string, unknown> = { ...value };
  for (const name of Object.keys(fields)) {
    if (typeof fields[name] === 'object') fields[name] = copy(fields[name], depth + 1);
  }
  return fields;
}

function isEqual(now: unknown, before: unknown): boolean {
  if (Object.is(now, before)) return true;
  if (Array.isArray(before)) {
    return (
      Array.isArray(now) &&
      now.length === before.length &&
      before.every((item, index) => isEqual(now[index], item))
    );
  }
  if (!isPlain(before) || !isPlain(now)) return false;
  const names = Object.keys(before);
  return (
    names.length === Object.keys(now).length &&
    names.every((name) => Object.hasOwn(now, name) && isEqual(now[name], before[name]))
  );
}
