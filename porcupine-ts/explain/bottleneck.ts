import type { Bottleneck } from '../check-result.ts';
import type { Part } from '../history/partition.ts';
import { NEVER } from '../history/timeline.ts';
import type { Model } from '../model/model.ts';
import type { States } from '../search/states.ts';

/**
 * Measures what makes the search of one partition expensive, such as its concurrency and its number
 * of pending operations.
 */
export function bottleneckOf<S, I, O>(
  model: Model<S, I, O>,
  part: Part<I, O>,
  states: States<S, I, O>,
): Bottleneck {
  const { entries, operationCount, returnedCount, returnAt } = part.timeline;
  let [inProgress, concurrency] = [0, 0];
  for (const entry of entries) {
    if (entry >= operationCount) inProgress--;
    else if (returnAt[entry] !== NEVER) concurrency = Math.max(concurrency, ++inProgress);
  }
  const operations = operationCount + (part.leftOut?.length ?? 0);
  return {
    partition: part.key,
    operations,
    concurrency,
    pending: operations - returnedCount,
    states: states.size,
    hasLargeStates: states.usesMostMemory,
    duplicate: findDuplicate(model, part),
  };
}

function findDuplicate<S, I, O>(
  model: Model<S, I, O>,
  { operations, indices }: Part<I, O>,
): Bottleneck['duplicate'] {
  const writerOf = new Map<unknown, number>();
  for (const [place, { input }] of operations.entries()) {
    const value = model.writtenValue?.(input);
    if (value === undefined) continue;
    if (writerOf.has(value)) return [writerOf.get(value)!, indices[place]!];
    writerOf.set(value, indices[place]!);
  }
  return undefined;
}
