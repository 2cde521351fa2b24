import type { Operation } from '../history/operation.ts';
import { NEVER, type Timeline } from '../history/timeline.ts';
import { contentKeyIfAny } from './content-key.ts';

/**
 * The predecessor of an operation that returns first among those with the same input and output.
 */
export const NO_PREDECESSOR = -1;

/**
 * Groups the operations of one partition into **classes** with equal input and output, which the
 * model cannot distinguish.
 *
 * If a and b are candidates of the same class and a returns first, the search need not try b before
 * a. (Pending operations return last, in call order.) To see why, take a linearization of the
 * remaining operations that starts with b. Swap a and b, or replace b with a if a is absent, in
 * which case both are pending. The results stay legal. Real-time order also holds: a is a
 * candidate, and b fits in a's old position because b returns later than a and was a candidate too.
 */
export interface OperationClasses {
  /** Number of classes. */
  readonly count: number;
  /** Class of each operation. */
  readonly of: Int32Array;
  /** For each operation, the previous operation of its class in return order. */
  readonly predecessor: Int32Array;
}

/** Groups operations into classes, in time proportional to the size of their inputs and outputs. */
export function classify(
  operations: readonly Operation<unknown, unknown>[],
  { byReturn, entries, operationCount, returnAt }: Timeline,
): OperationClasses {
  const of = new Int32Array(operationCount);
  const predecessor = new Int32Array(operationCount).fill(NO_PREDECESSOR);
  const numbers = new Map<unknown, number>();
  /** The most recent operation of each class. */
  const last: number[] = [];
  const meet = (operation: number): void => {
    const key = keyOf(operations[operation]!);
    const number = numbers.get(key) ?? numbers.size;
    numbers.set(key, number);
    of[operation] = number;
    predecessor[operation] = last[number] ?? NO_PREDECESSOR;
    last[number] = operation;
  };
  byReturn.forEach(meet);
  for (const entry of entries) if (entry < operationCount && returnAt[entry] === NEVER) meet(entry);
  return { count: numbers.size, of, predecessor };
}

/** Returns a class key. An operation whose content cannot be compared gets a unique one. */
function keyOf({ input, output }: Operation<unknown, unknown>): unknown {
  return contentKeyIfAny([input, output]) ?? {};
}
