import { expect, test } from 'vitest';
import { replicatedClerkRules } from '../../../kvsrv/index.ts';
import {
  ctrlerPorts,
  ctrlerRules,
  type Gid,
  type GroupClerk,
  type GroupClerks,
  groupClerk,
  groupClerkPorts,
  groupPorts,
  groupRules,
  left,
  makeShardClerk,
  makeShardCtrler,
  type ShardConfig,
  shardGroup,
  type ShardLayers,
} from '../../../shardkv/index.ts';
import { closedGroup } from '../../../shardkv/testing/closed-group.ts';
import { packs } from '../../catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { withCtrlerPort, withCtrlerRule, withGroup } from '../bugs/parts.ts';
import { type BrokenCase, findDiscrepancies, withTitles } from '../../testing/broken-code.ts';
import { expectPass, results } from '../../testing/passing.ts';
import { experiments } from './experiments.ts';

const registry = new Registry(packs);

test.each(experiments.filter(({ atLeast }) => atLeast !== undefined))(
  'the reference passes $name with enough activity',
  async ({ name, atLeast }) => {
    const summary = expectPass(name, await results(name, { seeds: 1 }), atLeast);

    expect(summary.verdict).toBe('pass');
  },
);

/**
 * Returns a buggy source of group clerks, which keeps using the first clerk that it created for a
 * gid even after the group's servers have changed.
 */
function keptByGid(groups: GroupClerks): GroupClerks {
  const kept = new Map<Gid, GroupClerk>();
  return (gid, servers) => {
    const way = kept.get(gid) ?? groups(gid, servers);
    kept.set(gid, way);
    return way;
  };
}

