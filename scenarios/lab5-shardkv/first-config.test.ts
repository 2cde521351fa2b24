import { expect, test } from 'vitest';
import type { ShardConfig, ShardCtrler } from '../../shardkv/index.ts';
import type { Env } from '../../sim/index.ts';
import { FirstConfigGate } from './first-config.ts';

test('a query waits until the first configuration is stored', async () => {
  const first: ShardConfig = { num: 1, shards: [1], groups: {} };
  let stored: ShardConfig | undefined;
  const ctrler = {
    query: () => Promise.resolve(stored),
    initConfig: (config: ShardConfig) => Promise.resolve(void (stored = config)),
  } as ShardCtrler;
  const env = { sleep: (_ms: number) => Promise.resolve() } as Env;
  const gated = new FirstConfigGate().ctrler(env, ctrler);
  const queried = gated.query();
  await gated.initConfig(first);
  expect(await queried).toBe(first);
});
