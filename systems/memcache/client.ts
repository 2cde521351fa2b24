/** Connects the workload's clients to the web server under test. */
import type { CausalClerk, NodeContext } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { Item } from './cache-server.ts';
import type { ReadOptions } from './contract.ts';
import { type MemcacheParams, REPEAT_MS, sitesOf, webConfigOf } from './deployment.ts';
import type { MemcacheObserver } from './observer.ts';
import type { MemcacheLayers } from './reference.ts';

/**
 * Returns a read-only client of the master database. At the end of a run, the values in every
 * cluster are compared with the values that this client reads.
 */
function masterReader(env: Env): CausalClerk {
  return {
    read: (key) =>
      new Promise((resolve) => {
        const onReply = ({ value }: Item): void => resolve(value);
        retryUntilReply(env, ['us-db'], 'select', { key }, onReply, { repeatMs: REPEAT_MS });
      }),
    write: () =>
      Promise.reject(new Error('the client that reads the master database is read-only')),
  };
}

/** Returns the client for a node's site. `options` are passed to each of its reads. */
export function connect(
  env: Env,
  {
    layers,
    params,
    observer,
  }: NodeContext<MemcacheParams, MemcacheLayers, MemcacheObserver, never>,
  options?: ReadOptions,
): CausalClerk {
  const site = Number(env.labels['site']);
  if (sitesOf(params)[site]!.isAuditOnly === true) return masterReader(env);
  const config = webConfigOf(params, site);
  return observer.watch(env.id, layers.makeWebServer(env, config), config, options);
}
