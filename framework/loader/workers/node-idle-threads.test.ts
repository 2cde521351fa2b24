import { afterEach, expect, test } from 'vitest';
import { endIdleThreads, keepIdle, takeIdle } from './node-idle-threads.ts';
import type { Thread } from './node-thread.ts';

afterEach(endIdleThreads);

function idleWith(...files: string[]): Thread {
  const thread = { isDead: false, kill: async () => void (thread.isDead = true) } as Thread;
  keepIdle(thread, files);
  return thread;
}

test("a pack's thread is reused for a solution, and that of another solution is ended", () => {
  const [plain, ofPack, other] = [idleWith(), idleWith('pack.ts'), idleWith('pack.ts', 'a.ts')];
  const wanted = ['b.ts', 'pack.ts'];

  expect(takeIdle(wanted)).toBe(ofPack);
  expect(takeIdle(wanted)).toBe(plain);
  expect(takeIdle(wanted)).toBeUndefined();
  expect([plain, ofPack, other].map(({ isDead }) => isDead)).toEqual([false, false, true]);
});
