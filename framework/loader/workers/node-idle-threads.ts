import type { Thread } from './node-thread.ts';

/** Released worker threads that can be reused, each with the files that it has loaded. */
let idle: { readonly thread: Thread; readonly files: readonly string[] }[] = [];

export function keepIdle(thread: Thread, files: readonly string[]): void {
  idle.push({ thread, files });
}

/**
 * Returns the idle thread that has loaded the most of the wanted files, if there is one. A thread
 * that has loaded any other file is never reused.
 */
export function takeIdle(wanted: readonly string[]): Thread | undefined {
  // End the idle threads that have loaded a different user's code. When the submissions of a class
  // are graded one after another, an earlier submission is not needed again.
  const over = idle.filter(({ files }) => files.some((file) => !wanted.includes(file)));
  for (const { thread } of over) void thread.kill();
  idle = idle.filter((one) => !over.includes(one));
  idle.sort((a, b) => b.files.length - a.files.length);
  return idle.shift()?.thread;
}

/** Ends all idle threads. The process cannot exit until this is called. */
export async function endIdleThreads(): Promise<void> {
  await Promise.all(idle.splice(0).map(({ thread }) => thread.kill()));
}
