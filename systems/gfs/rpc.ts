import type { Env } from '../../sim/index.ts';
import { callWithRetries } from '../parts/call.ts';
import type { GfsReply, GfsSettings } from './contract.ts';

/** The number of times that a request is sent before its receiver counts as unreachable. */
export const ATTEMPTS = 6;

export const FAILED: GfsReply = { ok: false };

/** Sends a request with retries. Resolves with the reply, or with `FAILED` if none arrives. */
export type Rpc = (
  to: string,
  method: string,
  request: object,
  blocks?: number,
) => Promise<GfsReply>;

/**
 * Returns an {@link Rpc} function for a node. That function's `blocks` argument is the number of
 * data blocks in the request, which determines its simulated size.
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
