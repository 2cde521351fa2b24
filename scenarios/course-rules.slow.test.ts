import { expect, test } from 'vitest';
import { makeReplicatedKvClerk, type MakeReplicatedKvClerk } from '../kvsrv/index.ts';
import { makeRaft, type MakeRaft } from '../raft/index.ts';
import {
  makeShardClerk,
  makeShardCtrler,
  type MakeShardClerk,
  type MakeShardCtrler,
  type ShardConfig,
} from '../shardkv/index.ts';
import { Registry } from '../framework/pack/registry.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { packs } from './catalogue.ts';

const registry = new Registry(packs);

const official = registry.scenarios.filter(({ test: name }) => name !== undefined);

test('every official test supports rules=course', () => {
  const without = official.filter(({ params }) => !('rules' in params.shape));

  expect(without.map(({ name }) => name)).toEqual([]);
});

/** A correct Raft, except that the internal state that it exposes has too high a commit index. */
const odd: MakeRaft = Object.assign(
  (...args: Parameters<MakeRaft>) => {
    const raft = makeRaft(...args);
    const view = (): NonNullable<ReturnType<NonNullable<typeof raft.view>>> => {
      const seen = raft.view!();
      return { ...seen, commitIndex: seen.commitIndex + (seen.commitIndex === 1 ? 1 : 0) };
    };
    return { ...raft, view };
  },
  { isSynchronous: true },
);

test.each([
  ['all', 'violation'],
  ['course', 'pass'],
])(
  'with %s rules, a violation that only the view shows gives the verdict %s',
  async (rules, verdict) => {
    const layers = { makeRaft: odd };
    const options = { layers, params: { rules } };
    const { result } = await runScenario(registry.scenario('raft/basic-agree'), 1, options);

    expect(result.verdict).toBe(verdict);
  },
);

/** A correct Raft, except that it applies each command twice. */
const twice: MakeRaft = Object.assign(
  (...[env, peers, me, persister, apply]: Parameters<MakeRaft>) =>
    makeRaft(env, peers, me, persister, (message, taken) => {
      void apply(message, () => {});
      return apply(message, taken);
    }),
  { isSynchronous: true },
);

/** A correct controller, except that it assigns shards differently than requested. */
const choosy: MakeShardCtrler = (...args) => {
  const ctrler = makeShardCtrler(...args);
  const change = ctrler.changeConfigTo.bind(ctrler);
  return Object.assign(ctrler, {
    changeConfigTo: (config: ShardConfig) =>
      change({ ...config, shards: config.shards.toReversed() }),
  });
};

/** A correct clerk, except that a get never returns if its reply took a second or more. */
const impatient: MakeReplicatedKvClerk = (env, peers) => {
  const clerk = makeReplicatedKvClerk(env, peers);
  return {
    put: (...put) => clerk.put(...put),
    async get(key) {
      const sentAt = env.now();
      const reply = await clerk.get(key);
      return env.now() < sentAt + 1000 ? reply : await new Promise(() => {});
    },
  };
};

test.each<[scenario: string, check: string, layers: object]>([
  ['raft/basic-agree', 'Raft delivers each index once, and in order', { makeRaft: twice }],
  [
    'shardkv/join-leave',
    'the current configuration is the one that was requested',
    { makeShardCtrler: choosy },
  ],
  [
    'kvraft/one-partition',
    'pending requests complete after the partition has healed',
    { makeReplicatedKvClerk: impatient },
  ],
])('%s: rules=course disables the check "%s"', async (name, check, layers) => {
  const scenario = registry.scenario(name);
  const [strict, ofCourse] = await Promise.all(
    ['all', 'course'].map((rules) => runScenario(scenario, 1, { layers, params: { rules } })),
  );

  expect(strict!.result.checkTitle).toBe(check);
  expect(ofCourse!.result).toMatchObject({ verdict: 'pass' });
});

test('a bug that fails the course test also fails with rules=course', async () => {
  const mute: MakeRaft = Object.assign(
    (...args: Parameters<MakeRaft>) =>
      makeRaft(args[0], args[1], args[2], args[3], () => undefined),
    { isSynchronous: true },
  );
  const options = { layers: { makeRaft: mute }, params: { rules: 'course' } };
  const { result } = await runScenario(registry.scenario('raft/basic-agree'), 1, options);

  expect(result.checkTitle).toBe('a command is committed within 10 s');
});

// The course's test requires 100 gets, but reads 22 keys per round and checks its 4 s deadline only
// between rounds. It therefore passes if the first four rounds (88 gets) take less than 4 s.
test.each([
  [44.5, 'pass'],
  [46, 'violation'],
])('in TestProgressJoin5A, gets that take %d ms give the verdict %s', async (ms, verdict) => {
  const slow: MakeShardClerk = (env, ...rest) => {
    const clerk = makeShardClerk(env, ...rest);
    return { ...clerk, get: (key) => env.sleep(ms).then(() => clerk.get(key)) };
  };
  const options = { layers: { makeShardClerk: slow }, params: { rules: 'course' } };
  const { result } = await runScenario(registry.scenario('shardkv/progress-join'), 1, options);

  expect(result.verdict).toBe(verdict);
  expect(result.reason ?? '').toMatch(verdict === 'pass' ? /^$/ : /rounds of 22 keys/);
});
