import type { Env, MessageHandler } from '../../sim/index.ts';

/**
 * Simulates one CPU. Returns a function that queues a task that takes `ms` of CPU time, and calls
 * `done` when the task has finished.
 */
export function processor(env: Env): (ms: number, done: () => void | Promise<void>) => void {
  let freeAt = 0;
  return (ms, done) => {
    const now = env.monotonic();
    freeAt = Math.max(freeAt, now) + ms;
    env.setTimer(freeAt - now, done);
  };
}

/**
 * Wraps `env` so that its message handlers share one simulated CPU. Each message waits for the CPU
 * and occupies it for a fixed time before its handler runs.
 * @param costMs the CPU time per message, by message type. Messages of other types are handled
 *   immediately
 */
export function busy(env: Env, costMs: Readonly<Record<string, number>>): Env {
  const work = processor(env);
  const costly = (handler: MessageHandler, ms: number): MessageHandler => {
    return (message, from) => work(ms, () => handler(message, from));
  };
  const receive: Env['receive'] = (handlers) => {
    const types = Object.entries(handlers);
    env.receive(
      Object.fromEntries(
        types.map(([type, handler]) => {
          const ms = costMs[type];
          return [type, ms === undefined ? handler : costly(handler, ms)];
        }),
      ),
    );
  };
  return Object.assign(Object.create(env) as Env, { receive });
}
