import { expect, test } from 'vitest';
import {
  makeReplicatedKvClerk,
  type MakeLock,
  type MakeReplicatedKvClerk,
} from '../kvsrv/index.ts';
import { makeCoordinator, type MakeCoordinator } from '../mapreduce/index.ts';
import { makeRaft, type MakeRaft } from '../raft/index.ts';
import {
  makeShardClerk,
  makeShardCtrler,
  type MakeShardClerk,
  type MakeShardCtrler,
  type ShardConfig,
} from '../shardkv/index.ts';
import type { Layers } from '../framework/definitions/define/scenario.ts';
import { Registry } from '../framework/pack/registry.ts';
import type { RunResult } from '../framework/definitions/judge/result.ts';
import { hintOn, hintToShow } from '../tools/grade/grading.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { packs } from './catalogue.ts';

const registry = new Registry(packs);

/** A coordinator whose handlers share a lock, and which holds it while waiting for a free task. */
const locked: MakeCoordinator = (env, job) => {
  const own = makeCoordinator(env, job);
  let last: Promise<unknown> = Promise.resolve();
  const inTurn =
    (handler: (args: never, from: string) => unknown) =>
    (args: never, from: string): Promise<unknown> => {
      last = last.then(async () => {
        for (;;) {
          const reply = await handler(args, from);
          if (!JSON.stringify([reply]).includes('wait')) return reply;
          await env.sleep(100);
        }
      });
      return last;
    };
  const entries = Object.entries(own.handlers).map(([name, handler]) => [name, inTurn(handler)]);
  return { done: () => own.done(), handlers: Object.fromEntries(entries) };
};

/** A Raft that, after a restart, applies an entry at the last index that its snapshot covers. */
const overlapping: MakeRaft = (env, peers, me, persister, apply) => {
  let covered = 0;
  const raft = makeRaft(env, peers, me, persister, (message, taken) => {
    const { kind, index } = message;
    const isFirst = kind === 'command' && index === covered + 1 && covered > 0;
    return apply(isFirst ? { ...message, index: covered } : message, taken);
  });
  covered = raft.view!().log.snapshotIndex;
  const { view: _hidden, ...rest } = raft;
  return rest;
};

/** A controller that treats a rejected write as a success, so two changes can share a number. */
const bothWin: MakeShardCtrler = (env, store, groups) => {
  const put: typeof store.put = async (key, value, version) => {
    const err = await store.put(key, value, version);
    return err === 'ErrVersion' ? 'OK' : err;
  };
  return makeShardCtrler(env, { get: (key) => store.get(key), put }, groups);
};

/** A controller that does not finish interrupted changes during recovery. */
const leavesHalfDone: MakeShardCtrler = (env, store, groups) => {
  const own = makeShardCtrler(env, store, groups);
  return {
    initConfig: (config) => own.initConfig(config),
    query: () => own.query(),
    changeConfigTo: (config) => own.changeConfigTo(config),
    initController: () => Promise.resolve(false),
  };
};

/** A clerk that reads the configuration once. */
const neverLooksAgain: MakeShardClerk = (env, ctrler, groups, options) => {
  let first: Promise<ShardConfig> | undefined;
  const query = (): Promise<ShardConfig> => (first ??= ctrler.query());
  return makeShardClerk(env, { query }, groups, options);
};

/** A lock that treats ErrMaybe as a rejection, so the client can wait for a lock that it holds. */
const waitsForItself: MakeLock = (env, clerk, name) => {
  const id = env.random.token();
  return {
    async acquire() {
      for (;;) {
        const { value, version } = await clerk.get(name);
        if (value === '' && (await clerk.put(name, id, version)) === 'OK') return;
        await env.sleep(10);
      }
    },
    async release() {
      await clerk.put(name, '', (await clerk.get(name)).version);
    },
  };
};

/** A clerk that only contacts the first server, even if it is not the leader. */
const asksOne: MakeReplicatedKvClerk = (env, peers) =>
  makeReplicatedKvClerk(env, peers.slice(0, 1));

/**
 * For each bug: the scenario that exposes it, the buggy components, and a pattern that the
 * resulting hint must match.
 */
const BUGS: Readonly<Record<string, readonly [scenario: string, Layers, states: RegExp]>> = {
  'a handler that waits while it holds a lock': [
    'mapreduce/job-count',
    { makeCoordinator: locked },
    /reassigned only after/,
  ],
  'a lock that takes ErrMaybe for a refusal': [
    'lock/one-client-unreliable',
    { makeLock: waitsForItself },
    /acquire returns once no other client holds the lock/,
  ],
  'a clerk that stays with one server': [
    'kvraft/basic',
    { makeReplicatedKvClerk: asksOne },
    /as long as a majority/,
  ],
  'a log that overlaps a snapshot': [
    'raft/snapshot-all-crash',
    { makeRaft: Object.assign(overlapping, { isSynchronous: true }) },
    /later entries keep their index/,
  ],
  'two controllers that win one number': [
    'shardkv/concurrent-ctrlers',
    { makeShardCtrler: bothWin },
    /at most one group serves a shard/,
  ],
  'a change that is left half-done': [
    'shardkv/recover-ctrler',
    { makeShardCtrler: leavesHalfDone },
    /completes a change that another controller started/,
  ],
  'a clerk that never reads the configuration again': [
    'shardkv/join-basic',
    { makeShardClerk: neverLooksAgain },
    /even if its shard moves/,
  ],
};

test.each(Object.keys(BUGS))('%s has a hint that states the broken guarantee', async (bug) => {
  const [name, layers, states] = BUGS[bug]!;
  const scenario = registry.scenario(name);
  const { result } = await runScenario(scenario, 1, { layers });

  expect(result.verdict).not.toBe('pass');
  const hint = hintOn(packs, scenario.lab, result.check!, result);
  expect(hint?.guarantee).toMatch(states);
  expect(hint?.questions).toEqual([]);
});

test('a report leaves out the hint of a later part', () => {
  const result = { scenario: 'shardkv/join-basic', check: 'no change is lost', activity: {} };
  const shown = (part: string): unknown => hintToShow(packs, result as RunResult, part)?.source;

  expect([shown('5A'), shown('5C')]).toEqual([undefined, 'lab 5B, 5C']);
});

test('a report leaves out a question about crashes if there was none', () => {
  const hint = { checks: ['c'], guarantee: '', source: '', tests: [] };
  const questions = ['What is saved?', 'What survives a crash?'];
  const pack = { ...packs.at(-1)!, hints: [{ ...hint, questions }] };
  const shown = (crashes: number): unknown => {
    const result = { scenario: pack.scenarios[0]!.name, check: 'c', activity: { crashes } };
    return hintToShow([pack], result as unknown as RunResult, '')?.questions;
  };

  expect([shown(0), shown(1)]).toEqual([['What is saved?'], questions]);
});
