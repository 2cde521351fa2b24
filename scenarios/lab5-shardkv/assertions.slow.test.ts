import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { KvClerk } from '../../kvsrv/index.ts';
import { rsmOf, rsmPorts, rsmRules } from '../../raft/index.ts';
import {
  type ChangeResult,
  ctrlerPorts,
  type CtrlerPorts,
  ctrlerRules,
  type CtrlerRules,
  groupClerk,
  groupClerkPorts,
  groupPorts,
  groupRules,
  type InstallArgs,
  type GroupRules,
  makeShardClerk,
  makeShardCtrler,
  makeShardGroup,
  type ShardConfig,
  type ShardCtrler,
  shardCtrler,
  shardGroup,
} from '../../shardkv/index.ts';
import { closedGroup } from '../../shardkv/testing/closed-group.ts';
import { replicatedClerkRules } from '../../kvsrv/index.ts';
import type { Env } from '../../sim/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { findDiscrepancies, withTitles, type BrokenCase } from '../testing/broken-code.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import type { Lab5Layers } from './cluster.ts';

const registry = new Registry(packs);

type Layers = Partial<Lab5Layers>;

/** Returns the reference group server with some of its decision functions replaced. */
const group = (rules: Partial<GroupRules>): Layers => ({
  makeShardGroup: shardGroup({ ...groupRules, ...rules }, groupPorts),
});

/** Groups whose leaders serve gets without contacting their peers. */
const readsOfLeaders: Layers = {
  makeShardGroup: shardGroup(groupRules, {
    submit(rsm, request, machine) {
      const isAlone = request.op === 'get' && rsm.getState().isLeader;
      return isAlone ? machine.doOp(request) : groupPorts.submit(rsm, request, machine);
    },
  }),
};

/**
 * Wraps a group implementation so that it does not expose the state of its shards to the checks.
 */
const closed = ({ makeShardGroup: make }: Layers): Layers => ({
  makeShardGroup: closedGroup(make!),
});

/** Returns the reference controller with some decision functions or I/O functions replaced. */
const ctrlerOf = (rules: Partial<CtrlerRules>, ports: Partial<CtrlerPorts> = {}): Layers => ({
  makeShardCtrler: shardCtrler({ ...ctrlerRules, ...rules }, { ...ctrlerPorts, ...ports }),
});

/** Returns the reference controller with the methods from `wrap` overridden. */
const ctrler = (wrap: (own: ShardCtrler, env: Env) => Partial<ShardCtrler>): Layers => ({
  makeShardCtrler(env, store, groups) {
    const own = makeShardCtrler(env, store, groups);
    const rest: ShardCtrler = {
      initConfig: (config) => own.initConfig(config),
      query: () => own.query(),
      queryNext: () => own.queryNext!(),
      changeConfigTo: (config) => own.changeConfigTo(config),
      initController: () => own.initController(),
    };
    return { ...rest, ...wrap(own, env) };
  },
});

/** A controller that chooses the owners of the shards itself, and never changes them. */
const keepsOwners: Layers = {
  makeShardCtrler: Object.assign(
    ctrler((own) => ({
      changeConfigTo: async (config) =>
        own.changeConfigTo({ ...config, shards: (await own.query()).shards }),
    })).makeShardCtrler!,
    { choosesOwners: true },
  ),
};

/** Returns the reference clerk with the methods from `wrap` overridden. */
const clerk = (wrap: (own: KvClerk, env: Env) => Partial<KvClerk>): Layers => ({
  makeShardClerk(env, directory, groups, options) {
    const own = makeShardClerk(env, directory, groups, options);
    return { ...own, ...wrap(own, env) };
  },
});

/** Clerks that serve gets from a shared cache that is never invalidated. */
function remembers(): Layers {
  const read = new Map<string, Awaited<ReturnType<KvClerk['get']>>>();
  return clerk((own) => ({
    async get(key) {
      const reply = read.get(key) ?? (await own.get(key));
      if (reply.version > 0) read.set(key, reply);
      return reply;
    },
  }));
}

