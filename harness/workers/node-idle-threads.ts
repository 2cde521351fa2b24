import type { Thread } from './node-thread.ts';

/** Released worker threads that can be reused, each with a key for the code that it has loaded. */
let idle: { readonly thread: Thread; readonly code: string }[] = [];

export function keepIdle(thread: Thread, code: string): void {
  idle.push({ thread, code });
}

/**
 * Returns an idle thread that is safe to reuse, if there is one.
 * @param code the key of the code to run. A thread that loaded other user code is never reused
 * @param ours the key of a thread that has loaded only Faultlab's own code
 */
export function takeIdle(code: string, ours: string): Thread | undefined {
  // End the idle threads that have loaded a different user's code. When the submissions of a class
  // are graded one after another, an earlier submission is not needed again.
  const over = idle.filter((one) => one.code !== code && one.code !== ours);
  for (const { thread } of over) void thread.kill();
  const rest = idle.filter((one) => !over.includes(one));
  const taken = rest.find((one) => one.code === code) ?? rest[0];
  idle = rest.filter((one) => one !== taken);
  return taken?.thread;
}

/** Ends all idle threads. The process cannot exit until this is called. */
export async function endIdleThreads(): Promise<void> {
  await Promise.all(idle.splice(0).map(({ thread }) => thread.kill()));
}
