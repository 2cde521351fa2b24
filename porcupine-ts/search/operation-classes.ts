import type { Operation } from '../history/operation.ts';
import { NEVER, type Timeline } from '../history/timeline.ts';
import { contentKeyIfAny } from '../model/content-key.ts';

/**
 * The value of `predecessor` for an operation if no operation that returns earlier has the same
 * input and output.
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
  /** The number of classes, where a class is a group of operations with equal input and output. */
  readonly count: number;
  /** For each operation, the index of its class (the operations with the same input and output). */
  readonly of: Int32Array;
  /** For each operation, the previous one in return order that has the same input and output. */
  readonly predecessor: Int32Array;
}

/**
 * Groups the operations that have equal input and output. This takes time proportional to the total
 * size of the inputs and outputs.
 */
export function classify(
  operations: readonly Operation<unknown, unknown>[],
  { byReturn, entries, operationCount, returnAt }: Timeline,
): OperationClasses {
  const of = new Int32Array(operationCount);
  const predecessor = new Int32Array(operationCount).fill(NO_PREDECESSOR);
  const numbers = new Map<unknown, number>();
  /**
   * For each group of operations with equal input and output, the member that the loop below
   * visited most recently.
   */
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

/**
 * Returns a key that is equal for operations with equal input and output. An operation whose
 * content cannot be compared gets a unique key.
 */
function keyOf({ input, output }: Operation<unknown, unknown>): unknown {
  return contentKeyIfAny([input, output]) ?? {};
}
