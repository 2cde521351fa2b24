import type { Thread } from './node-thread.ts';

/** Threads of workers that were released, and the code that they have loaded. */
let idle: { readonly thread: Thread; readonly code: string }[] = [];

export function keepIdle(thread: Thread, code: string): void {
  idle.push({ thread, code });
}

/**
 * A warm thread, if there is one.
 * @param code what it will load: what others have left behind would be seen by it
 * @param ours all that a thread may have loaded by then if it is not the same code
 */
export function takeIdle(code: string, ours: string): Thread | undefined {
  // Code of which nobody has asked for more is done with: it may be that of one of many students.
  const over = idle.filter((one) => one.code !== code && one.code !== ours);
  for (const { thread } of over) void thread.kill();
  const rest = idle.filter((one) => !over.includes(one));
  const taken = rest.find((one) => one.code === code) ?? rest[0];
  idle = rest.filter((one) => one !== taken);
  return taken?.thread;
}

/** Without this the process does not end. */
export async function endIdleThreads(): Promise<void> {
  await Promise.all(idle.splice(0).map(({ thread }) => thread.kill()));
}
