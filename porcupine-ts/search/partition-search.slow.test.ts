import { expect, test } from 'vitest';
import { logModel } from '../models/log.ts';
import { registerModel, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import type { Operation } from '../history/operation.ts';
import { type Part, partitionHistory } from '../history/partition.ts';
import { buildTimeline } from '../history/timeline.ts';
import { done } from '../testing/build-history.ts';
import { MemoryBudget } from './memory-budget.ts';
import { PartitionSearch } from './partition-search.ts';

/** Twelve concurrent writes, followed by a read of a value that was never written. */
const history: readonly Operation<RegisterInput, RegisterOutput>[] = [
  ...Array.from({ length: 12 }, (_, index) =>
    done(index, index, 100 + index, { op: 'write', value: index } as const, {}),
  ),
  done(0, 200, 201, { op: 'read' }, { value: -1 }),
];

const [part] = partitionHistory(registerModel, history, buildTimeline(history)) as [
  Part<RegisterInput, RegisterOutput>,
];

test('a search in small turns behaves like an uninterrupted one', () => {
  const whole = new PartitionSearch(registerModel, part, new MemoryBudget());
  expect(whole.advance(Infinity)).toBe('illegal');
  const parts = new PartitionSearch(registerModel, part, new MemoryBudget());
  while (parts.advance(7) === 'open') expect(parts.steps).toBeLessThanOrEqual(whole.steps);
  expect(parts.steps).toBe(whole.steps);
  expect(parts.longest.order).toEqual(whole.longest.order);
});

test('each configuration is entered once, so the search visits subsets', () => {
  const search = new PartitionSearch(registerModel, part, new MemoryBudget());
  search.advance(Infinity);
  // A search state is one of the 2^12 subsets of the writes, together with which of the 12 writes
  // came last. From each state, the search tries at most 12 next operations.
  expect(search.steps).toBeLessThan(2 ** 12 * 12 * 12);
});

test('a search that runs out of memory gives up instead of guessing', () => {
  const search = new PartitionSearch(registerModel, part, new MemoryBudget(1000));
  expect(search.advance(Infinity)).toBe('exhausted');
});

/**
 * Each log entry adds two characters to the model's state, so a log of 1,000 entries produces
 * states of up to 2,000 characters.
 */
test('long states are charged to the memory budget, and released', () => {
  const appends = Array.from({ length: 1000 }, (_, index) => ({
    clientId: index,
    call: 0,
    return: 1,
    input: { op: 'append', value: 1 } as const,
  }));
  const [log] = partitionHistory(logModel, appends, buildTimeline(appends));
  // The states need about a million words of memory (one per character), and the rest of the search
  // about 100,000. This budget is therefore exceeded only if the states are counted.
  const small = new PartitionSearch(logModel, log!, new MemoryBudget(500_000));
  expect(small.advance(Infinity)).toBe('exhausted');
  const memory = new MemoryBudget(2_000_000);
  const large = new PartitionSearch(logModel, log!, memory);
  expect(large.advance(Infinity)).toBe('ok');
  expect(memory.take(1_500_000)).toBe(false);
  large.release();
  expect(memory.take(2_000_000)).toBe(true);
});
