import type { KvClerk, KvLayers, Lock } from '../../kvsrv/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Selector } from '../../harness/define/scenario.ts';
import type { Tester } from '../../harness/define/tester.ts';

/**
 * Creates a lock of the implementation under test, and records its use for the mutual exclusion
 * check.
 */
export function addLock<P>(
  t: Tester<P, Pick<KvLayers, 'makeLock'>>,
  env: Env,
  clerk: KvClerk,
  name: string,
): Lock {
  const lock = t.layers(env).makeLock(env, clerk, name);
  const record = (op: string, work: () => Promise<void>): Promise<void> =>
    t.record(env, { op, name, owner: env.id }, work, () => ({}));
  return {
    async acquire() {
      await record('acquire', () => lock.acquire());
      env.show({ [name]: 'held' });
      t.count('acquired');
      t.probe('a lock was acquired');
    },
    async release() {
      env.show({ [name]: 'free' });
      await record('release', () => lock.release());
    },
  };
}

/** Selects a client that currently holds a lock, as the target of a fault. */
export const holder: Selector = ({ world }) => {
  const holds = ([, fields]: [string, ReadonlyMap<string, unknown>]): boolean =>
    [...fields.values()].includes('held');
  return [...world.shown].findLast(holds)?.[0];
};
