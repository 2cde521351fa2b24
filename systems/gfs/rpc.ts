import type { Env } from '../../sim/index.ts';
import { callWithRetries } from '../parts/call.ts';
import type { GfsReply, GfsSettings } from './contract.ts';

/** The number of times that a request is sent before its receiver counts as unreachable. */
export const ATTEMPTS = 6;

export const FAILED: GfsReply = { ok: false };

/** Sends a request, and resolves with a failure if the receiver is unreachable. */
export type Rpc = (
  to: string,
  method: string,
  request: object,
  blocks?: number,
) => Promise<GfsReply>;

/**
 * Returns a node's {@link Rpc}. Its `blocks` argument is the amount of file data in the request.
 */
export function rpcOf(
  env: Env,
  { retryMs, blockBytes }: GfsSettings,
  attempts: number = ATTEMPTS,
): Rpc {
  return async (to, method, request, blocks = 0) => {
    const options = { retryMs, attempts, bytes: blocks * blockBytes };
    return (await callWithRetries<GfsReply>(env, to, method, request, options)) ?? FAILED;
  };
}