/** A clerk that reads the configuration only once, so it never finds a moved shard. */
const stubborn: Layers = {
  makeShardClerk(env, directory, groups, options) {
    let first: Promise<ShardConfig> | undefined = undefined;
    const query = (): Promise<ShardConfig> => (first ??= directory.query());
    return makeShardClerk(env, { query }, groups, options);
  },
};

/** Clerks that allow only one get at a time among all of them. */
function queues(): Layers {
  const stage = { isBusy: false };
  return clerk((own, env) => ({
    async get(key) {
      while (stage.isBusy) await env.sleep(1);
      stage.isBusy = true;
      const reply = await own.get(key);
      stage.isBusy = false;
      return reply;
    },
  }));
}

const slowGets = (ms: number): Layers =>
  clerk((own, env) => ({
    async get(key) {
      await env.sleep(ms);
      return await own.get(key);
    },
  }));

/** Servers that never reply to clients after a restart. */
const mute: Layers = {
  makeShardGroup(env, host) {
    const own = makeShardGroup(env, host);
    if (env.incarnation === 1) return own;
    const never = (): Promise<never> => new Promise(() => {});
    return { ...own, handlers: { ...own.handlers, get: never, put: never } };
  },
};

/** Servers that never reply to an install request whose state is longer than `length`. */
const mutedAt = (length: number): Layers => ({
  makeShardGroup(env, host) {
    const own = makeShardGroup(env, host);
    const { installShard } = own.handlers;
    const install = (args: InstallArgs): unknown =>
      args.state.length > length ? new Promise(() => {}) : installShard(args);
    return { ...own, handlers: { ...own.handlers, installShard: install } };
  },
});

/** A controller that reports every change as successful. */
const ok: Layers = ctrler((own) => ({
  async changeConfigTo(config) {
    await own.changeConfigTo(config);
    return { err: 'OK' };
  },
}));

/** Makes controller `id` report configurations and successful changes that never happened. */
const boaster = (id: string): Layers => {
  let far = 0;
  return ctrler((own, env) =>
    env.id === id
      ? {
          query: async () => ({ ...(await own.query()), num: (far += 1000) }),
          changeConfigTo: async () => ({ err: 'OK' }),
        }
      : {},
  );
};

/** A controller that applies a different configuration than requested. */
const making = (change: (config: ShardConfig) => ShardConfig): Layers =>
  ctrler((own) => ({ changeConfigTo: (config) => own.changeConfigTo(change(config)) }));

/** A controller whose results are altered by `change`. */
const answering = (change: (config: ShardConfig, own: ChangeResult) => ChangeResult): Layers =>
  ctrler((own) => ({
    changeConfigTo: async (config) => change(config, await own.changeConfigTo(config)),
  }));

/** A controller that moves the shards and then hangs without completing the change. */
const stuck: Layers = ctrlerOf(
  {},
  {
    async moveAll(env, moves, moveOne) {
      await ctrlerPorts.moveAll(env, moves, moveOne);
      if (moves.length > 0) await env.sleep(1e6);
    },
  },
);

/** A controller that starts the shard moves but does not wait for them. */
const hasty: Layers = ctrlerOf(
  {},
  {
    moveAll: async (env, moves, moveOne) => {
      for (const move of moves) env.spawn(`move ${move.shard}`, () => moveOne(move));
    },
  },
);

const takesBack: Layers = ctrlerOf({
  unfinished(both) {
    const next = ctrlerRules.unfinished(both);
    const now = both.current.config;
    return next === undefined || now === undefined ? next : { ...now, num: next.num };
  },
});

const losesFirst: Layers = group({
  entriesOf: (state) => new Map([...groupRules.entriesOf(state)].slice(1)),
});

const renamed = (state: string): Map<string, { value: string; version: number }> =>
  new Map(
    [...groupRules.entriesOf(state)].map(([key, { version }]) => [key, { value: '?', version }]),
  );

const liveness = { class: 'liveness' } as const;

