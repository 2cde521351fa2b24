import { vi } from 'vitest';
import { callingTask } from './node-vitest.ts';

/**
 * Runs `work` as if it were the whole of the current test, so that a test can assert on the errors
 * that Faultlab throws when a test ends.
 */
export async function asWholeTest<T>(work: () => Promise<T>): Promise<T> {
  const hooks: (() => unknown)[] = [];
  const { context } = callingTask()!;
  const spy = vi.spyOn(context!, 'onTestFinished');
  spy.mockImplementation((hook) => void hooks.push(hook));
  try {
    return await work();
  } finally {
    spy.mockRestore();
    for (const hook of hooks) await hook();
  }
}
