import type { Env } from '../../sim/index.ts';

/** Options of {@link callWithRetries}. */
export interface CallRetries {
  /** How long to wait for a reply before resending the request, in ms. */
  readonly retryMs: number;
  /** The number of times that the request is sent before the call fails. Default: no limit. */
  readonly attempts?: number | undefined;
  /** The number of bytes to add to the request's simulated size. Default: 0. */
  readonly bytes?: number | undefined;
}

/**
 * Sends a request repeatedly, and resolves with the first reply to any of the copies. Resolves with
 * undefined once the attempts are used up. The handler must be idempotent.
 */
export function callWithRetries<Reply>(
  env: Env,
  to: string,
  method: string,
  request: object,
  { retryMs, attempts = Infinity, bytes = 0 }: CallRetries,
): Promise<Reply | undefined> {
  return new Promise((resolve) => {
    let timer: { cancel(): void } | undefined;
    const onReply = (reply: unknown): void => {
      if (reply === undefined) return;
      timer?.cancel();
      resolve(reply as Reply);
    };
    const send = (left: number): void => {
      if (left === 0) return resolve(undefined);
      timer = env.setTimer(retryMs, () => send(left - 1));
      env.request(to, method, request, onReply, { timeoutMs: 10 * retryMs, backsOff: true, bytes });
    };
    send(attempts);
  });
}

/**
 * Returns a function that runs asynchronous tasks of one node one at a time, in order of arrival.
 */
export function oneAtATime(): <T>(task: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result;
    return result;
  };
}
