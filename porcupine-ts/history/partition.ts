// Splits a history into parts that can be checked independently, such as one per key.

import type { Operation } from './operation.ts';
import { type Timeline, timelineOf } from './timeline.ts';

/** A subset of a history's operations that can be checked independently. */
export interface Part<I, O> {
  /** The partition key. Undefined if the model does not partition. */
  readonly key: string | undefined;
  readonly operations: readonly Operation<I, O>[];
  /** The operations' indices in the whole history. */
  readonly indices: Int32Array;
  /** Indices of pending operations that were omitted because they cannot affect the verdict. */
  readonly leftOut?: readonly number[];
  /** The order of the calls and returns, using indices into `operations`. */
  readonly timeline: Timeline;
}

/** The subset of the `Model` interface that assigns operations to partitions, such as keys. */
interface Partition<I> {
  partitionKey?(input: I): string;
}

/** The assignment of a history's operations to partitions, such as one partition per key. */
interface Grouping {
  /** The key of each partition, in the order in which the keys first appear in the history. */
  readonly keys: readonly (string | undefined)[];
  /** For each operation, the index of the partition that it belongs to. */
  readonly partOf: Int32Array;
}

/**
 * Splits a history into partitions by the model's `partitionKey`. The partitions are returned in
 * the order in which their keys first appear.
 */
export function partitionHistory<I, O>(
  model: Partition<I>,
  history: readonly Operation<I, O>[],
  timeline: Timeline,
): Part<I, O>[] {
  const { keys, partOf } = groupByKey(model, history);
  const sizes = new Int32Array(keys.length);
  /** For each operation of the history, its index among the operations of its own partition. */
  const localOf = new Int32Array(partOf.length);
  for (let index = 0; index < partOf.length; index++) localOf[index] = sizes[partOf[index]!]!++;
  if (keys.length === 1) {
    return [{ key: keys[0], operations: history, indices: localOf, timeline }];
  }
  const indices = Array.from(sizes, (size) => new Int32Array(size));
  const operations = keys.map((): Operation<I, O>[] => []);
  for (let index = 0; index < partOf.length; index++) {
    const part = partOf[index]!;
    indices[part]![localOf[index]!] = index;
    operations[part]!.push(history[index]!);
  }
  const entries = splitEntries(timeline, partOf, localOf, sizes);
  return keys.map((key, part) => ({
    key,
    operations: operations[part]!,
    indices: indices[part]!,
    timeline: timelineOf(entries[part]!, sizes[part]!),
  }));
}

function groupByKey<I, O>(model: Partition<I>, history: readonly Operation<I, O>[]): Grouping {
  const keys: (string | undefined)[] = [];
  const partOf = new Int32Array(history.length);
  const numbers = new Map<string | undefined, number>();
  for (let index = 0; index < history.length; index++) {
    const key = model.partitionKey?.(history[index]!.input);
    let part = numbers.get(key);
    if (part === undefined) {
      part = keys.length;
      numbers.set(key, part);
      keys.push(key);
    }
    partOf[index] = part;
  }
  return { keys, partOf };
}

/**
 * Splits the time-ordered calls and returns of the whole history into one list per part (such as
 * one key). Each operation is renumbered with its index within its part.
 */
function splitEntries(
  { entries, operationCount }: Timeline,
  partOf: Int32Array,
  localOf: Int32Array,
  sizes: Int32Array,
): Int32Array[] {
  const counts = new Int32Array(sizes.length);
  const split = Array.from(sizes, (size) => new Int32Array(2 * size));
  for (let position = 0; position < entries.length; position++) {
    const entry = entries[position]!;
    const operation = entry < operationCount ? entry : entry - operationCount;
    const part = partOf[operation]!;
    const offset = entry < operationCount ? 0 : sizes[part]!;
    split[part]![counts[part]!++] = offset + localOf[operation]!;
  }
  // A pending operation has no return, so it leaves one place unused.
  return split.map((all, part) => (counts[part] === all.length ? all : all.slice(0, counts[part])));
}