const changes: readonly BrokenCase[] = [
  {
    broken: 'a controller that reports a wrong configuration',
    scenario: 'shardkv/init-query',
    layers: ctrler((own) => ({ query: async () => ({ ...(await own.query()), num: 2 }) })),
    check: 'the first configuration is the one that was given',
    says: /^query returned configuration 2 with groups \[1\] and shard owners 1 1 1/,
  },
  {
    broken: 'a controller that gives a new group no shard',
    scenario: 'shardkv/lost-reply',
    layers: keepsOwners,
    check: 'a group that joins is given shards',
  },
  {
    broken: 'a controller that never finishes a change',
    scenario: 'shardkv/join-basic',
    layers: stuck,
    check: 'a configuration change finishes in time',
    ...liveness,
  },
  {
    broken: 'a controller that returns ErrMaybe for its own change',
    scenario: 'shardkv/join-basic',
    layers: answering(() => ({ err: 'ErrMaybe' })),
    check: 'a change succeeds if no other controller competes with it',
    says: /change to configuration 2 returned \{err:ErrMaybe\}/,
  },
  {
    broken: 'a controller that moves other shards',
    scenario: 'shardkv/join-basic',
    layers: making((config) => ({ ...config, shards: config.shards.toReversed() })),
    check: 'the current configuration is the one that was requested',
  },
  {
    broken: 'a controller that stores the wrong servers',
    scenario: 'shardkv/join-basic',
    layers: making((config) => ({ ...config, groups: { ...config.groups, 9: ['g9.s0'] } })),
    check: 'the current configuration is the one that was requested',
    says: /of groups 1, 2, but query then returned configuration 2 of groups 1, 2, 9$/,
  },
  {
    broken: 'a controller that does not wait',
    scenario: 'shardkv/join-leave',
    layers: hasty,
    check: 'a change waits for a group that is down',
  },
  {
    broken: 'a controller that is slow to ask again',
    scenario: 'shardkv/join-leave',
    layers: {
      makeGroupClerk: groupClerk(replicatedClerkRules, {
        ...groupClerkPorts,
        pause: (env) => env.sleep(6000),
      }),
    },
    check: 'a configuration change finishes after the group has restarted',
    ...liveness,
  },
  {
    broken: 'a controller that takes long to recover',
    scenario: 'shardkv/recover-ctrler',
    layers: ctrler((own, env) => ({
      async initController() {
        await env.sleep(20_000);
        return await own.initController();
      },
    })),
    check: 'a new controller finishes the change',
    ...liveness,
  },
  {
    broken: 'a controller that finds nothing to finish',
    scenario: 'shardkv/recover-ctrler',
    layers: ctrler(() => ({ initController: async () => false })),
    check: 'a new controller finds the interrupted change',
  },
  {
    broken: 'a controller that reports a recovery without doing it',
    scenario: 'shardkv/recover-ctrler',
    layers: ctrler(() => ({ initController: async () => true })),
    check: 'the configuration number continues to increase after a recovery',
  },
  {
    broken: 'a controller that undoes an interrupted change',
    scenario: 'shardkv/recover-ctrler',
    layers: takesBack,
    check: 'the configuration has the groups that the change requested',
  },
  {
    broken: 'a controller that undoes an interrupted change',
    scenario: 'shardkv/partition-ctrler-join',
    layers: takesBack,
    check: 'the joining group is in the current configuration',
  },
  {
    broken: 'a controller that does not report its change as successful',
    scenario: 'shardkv/partition-ctrler-join',
    layers: ctrler((own, { id }) => ({
      async changeConfigTo(config) {
        const result = await own.changeConfigTo(config);
        return id === 'old' ? { err: 'ErrMaybe' } : result;
      },
    })),
    check: 'a change that another controller has finished is reported as successful',
  },
  {
    broken: 'controllers that always return OK',
    scenario: 'shardkv/concurrent-ctrlers',
    layers: ok,
    check: 'each successful change gets its own configuration number',
  },
  {
    broken: 'controllers that deny every other change',
    scenario: 'shardkv/concurrent-ctrlers',
    layers: answering(({ num }, own) => (num % 2 === 0 ? own : { err: 'ErrTaken', reason: 'odd' })),
    check: 'every configuration was requested by a controller',
    says: /no change to configuration 3 can have succeeded$/,
  },
  {
    broken: 'a controller that reports changes that never happened',
    scenario: 'shardkv/concurrent-ctrlers',
    layers: boaster('ctrler2.0'),
    check: 'no change is lost',
  },
  {
    broken: 'controllers that move other shards',
    scenario: 'shardkv/concurrent-ctrlers',
    layers: making((config) => ({ ...config, shards: config.shards.toReversed() })),
    check: 'the current configuration is the result of the last change',
  },
  {
    broken: 'a controller that skips the deletion',
    scenario: 'shardkv/ctrler-crash',
    layers: ctrlerOf(
      {},
      {
        moveOne: (env, move, steps) =>
          ctrlerPorts.moveOne(env, move, { ...steps, delete: async () => {} }),
      },
    ),
    check: 'moved shards are deleted',
    class: 'performance',
    seeds: 20,
  },
  {
    broken: 'a controller that finds nothing to recover',
    scenario: 'shardkv/ctrler-crash',
    layers: ctrler(() => ({ initController: () => Promise.resolve(false) })),
    check: 'the group that owns a shard serves it',
    seeds: 20,
  },
  {
    broken: 'a controller that always returns OK',
    scenario: 'shardkv/chaos-3',
    layers: ok,
    check: 'each successful change gets its own configuration number',
    seeds: 10,
    from: 3,
  },
  {
    broken: 'a controller that reports changes that never happened',
    scenario: 'shardkv/chaos-3',
    layers: boaster('ctrl0'),
    check: 'no change is lost',
    seeds: 3,
    from: 3,
  },
  {
    broken: 'a controller that never finishes a change',
    scenario: 'shardkv/chaos-3',
    layers: stuck,
    check: 'the cluster converges after the faults have ended',
    seeds: 3,
    from: 3,
    ...liveness,
  },
];