const WRONG: readonly BrokenCase<Partial<ShardLayers>>[] = [
  {
    broken: 'a controller that forgets the last move of a change',
    scenario: 'shardkv/join-leave-move',
    check: 'the group that owns a shard serves it',
    layers: withCtrlerPort({
      async moveAll(_env, moves, moveOne) {
        await Promise.all(moves.slice(0, Math.max(1, moves.length - 1)).map(moveOne));
      },
    }),
  },
  {
    broken: 'a group that installs a shard without its keys',
    scenario: 'shardkv/join-leave-move',
    check: 'acknowledged writes are not lost',
    layers: withGroup({ entriesOf: () => new Map() }),
  },
  {
    broken: 'a clerk that does not install an empty shard',
    scenario: 'shardkv/join-leave-move',
    check: 'a shard is deleted only after another group has installed it',
    layers: {
      makeGroupClerk(...args) {
        const own = groupClerk(replicatedClerkRules, groupClerkPorts)(...args);
        const skipped = { reply: { err: 'OK' }, sent: 1, failed: 0 } as never;
        const installShard: typeof own.installShard = (shard, givesUp) =>
          shard.state === '[]' ? Promise.resolve(skipped) : own.installShard(shard, givesUp);
        return { ...own, installShard };
      },
    },
  },
  {
    broken: 'a snapshot that omits shard ownership',
    scenario: 'shardkv/missed-changes',
    check: 'all replicas compute the same result for each request',
    layers: withGroup({
      shardsOf: (snapshot, born) =>
        groupRules.shardsOf(snapshot, born).map(({ entries }, i) => ({ ...born[i]!, entries })),
    }),
  },
  {
    broken: 'a clerk that pauses for seconds when a group has no leader',
    scenario: 'shardkv/missed-changes',
    class: 'liveness',
    check: 'a group that has missed configuration changes serves requests again',
    layers: {
      makeGroupClerk: groupClerk(replicatedClerkRules, {
        ...groupClerkPorts,
        pause: (env) => env.sleep(5000),
      }),
    },
  },
  {
    broken: 'a controller that drops a group',
    scenario: 'shardkv/eight-ctrlers',
    check: 'no change is lost',
    layers: {
      makeShardCtrler(env, store, groups) {
        const own = makeShardCtrler(env, store, groups);
        const without = (config: ShardConfig): ShardConfig =>
          config.num > 9 && 2 in config.groups ? { ...left(config, [2]), num: config.num } : config;
        return {
          initConfig: (config) => own.initConfig(config),
          query: () => own.query(),
          initController: () => own.initController(),
          changeConfigTo: (config) => own.changeConfigTo(without(config)),
        };
      },
    },
  },
  {
    broken: 'a controller that overwrites the stored next configuration with its own',
    scenario: 'shardkv/eight-ctrlers',
    check: 'each shard has one owner per configuration',
    layers: withCtrlerRule({
      claim(config, both, isMaybe) {
        const claim = ctrlerRules.claim(config, both, isMaybe);
        return both.next.config?.num === config.num && claim !== 'posted' ? 'free' : claim;
      },
    }),
  },
  {
    broken: 'a controller that never gets beyond configuration 5',
    scenario: 'shardkv/eight-ctrlers',
    class: 'liveness',
    check: 'every controller completes its changes',
    layers: withCtrlerRule({
      claim: (config, both, isMaybe) =>
        config.num > 5
          ? { err: 'ErrTaken', reason: 'enough is enough' }
          : ctrlerRules.claim(config, both, isMaybe),
    }),
  },
  {
    broken: 'a group without a view that serves frozen shards',
    scenario: 'shardkv/half-moved',
    check: 'the history is linearizable',
    layers: {
      makeShardGroup: closedGroup(
        shardGroup({ ...groupRules, mayServe: ({ status }) => status !== 'absent' }, groupPorts),
      ),
    },
  },
  {
    broken: 'a controller that abandons a slow move',
    scenario: 'shardkv/half-moved',
    check: 'a change waits for a group that is down',
    layers: withCtrlerPort({
      async moveAll(env, moves, moveOne) {
        await Promise.race([Promise.all(moves.map(moveOne)), env.sleep(500)]);
      },
    }),
  },
  {
    broken: 'a group that serves no shard while any shard is frozen',
    scenario: 'shardkv/half-moved',
    class: 'liveness',
    check: 'shards that do not move are served',
    layers: withGroup(
      {},
      {
        submit: (rsm, request, machine) =>
          (request.op === 'get' || request.op === 'put') &&
          machine.shards.some(({ status }) => status === 'frozen')
            ? { err: 'ErrWrongGroup' }
            : groupPorts.submit(rsm, request, machine),
      },
    ),
  },
  {
    broken: 'a clerk that looks for a shard where it was before the change',
    scenario: 'shardkv/half-moved',
    class: 'liveness',
    check: 'a shard that has moved is served while others are still moving',
    layers: {
      makeShardClerk: (env, directory, groups, options) =>
        makeShardClerk(env, { query: () => directory.query() }, groups, options),
    },
  },
  {
    broken: 'a controller that pauses after a move that took long',
    scenario: 'shardkv/half-moved',
    class: 'liveness',
    check: 'a configuration change finishes after the group has restarted',
    layers: withCtrlerPort({
      async moveOne(env, move, steps) {
        const from = env.now();
        await ctrlerPorts.moveOne(env, move, steps);
        if (env.now() - from > 2000) await env.sleep(10_000);
      },
    }),
  },
  {
    broken: 'a clerk that caches group clerks by gid alone',
    scenario: 'shardkv/gid-again',
    class: 'liveness',
    check: 'a clerk finds a group that has rejoined with other servers',
    layers: {
      makeShardClerk: (env, directory, groups, options) =>
        makeShardClerk(env, directory, keptByGid(groups), options),
    },
  },
  {
    broken: 'a controller that caches group clerks by gid alone',
    scenario: 'shardkv/gid-again',
    class: 'liveness',
    check: 'a configuration change finishes in time',
    layers: {
      makeShardCtrler: (env, store, groups) => makeShardCtrler(env, store, keptByGid(groups)),
    },
  },
  {
    broken: 'a controller that deletes nothing',
    scenario: 'shardkv/deletion-bound',
    class: 'performance',
    check: 'moved shards are deleted',
    layers: withCtrlerPort({
      async moveOne(_env, move, steps) {
        const state = await steps.freeze(move);
        if (state !== undefined) await steps.install(move, state);
      },
    }),
  },
  {
    broken: 'a group that keeps one key of a deleted shard',
    scenario: 'shardkv/deletion-bound',
    class: 'performance',
    check: 'a group that owns no shards stores no shard data',
    layers: withGroup({
      deleted: (shard, num) => ({
        ...groupRules.deleted(shard, num),
        entries: new Map([...shard.entries].filter(([key]) => key === 'k7')),
      }),
    }),
  },
];

test.each(withTitles(WRONG))('%s', async (_title, each) => {
  const scenario = registry.scenario(each.scenario);

  expect(await findDiscrepancies(scenario, { ...each, seeds: 5 })).toEqual([]);
});
