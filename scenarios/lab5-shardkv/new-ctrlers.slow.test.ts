import { expect, test } from 'vitest';
import {
  makeShardCtrler,
  type MakeShardCtrler,
  type ShardCtrler,
  type ShardLayers,
} from '../../shardkv/index.ts';
import type { Env } from '../../sim/index.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';

const registry = new Registry(packs);

/** Returns the reference controller with `initController` replaced by `how`. */
function recovering(how: (own: ShardCtrler, env: Env) => Promise<boolean>): Partial<ShardLayers> {
  const make: MakeShardCtrler = (env, store, groups) => {
    const own = makeShardCtrler(env, store, groups);
    return {
      initConfig: (config) => own.initConfig(config),
      query: () => own.query(),
      changeConfigTo: (config) => own.changeConfigTo(config),
      initController: () => how(own, env),
    };
  };
  return { makeShardCtrler: make };
}

const WRONG: Readonly<Record<string, Partial<ShardLayers>>> = {
  'that throw': recovering(() => Promise.reject(new Error('initController was called'))),
  'that wait for a change to finish': recovering(async (own, env) => {
    while (!(await own.initController())) await env.sleep(50);
    return true;
  }),
  'that go back to one group': recovering(async (own) => {
    const { num, shards, groups } = await own.query();
    const [[gid, servers]] = Object.entries(groups) as [[string, readonly string[]]];
    const config = {
      num: num + 1,
      shards: shards.map(() => Number(gid)),
      groups: { [gid]: servers },
    };
    return (await own.changeConfigTo(config)).err === 'OK';
  }),
};

// The course's 5C tests create a new controller for each change and call its `initController`
// first, so they must detect a broken `initController`.
test.each(Object.keys(WRONG))('controllers %s do not pass the tests of 5C', async (what) => {
  for (const name of ['concurrent-ctrlers', 'concurrent-ctrlers-unreliable']) {
    const scenario = registry.scenario(`shardkv/${name}`);
    const { result } = await runScenario(scenario, 1, { layers: WRONG[what] });

    expect(result.verdict).not.toBe('pass');
  }
});

test('a controller may give up a change while another controller is recovering', async () => {
  let isRecovering = false;
  let abandoned = 0;
  const make: MakeShardCtrler = (env, store, groups) => {
    const own = makeShardCtrler(env, store, groups);
    return {
      initConfig: (config) => own.initConfig(config),
      query: () => own.query(),
      initController() {
        isRecovering = true;
        return own.initController();
      },
      async changeConfigTo(config) {
        if (!isRecovering || abandoned === 2) return await own.changeConfigTo(config);
        abandoned++;
        return { err: 'ErrMaybe', isUntold: true };
      },
    };
  };
  const scenario = registry.scenario('shardkv/slow-ctrler');
  const { result } = await runScenario(scenario, 1, { layers: { makeShardCtrler: make } });

  expect([result.verdict, abandoned]).toEqual(['pass', 2]);
});