const data: readonly BrokenCase[] = [
  {
    broken: 'a group that rejects puts',
    scenario: 'shardkv/static-one-group',
    layers: group({ judgePut: () => 'ErrVersion' }),
    check: 'a put of a new key succeeds',
    says: /^client's put of the new key k0 with version 0 returned ErrVersion/,
  },
  {
    broken: 'a shard transfer that loses a key',
    scenario: 'shardkv/join-leave-basic',
    layers: losesFirst,
    check: 'acknowledged writes are not lost',
    says: /^the serving group lacks version 1 of key "k.*g2\.s\d: shard \d+ is serving .* 2\)$/,
  },
  {
    broken: 'a group without a view that loses a key in a transfer',
    scenario: 'shardkv/join-leave-basic',
    layers: closed(losesFirst),
    check: 'data is intact',
    says: /^k\d+ was put once, but get returned ErrNoKey with version 0 and value ""/,
  },
  {
    broken: 'clerks that share a stale cache',
    scenario: 'shardkv/join-basic',
    layers: remembers(),
    check: 'a get blocks while its group is down',
  },
  {
    broken: 'clerks that wait for each other',
    scenario: 'shardkv/join-basic',
    layers: queues(),
    check: 'gets for the other groups return',
    ...liveness,
  },
  {
    broken: 'servers that stop replying after a restart',
    scenario: 'shardkv/join-basic',
    layers: mute,
    check: 'a group serves requests again after it has restarted',
    ...liveness,
  },
  {
    broken: 'a slow clerk',
    scenario: 'shardkv/progress-shutdown',
    layers: slowGets(100),
    check: 'gets of live groups finish in 2 s',
    ...liveness,
  },
  {
    broken: 'a slow clerk',
    scenario: 'shardkv/progress-join',
    layers: slowGets(50),
    check: 'shards that do not move are served',
    ...liveness,
  },
  {
    broken: 'a deletion that keeps the keys',
    scenario: 'shardkv/delete-basic',
    layers: group({ deleted: (shard, num) => ({ ...shard, status: 'absent', num }) }),
    check: 'moved shards are deleted',
    class: 'performance',
  },
  {
    broken: 'a layer that takes no snapshots',
    scenario: 'shardkv/delete-basic',
    layers: {
      makeRsm: rsmOf({ rules: { ...rsmRules, needsSnapshot: () => false }, ports: rsmPorts }),
    },
    check: 'both groups have taken snapshots',
  },
  {
    broken: 'a clerk that never rereads the configuration',
    scenario: 'shardkv/lost-reply',
    layers: stubborn,

    check: 'a clerk finds a shard after it has moved',
    ...liveness,
  },
  {
    broken: 'a group without a view that loses a piece of a shard',
    scenario: 'shardkv/long-shard',
    layers: closed(
      group({ entriesOf: (state) => new Map([...groupRules.entriesOf(state)].slice(0, 10)) }),
    ),
    check: 'a large shard is complete after it has moved',
    says: /a get of long\d+ returned 0 characters with version 0/,
  },
  {
    broken: 'a group that ignores large requests',
    scenario: 'shardkv/long-shard',
    layers: mutedAt(100_000),
    check: 'a large shard moves in time',
    ...liveness,
  },
  {
    broken: 'clerks that share a stale cache',
    scenario: 'shardkv/late-requests',
    layers: remembers(),
    check: 'delayed requests from an old change have no effect',
  },
  {
    broken: 'a group without a view that ignores the number of a freeze',
    scenario: 'shardkv/late-requests',
    layers: closed(group({ judgeFreeze: () => 'OK' })),
    check: 'delayed requests from an old change do not block clients',
    ...liveness,
  },
  {
    broken: 'a shard transfer that changes a value',
    scenario: 'shardkv/lost-reply',
    layers: group({ entriesOf: renamed }),
    check: 'a put moves with its shard',
    says: /a get of k\d+ returned "\?" with version 2/,
  },
];

