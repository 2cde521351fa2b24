import type { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchLimits } from './node-limits.ts';
import { LOOK_MS, ThreadTime } from './node-thread-time.ts';
import type { WatchdogReader } from './node-watchdog.ts';

test('a late measurement of memory does not date the current event back', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  let ranMs = 0;
  const look = vi.spyOn(ThreadTime.prototype, 'look').mockImplementation(() => (ranMs += 100));
  onTestFinished(() => void (look.mockRestore(), vi.useRealTimers()));
  const heap = Promise.withResolvers<object>();
  const worker = { getHeapStatistics: () => heap.promise } as Worker;
  const times: number[] = [];
  const heldMs = (ms: number): number => (times.push(ms), 0);
  const watchdog = { start() {}, heldMs } as unknown as WatchdogReader;
  const stop = watchLimits(worker, watchdog, { memoryMb: 1 }, () => {});

  await vi.advanceTimersByTimeAsync(3 * LOOK_MS);
  heap.resolve({ used_heap_size: 0, external_memory: 0 });
  await vi.advanceTimersByTimeAsync(0);
  stop();
  expect(times).toEqual([100, 200, 300, 400]);
});
