import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { LambdaConfig, OriginService } from './contract.ts';

/** Sends an RPC to the origin (the durable chunk store), and retries until it replies. */
export function callOrigin<Method extends keyof OriginService>(
  env: Env,
  { origin }: LambdaConfig,
  method: Method,
  request: Parameters<OriginService[Method]>[0],
): Promise<ReturnType<OriginService[Method]>> {
  return new Promise((resolve) => {
    retryUntilReply(env, [origin], method, request, resolve, { repeatMs: 60, slowsDown: true });
  });
}
