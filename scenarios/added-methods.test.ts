/** Tests that the labs' wrappers and checks allow for what a user adds to a layer. */
import { expect, test } from 'vitest';
import {
  kvServer,
  makeKvClerk,
  makeLock,
  serverPorts,
  serverRules,
  type KvLayers,
} from '../kvsrv/index.ts';
import { shardLayers as reference, type Lab5Layers } from './lab5-shardkv/cluster.ts';
import { runExperiment } from './testing/run-experiment.ts';
import { forwardMethods } from '../framework/authoring/workload/forward-methods.ts';

/** A class, because a spread would lose its method, and an unbound call its private field. */
class Addition {
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  added(): string {
    return this.#name;
  }
}

const extended = <T extends object>(name: string, layer: T): T =>
  Object.assign(new Addition(name), layer, forwardMethods(layer, {}));

/** Returns a function that calls the added method of a layer, and collects its result. */
function caller(reached: Set<string>): <T>(layer: T) => T {
  return (layer) => {
    reached.add((layer as Addition).added());
    return layer;
  };
}

test('every layer below lab 5 keeps its added method', async () => {
  const reached = new Set<string>();
  const call = caller(reached);
  const layers: Partial<Lab5Layers> = {
    makeRaft: (...args) => extended('raft', reference.makeRaft(...args)),
    makeRsm: (env, host, machine) =>
      extended(
        'rsm',
        reference.makeRsm(
          env,
          { ...host, makeRaft: (...args) => call(host.makeRaft(...args)) },
          call(machine),
        ),
      ),
    makeShardGroup: (env, host) =>
      reference.makeShardGroup(env, {
        ...host,
        makeRsm: (_, own, machine) => call(host.makeRsm(env, own, extended('machine', machine))),
      }),
    makeKvClerk: (...args) => extended('store', makeKvClerk(...args)),
    makeGroupClerk: (...args) => extended('group', reference.makeGroupClerk(...args)),
    makeShardCtrler: (env, store, groups) =>
      extended(
        'ctrler',
        reference.makeShardCtrler(env, call(store), (...args) => call(groups(...args))),
      ),
    makeShardClerk: (env, ctrler, ...rest) => reference.makeShardClerk(env, call(ctrler), ...rest),
  };

  const { result } = await runExperiment('shardkv', { layers, loss: 0, time: '2s', rate: 10 });

  expect(result.reason).toBeUndefined();
  expect(reached).toEqual(new Set(['raft', 'rsm', 'machine', 'store', 'group', 'ctrler']));
});

test("a lock reaches its clerk's added method", async () => {
  const reached = new Set<string>();
  const layers: Partial<KvLayers> = {
    makeKvClerk: (...args) => extended('clerk', makeKvClerk(...args)),
    makeLock: (env, clerk, name) => makeLock(env, caller(reached)(clerk), name),
  };

  const { result } = await runExperiment('lock/chaos', { layers });

  expect([result.reason, ...reached]).toEqual([undefined, 'clerk']);
});

test('a version that no put has asked for is not blamed on the disk', async () => {
  const written: typeof serverRules.written = (entry, { value }) => ({
    value,
    version: (entry?.version ?? 0) + 2,
  });
  const layers = { makeKvServer: kvServer({ ...serverRules, written }, serverPorts) };

  const { result } = await runExperiment('kv', { layers, loss: 0, time: '300ms', clients: 1 });

  expect(result).toMatchObject({
    verdict: 'violation',
    reason: expect.not.stringContaining('durable') as unknown,
  });
});
