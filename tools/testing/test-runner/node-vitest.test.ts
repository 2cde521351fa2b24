import { beforeEach, expect, test } from 'vitest';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { timeLeftMs, vitestWorker } from './node-vitest.ts';

let hookEndMs = 0;

beforeEach(async () => {
  await new Promise((resolve) => setTimeout(resolve, 50));
  hookEndMs = realTimeMs();
});

test("a test's timeout runs from the end of its hooks", { timeout: 60_000 }, async () => {
  await new Promise((resolve) => setTimeout(resolve, 5));
  const usedMs = 60_000 - timeLeftMs(vitestWorker()!.current!);

  expect(usedMs).toBeGreaterThan(0);
  expect(usedMs).toBeLessThanOrEqual(realTimeMs() - hookEndMs);
});
