import type { AnyModel } from '../model/model.ts';
import { objectKey } from '../model/same-value.ts';
import { absentOutput, type OperationShape } from '../model/shape.ts';
import { mayHaveWritten } from './reported-failure.ts';

/** The length of the prefix of a string that must consist of written strings. */
const MATCHED_LENGTH = 64;

/** The values that a history writes. They tell a bare value from a marker such as "timeout". */
export class WrittenValues {
  /** True if an object or an array has been written. */
  hasObjects = false;
  private readonly capacity: number;
  private recent = new Set<unknown>();
  private older = new Set<unknown>();
  private readonly lengths = new Set<number>();

  /** @param capacity - the number of latest values that must be remembered. Default: all */
  constructor(capacity: number = Infinity) {
    this.capacity = capacity;
  }

  add(value: unknown): void {
    if (this.recent.size >= this.capacity) [this.older, this.recent] = [this.recent, new Set()];
    this.recent.add(identityOf(value));
    this.hasObjects ||= typeof value === 'object' && value !== null;
    if (typeof value === 'string') this.lengths.add(value.length);
  }

  has(value: unknown): boolean {
    const identity = identityOf(value);
    return this.recent.has(identity) || this.older.has(identity);
  }

  /** Returns true if appending written strings can produce `text`, or a long prefix of it. */
  canSpell(text: string): boolean {
    const ends = new Set([0]);
    // The loop also visits the positions that its body adds.
    for (const start of ends) {
      if (start >= Math.min(text.length, MATCHED_LENGTH)) return true;
      for (const length of this.lengths) {
        if (this.has(text.slice(start, start + length))) ends.add(start + length);
      }
    }
    return false;
  }
}

/** Adds the value that an operation of a built-in model writes, if it has one. */
export function noteWrite(written: WrittenValues, shape: OperationShape, input: unknown): void {
  if ('value' in shape.input) written.add((input as { value: unknown }).value);
  else if ('to' in shape.input) written.add((input as { to: unknown }).to);
}

/** Returns true if an operation of a built-in model can give its key a value. */
export function canFillKey(model: AnyModel, shape: OperationShape, input: unknown): boolean {
  return absentOutput(shape) === undefined && mayHaveWritten(model, input, undefined);
}

function identityOf(value: unknown): unknown {
  const key = objectKey(value);
  return key === undefined ? value : `\0${key}`;
}