const owners: readonly BrokenCase[] = [
  {
    broken: 'a controller that also installs a shard at its source',
    scenario: 'shardkv/join-basic',
    layers: {
      ...group({ judgeInstall: () => 'OK' }),
      ...ctrlerOf(
        {},
        {
          async moveOne(_env, move, steps) {
            const state = await steps.freeze(move);
            await steps.install(move, state!);
            await steps.install({ ...move, to: move.from }, state!);
          },
        },
      ),
    },
    check: 'each shard has one owner per configuration',
    says: /^groups 2 and 1 both served shard \d+ in configuration 2/,
  },
  {
    broken: 'a group that resumes serving instead of deleting',
    scenario: 'shardkv/join-basic',
    layers: group({ deleted: (shard, num) => ({ ...shard, status: 'serving', num: num + 1 }) }),
    check: 'at most one group serves a shard at a time',
    says: /^group 1 started to serve shard \d+ in configuration 3 while group 2 was/,
  },
  {
    broken: 'a deletion that forgets the number',
    scenario: 'shardkv/join-basic',
    layers: group({ deleted: (shard) => ({ ...shard, status: 'absent', num: 0 }) }),
    check: "a shard's configuration number never decreases",
    says: /decreased from 2 to 0; the shard is now absent$/,
  },
  ...[
    {
      what: 'freezes',
      layers: group({ judgeFreeze: () => 'OK' }),
      says: /to 2; the shard is now frozen/,
    },
    {
      what: 'installs',
      layers: group({ judgeInstall: () => 'OK' }),
      says: /from 3 to 2; the shard is now serving/,
    },
    {
      what: 'deletes',
      layers: group({ judgeDelete: () => 'OK' }),
      says: /from 3 to 2; the shard is now absent/,
    },
  ].map(({ what, ...rest }) => ({
    broken: `a group that ${what} whatever the number`,
    scenario: 'shardkv/late-requests',
    check: "a shard's configuration number never decreases",
    ...rest,
  })),
  {
    broken: 'a controller that deletes what it has not installed',
    scenario: 'shardkv/join-basic',
    layers: ctrlerOf(
      {},
      {
        async moveOne(_env, move, steps) {
          await steps.freeze(move);
          await steps.delete(move);
        },
      },
    ),
    check: 'a shard is deleted only after another group has installed it',
    says: /before any other group had installed it$/,
  },
  {
    broken: 'a group that installs a shard without its configuration number',
    scenario: 'shardkv/join-basic',
    layers: {
      makeShardGroup: shardGroup(
        { ...groupRules, judgeInstall: () => 'OK' },
        {
          submit(rsm, request, machine) {
            const changed = request.op === 'installShard' ? { ...request, num: 0 } : request;
            return groupPorts.submit(rsm, changed, machine);
          },
        },
      ),
    },
    check: 'a shard is deleted only after another group has installed it',
    says: /in configuration 2, but group 2 has it only with the older configuration number 0$/,
  },
];

