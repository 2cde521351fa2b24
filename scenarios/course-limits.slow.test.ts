/** Tests the waits and limits of the official tests from both sides, with the course's rules. */
import { expect, test } from 'vitest';
import {
  makeKvClerk,
  makeReplicatedKvClerk,
  type KvClerk,
  type MakeKvClerk,
  type MakeReplicatedKvClerk,
} from '../kvsrv/index.ts';
import {
  makeRaft,
  makeRsm,
  type ApplyMessage,
  type MakeRaft,
  type MakeRsm,
} from '../raft/index.ts';
import {
  makeShardClerk,
  makeShardCtrler,
  type MakeShardClerk,
  type MakeShardCtrler,
  type ShardCtrler,
} from '../shardkv/index.ts';
import type { Env } from '../sim/index.ts';
import { openPlan } from '../framework/definitions/define/stored-plan.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { registry } from './testing/caught.ts';
import type { CounterRequest } from './lab4-kvraft/counter.ts';

type Change<T> = (own: T, env: Env) => Partial<T>;

function clerk(change: Change<KvClerk>): object {
  const changed = (own: KvClerk, env: Env): KvClerk => ({
    get: (key) => own.get(key),
    put: (...args) => own.put(...args),
    ...change(own, env),
  });
  const single: MakeKvClerk = (env, ...rest) => changed(makeKvClerk(env, ...rest), env);
  const replicated: MakeReplicatedKvClerk = (env, ...rest) =>
    changed(makeReplicatedKvClerk(env, ...rest), env);
  const sharded: MakeShardClerk = (env, ...rest) => changed(makeShardClerk(env, ...rest), env);
  return { makeKvClerk: single, makeReplicatedKvClerk: replicated, makeShardClerk: sharded };
}

function ctrler(change: Change<ShardCtrler>): object {
  const make: MakeShardCtrler = (env, ...rest) => {
    const own = makeShardCtrler(env, ...rest);
    return {
      initConfig: (config) => own.initConfig(config),
      initController: () => own.initController(),
      query: () => own.query(),
      changeConfigTo: (config) => own.changeConfigTo(config),
      ...change(own, env),
    };
  };
  return { makeShardCtrler: make };
}

/** Returns the result of `work`, or `instead` after `ms`. */
function orAfter<T>(env: Env, ms: number, instead: NoInfer<T>, work: Promise<T>): Promise<T> {
  return Promise.race([work, env.sleep(ms).then(() => instead)]);
}

function submitGivesUp(ms: number): object {
  const make: MakeRsm = (env, ...rest) => {
    const { propose: _, ...own } = makeRsm(env, ...rest);
    const error = { err: 'ErrWrongLeader', isMaybe: true } as const;
    return { ...own, submit: (request) => orAfter(env, ms, error, own.submit(request)) };
  };
  return { makeRsm: make };
}

/** A clerk's first put of `slow` returns `ms` after its reply. */
const latePut = (slow: string, ms: number): object =>
  clerk((own, env) => {
    const delays = [ms];
    return {
      async put(key, value, version) {
        const outcome = await own.put(key, value, version);
        if (value === slow) await env.sleep(delays.pop() ?? 0);
        return outcome;
      },
    };
  });

const slowGets = (ms: number): object =>
  clerk((own, env) => ({ get: (key) => env.sleep(ms).then(() => own.get(key)) }));

const changeGivesUp = (ms: number): object =>
  ctrler((own, env) => ({
    changeConfigTo: (config) => orAfter(env, ms, { err: 'ErrMaybe' }, own.changeConfigTo(config)),
  }));

const slowRecovery = (ms: number): object =>
  ctrler((own, env) => ({ initController: () => env.sleep(ms).then(() => own.initController()) }));

/** A controller does not return from a change that has taken more than a second. */
const stuckAfterPartition = ctrler((own, env) => ({
  async changeConfigTo(config) {
    const calledMs = env.now();
    const result = await own.changeConfigTo(config);
    return env.now() < calledMs + 1000 ? result : await new Promise(() => {});
  },
}));

const neverMaybe = clerk((own) => ({
  put: async (...args) => ((await own.put(...args)) === 'ErrVersion' ? 'ErrVersion' : 'OK'),
}));

const changedGets = (fields: object): object =>
  clerk((own) => ({ get: async (key) => ({ ...(await own.get(key)), ...fields }) }));

/** A server delivers an entry only once, even across restarts. */
function appliesOnce(): object {
  const applied = new Map<string, number>();
  const make: MakeRaft = (env, peers, me, persister, apply) =>
    makeRaft(env, peers, me, persister, (message, taken) => {
      if (message.index <= (applied.get(env.id) ?? 0)) return void taken?.();
      applied.set(env.id, message.index);
      return apply(message, taken);
    });
  return { makeRaft: Object.assign(make, { isSynchronous: true }) };
}

