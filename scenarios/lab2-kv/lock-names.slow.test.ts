import { describe, expect, test } from 'vitest';
import type { KvClerk, KvLayers, Lock, MakeLock } from '../../kvsrv/index.ts';
import { hintOn } from '../../tools/grade/grading.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';

const registry = new Registry(packs);

/**
 * Returns a lock whose key and put version are chosen by `keyOf` and `versionOf`, so that a test
 * can make them wrong. The lock is otherwise correct.
 */
function lockOn(
  keyOf: (name: string, use: 'acquire' | 'release') => string,
  versionOf: (key: string, version: number) => number = (_key, version) => version,
): Partial<KvLayers> {
  const makeLock: MakeLock = (env, clerk: KvClerk, name): Lock => {
    const put = async (key: string, from: string, to: string): Promise<boolean> => {
      const { value, version } = await clerk.get(key);
      return value === from && (await clerk.put(key, to, versionOf(key, version))) === 'OK';
    };
    return {
      async acquire() {
        while (!(await put(keyOf(name, 'acquire'), '', env.id))) await env.sleep(100);
      },
      release: async () => void (await put(keyOf(name, 'release'), env.id, '')),
    };
  };
  return { makeLock };
}

/** Buggy locks in which locks with different names share state. Each key says which state. */
const SHARED: Readonly<Record<string, () => Partial<KvLayers>>> = {
  'the name of the lock that was taken last'() {
    let last = '';
    return lockOn((name, use) => (use === 'acquire' ? (last = name) : last));
  },
  'one key for all names': () => lockOn(() => 'lock'),
  'one version counter'() {
    let version = 0;
    return lockOn(
      (name) => name,
      () => version++,
    );
  },
};

describe('locks with different names that share', () => {
  test.each(Object.keys(SHARED))('%s do not pass the tests of 2026', async (what) => {
    for (const name of ['lock/nested', 'lock/one-client-reliable']) {
      const { result } = await runScenario(registry.scenario(name), 1, { layers: SHARED[what]!() });

      expect(result).toMatchObject({ verdict: 'violation', class: 'liveness' });
      expect(hintOn(packs, 2, result.check!)?.guarantee).toMatch(/different names are independent/);
    }
  });

  test('no state pass the tests of 2026', async () => {
    for (const name of ['lock/nested', 'lock/one-client-reliable']) {
      const layers = lockOn((key) => key);
      const { result } = await runScenario(registry.scenario(name), 1, { layers });

      expect(result.verdict).toBe('pass');
    }
  });
});