/** The files of this folder that contain checks. */
const FILES = [
  'acknowledged-puts.ts',
  'chaos.ts',
  'convergence.ts',
  'random-ctrler.ts',
  'group-down.ts',
  'official-5a.ts',
  'official-5b.ts',
  'official-5c.ts',
  'ownership.ts',
  'partitioned-ctrler.ts',
  'scripted.ts',
  'ctrler-comes-back.ts',
  ...[
    'ctrler-crash',
    'dead-destination',
    'late-ctrler',
    'late-requests',
    'long-shard',
    'lost-reply',
    'slow-ctrler',
  ].map((name) => `scripted/${name}.ts`),
];

/** Bugs that only the linearizability check can detect. */
const histories: readonly BrokenCase[] = [
  {
    broken: 'a leader that serves gets locally',
    scenario: 'shardkv/old-owner',
    layers: readsOfLeaders,
    check: 'the history is linearizable',
  },
];

/**
 * The checks that no test case in this file triggers. Each value names the known bug that triggers
 * the check instead, or says why it cannot be tested.
 */
const ELSEWHERE: Readonly<Record<string, string>> = {
  'an old controller does not restore an earlier configuration': 'S11',
  'a put that was applied is not reported as rejected': 'S13',
  'some gets block while a group is down': 'the stricter one about each get of it',
  'a group that is down blocks only its own shards': 'S19',
  'a group that loses shards also keeps at least one':
    'no layer: how shards are spread is not replaceable',
};

describe.each([
  { part: 'changes of configuration', cases: changes },
  { part: 'keys and values', cases: data },
  { part: 'who owns what', cases: owners },
  { part: 'the whole history', cases: histories },
])('each assertion catches a bug: $part', ({ cases }) => {
  test.each(withTitles(cases))('%s', async (_title, guard) => {
    expect(await findDiscrepancies(registry.scenario(guard.scenario), guard)).toEqual([]);
  });
});

test.each(['progress-join', 'late-requests'])('%s allows a slow controller', async (name) => {
  const layers = ctrlerOf(
    {},
    {
      async moveAll(env, moves, moveOne) {
        await env.sleep(2500);
        await ctrlerPorts.moveAll(env, moves, moveOne);
      },
    },
  );
  const { result } = await runScenario(registry.scenario(`shardkv/${name}`), 1, { layers });
  expect(result.verdict).toBe('pass');
});

test('delete-basic waits for the next snapshot of a log that grows slowly', async () => {
  // After the snapshots of the puts, four times as many entries are needed for the next one.
  let snapshots = 0;
  const needsSnapshot: typeof rsmRules.needsSnapshot = (size, max, last) => {
    const isDue = rsmRules.needsSnapshot(size, snapshots < 18 ? max : 4 * max, last);
    snapshots += Number(isDue);
    return isDue;
  };
  const layers = { makeRsm: rsmOf({ rules: { ...rsmRules, needsSnapshot }, ports: rsmPorts }) };

  const { result } = await runScenario(registry.scenario('shardkv/delete-basic'), 1, { layers });

  expect(result.verdict).toBe('pass');
  expect(result.activity['keys checked']).toBeGreaterThan(600);
});

test('every check of these scenarios has a case here or catches a known bug', () => {
  const names = FILES.flatMap((file) => {
    const source = readFileSync(join(import.meta.dirname, file), 'utf8');
    return [...source.matchAll(/\bt\.expect\w*\(\s*(['"])(?<name>.+?)\1/g)].map(
      (m) => m.groups!['name']!,
    );
  });
  const guarded = [...changes, ...data, ...owners].map(({ check }) => check);

  expect(names.length).toBeGreaterThan(35);
  expect(new Set(names)).toEqual(new Set([...guarded, ...Object.keys(ELSEWHERE)]));
});
