import type { Env, Peer } from '../../../sim/index.ts';
import { runningMs } from './running-time.ts';

/**
 * A clerk counts as stuck once it has made this many calls in a row to the same server, over at
 * least `MAX_MS` ms, without getting a reply. A pause of the clerk does not count.
 */
const MAX_CALLS = 100;
const MAX_MS = 30_000;

/**
 * Wraps the servers of a replicated service, to end the run early if a clerk keeps calling one
 * server that does not reply and never tries the others. Otherwise such a run would continue until
 * its time limit, and the failure would name no cause.
 */
export function watchRetries(env: Pick<Env, 'id' | 'monotonic'>, servers: readonly Peer[]): Peer[] {
  let streak: { readonly id: string; readonly sinceMs: number; calls: number } | undefined;
  const record = (id: string, method: string, isAnswered: boolean): void => {
    if (isAnswered || servers.length === 1) return void (streak = undefined);
    if (streak?.id !== id) streak = { id, sinceMs: runningMs(env), calls: 0 };
    const elapsedMs = runningMs(env) - streak.sinceMs;
    if (++streak.calls < MAX_CALLS || elapsedMs < MAX_MS) return;
    const error = new Error(
      `${env.id} has called ${method} on ${id} ${streak.calls} times in ` +
        `${Math.round(elapsedMs / 1000)} s without a reply, and has not tried another server`,
    );
    // Drop the JavaScript stack, because it says nothing about the Go code.
    error.stack = error.message;
    throw error;
  };
  return servers.map((server) => ({
    ...server,
    request(method, args, done, options): void {
      const replied: typeof done = (reply) => {
        record(server.id, method, reply !== undefined);
        done(reply);
      };
      server.request(method, args, replied, options);
    },
  }));
}
