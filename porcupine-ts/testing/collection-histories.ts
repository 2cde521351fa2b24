/** Generates long linearizable histories of queues and sets, for tests and benchmarks. */
import type { Operation } from '../history/operation.ts';
import type { QueueInput, QueueOutput } from '../models/queue.ts';
import type { SetInput, SetOutput } from '../models/set.ts';
import type { RandomSource } from './random-source.ts';
import { drawIntervals, type HistorySize } from './weak-histories.ts';

/** Generates enqueues of unique elements, and about as many dequeues. */
export function drawQueueHistory(
  random: RandomSource,
  size: HistorySize,
): Operation<QueueInput, QueueOutput>[] {
  const elements: number[] = [];
  return drawIntervals(random, size).map((interval, value) => {
    const isEnqueue = random.chance(50);
    if (isEnqueue) elements.push(value);
    const input: QueueInput = isEnqueue ? { op: 'enqueue', value } : { op: 'dequeue' };
    const output = isEnqueue ? {} : { value: elements.shift() ?? null };
    return interval.return === undefined ? { ...interval, input } : { ...interval, input, output };
  });
}

/**
 * Generates adds of unique elements, removes and tests of recent elements, and reads of the whole
 * set. No element is removed twice.
 *
 * @param reads - the approximate number of reads
 */
export function drawSetHistory(
  random: RandomSource,
  size: HistorySize,
  reads: number,
): Operation<SetInput, SetOutput>[] {
  const elements = new Set<number>();
  const removed = new Set<number>();
  let count = 0;
  const execute = (): [SetInput, SetOutput] => {
    if (random.below(size.operations) < reads) return [{ op: 'read' }, { values: [...elements] }];
    if (random.chance(40)) {
      elements.add(count);
      return [{ op: 'add', value: count++ }, {}];
    }
    const value = count - random.below(4);
    if (random.chance(50) || removed.has(value))
      return [{ op: 'contains', value }, { present: elements.has(value) }];
    removed.add(value);
    return [{ op: 'remove', value }, { changed: elements.delete(value) }];
  };
  return drawIntervals(random, size).map((interval) => {
    const [input, output] = execute();
    return interval.return === undefined ? { ...interval, input } : { ...interval, input, output };
  });
}
