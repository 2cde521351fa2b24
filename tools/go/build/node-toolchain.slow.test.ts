import { expect, onTestFinished, test, vi } from 'vitest';
import {
  watchdogMemory,
  WatchdogReader,
  WatchdogWriter,
} from '../../../framework/loader/workers/node-watchdog.ts';
import { hasGo } from '../testing/node-solutions.ts';
import { runGo } from './node-toolchain.ts';

test.skipIf(!hasGo)("the time that Go takes is not a hang of the user's code", async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const memory = watchdogMemory();
  const reader = new WatchdogReader(memory);
  new WatchdogWriter(memory).loading();
  reader.start();

  const running = runGo(['version'], '.');
  vi.advanceTimersByTime(1000);
  expect(reader.heldMs(1000)).toBe(0);

  await running;
  vi.advanceTimersByTime(1000);
  expect(reader.heldMs(2000)).toBe(1000);
});
