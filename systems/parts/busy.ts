import type { Env, MessageHandler } from '../../sim/index.ts';

/** Returns a function that queues work on one CPU, and calls `done` when the work has finished. */
export function processor(env: Env): (ms: number, done: () => void | Promise<void>) => void {
  let freeAt = 0;
  return (ms, done) => {
    const now = env.monotonic();
    freeAt = Math.max(freeAt, now) + ms;
    env.setTimer(freeAt - now, done);
  };
}

/**
 * Returns an `env` whose message handlers share one CPU. A handler runs once its cost has elapsed.
 * @param costMs the cost by message type. Messages of other types are handled at once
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