/** After index 15, a server delivers its snapshot of index 9, and the entries after it again. */
const rollsBack: MakeRaft = Object.assign(
  (...[env, peers, me, persister, apply]: Parameters<MakeRaft>) => {
    const since: ApplyMessage[] = [];
    return makeRaft(env, peers, me, persister, (message, taken) => {
      if (message.index > 9) since.push(message);
      if (message.index !== 15) return apply(message, taken);
      void apply(message);
      void apply({ kind: 'snapshot', index: 9, term: 1, snapshot: persister.readSnapshot()! });
      for (const again of since.slice(0, -1)) void apply(again);
      return apply(message, taken);
    });
  },
  { isSynchronous: true },
);

const PASS = undefined;

test.each<[scenario: string, code: string, failure: RegExp | undefined, layers: object]>([
  ['kv/unreliable-net', 'no ErrMaybe', /no put returned ErrMaybe/, neverMaybe],
  [
    'kv/put-concurrent-reliable',
    'gets with an error',
    /next get of that key returned ErrNoKey/,
    changedGets({ err: 'ErrNoKey' }),
  ],
  ['raft/persist-1', 'no replay after a restart', PASS, appliesOnce()],
  ['raft/snapshot-basic', 'an outdated snapshot', PASS, { makeRaft: rollsBack }],
  ['rsm/leader-partition', 'a timeout of 1.2 s', /while it was partitioned/, submitGivesUp(1200)],
  ['rsm/leader-partition', 'a timeout of 5 s', PASS, submitGivesUp(5000)],
  ['kvraft/one-partition', 'a put that is 3 s late', PASS, latePut('15', 3001)],
  ['kvraft/one-partition', 'a put that is 4 s late', /pending 4000 ms/, latePut('15', 4001)],
  ['kvraft/speed', 'one put of 490 ms', PASS, latePut('7', 490)],
  ['kvraft/speed', 'one put of 500 ms', /less than 500 ms/, latePut('7', 500)],
  ['kvraft/snapshot-rpc', 'a wrong version', /with version 7/, changedGets({ version: 7 })],
  ['shardkv/progress-shutdown', 'gets of 60 ms', PASS, slowGets(60)],
  ['shardkv/progress-shutdown', 'gets of 92 ms', /^22 gets to groups/, slowGets(92)],
  ['shardkv/join-leave', 'a timeout of 1.9 s', /query then returned/, changeGivesUp(1900)],
  ['shardkv/join-leave', 'a timeout of 20 s', PASS, changeGivesUp(20_000)],
  ['shardkv/partition-ctrler-join', 'a recovery of 11 s', PASS, slowRecovery(11_000)],
  ['shardkv/partition-ctrler-join', 'a stuck controller', /120000 ms/, stuckAfterPartition],
])('%s with %s', async (name, _, failure, layers) => {
  const scenario = registry.scenario(name);
  const own = Object.fromEntries(Object.entries(layers).filter(([key]) => key in scenario.layers));
  const { result } = await runScenario(scenario, 1, { layers: own, params: { rules: 'course' } });

  expect(result.reason ?? '').toMatch(failure ?? /^$/);
  expect(result.verdict).toBe(failure === undefined ? 'pass' : 'violation');
});

test.each([
  ['raft/persist-1', appliesOnce()],
  ['raft/snapshot-basic', { makeRaft: rollsBack }],
])('with all rules, %s requires each entry once per incarnation', async (name, layers) => {
  const { result } = await runScenario(registry.scenario(name), 1, { layers });

  expect(result.verdict).toBe('violation');
});

test('with all rules, an isolated leader may give up 1 s after the others commit', async () => {
  const incsMs: number[] = [];
  const make: MakeRsm = (env, ...rest) => {
    const { propose: _, ...own } = makeRsm(env, ...rest);
    return {
      ...own,
      async submit(request) {
        const { op } = request as CounterRequest;
        if (op !== 'dec') {
          const result = await own.submit(request);
          if (op === 'inc' && result.err === 'OK') incsMs.push(env.now());
          return result;
        }
        while (incsMs.length < 2) await env.sleep(100);
        await env.sleep(Math.ceil(incsMs[1]! + 1001 - env.now()));
        return { err: 'ErrWrongLeader', isMaybe: true };
      },
    };
  };
  const options = { layers: { makeRsm: make } };
  const { result } = await runScenario(registry.scenario('rsm/leader-partition'), 1, options);

  expect(result.reason).toBeUndefined();
});

test('a clerk need not return ErrMaybe if no message is lost', async () => {
  const options = { profile: 'lab-reliable' };
  const { result } = await runScenario(registry.scenario('kv/unreliable-net'), 1, options);

  expect(result.activity['ErrMaybe'] ?? 0).toBe(0);
  expect(result.reason).toBeUndefined();
});

test.each([
  ['raft/basic-agree', 'all', false],
  ['raft/basic-agree', 'course', true],
  ['shardkv/join-leave', 'all', true],
  ['shardkv/join-leave-move', 'all', false],
])('a plan of %s from 0.23.0 with %s rules is old: %s', (name, rules, isOld) => {
  const scenario = registry.scenario(name);
  const stored = { ...makePlan(scenario, '1', { params: { rules } }), faultlab: '0.23.0' };

  expect(openPlan(scenario, stored).old !== undefined).toBe(isOld);
});
