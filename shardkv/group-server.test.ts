import { expect, test } from 'vitest';
import type { MakeRsm, Rsm, StateMachine } from '../raft/index.ts';
import type { Env } from '../sim/index.ts';
import type { MakeShardGroup, ShardGroup, ShardGroupHost } from './contract.ts';
import { groupRules } from './group-rules.ts';
import { makeShardGroup, shardGroup } from './group-server.ts';

/** Starts a server, and returns the machine that it replicates and the states that it publishes. */
function start(make: MakeShardGroup = makeShardGroup): {
  machine: StateMachine;
  shown: object[];
  server: ShardGroup;
} {
  const shown: object[] = [];
  let machine!: StateMachine;
  const makeRsm: MakeRsm = (_env, _host, given) => {
    machine = given;
    return { handlers: {} } as Rsm;
  };
  const env = { show: (state: object) => shown.push(state) } as unknown as Env;
  const server = make(env, {
    makeRsm,
    gid: 1,
    shards: 3,
    owned: [0, 1, 2],
  } as unknown as ShardGroupHost);
  return { machine, shown, server };
}

test('a snapshot replaces the keys and the shards of a server, which publishes the change', () => {
  const [leader, follower] = [start(), start()];
  leader.machine.doOp({ op: 'put', key: 'new', value: 'v', version: 0 });
  for (const shard of [0, 2]) leader.machine.doOp({ op: 'freezeShard', shard, num: 2 });
  follower.machine.doOp({ op: 'put', key: 'old', value: 'v', version: 0 });

  follower.machine.restore(leader.machine.snapshot());

  expect(follower.machine.snapshot()).toBe(leader.machine.snapshot());
  expect(follower.shown).toEqual([
    { gid: 1, serves: '0 1 2', frozen: '', config: 1 },
    { gid: 1, serves: '1', frozen: '0 2', config: 2 },
  ]);
});

test.for([
  ['freezeShard', { shard: 3, num: 2 }, 'a shard from 0 to 2, got 3'],
  ['deleteShard', { shard: -1, num: 2 }, 'a shard from 0 to 2, got -1'],
  ['installShard', { shard: 'length', op: 'get', key: '' }, 'a shard from 0 to 2, got "length"'],
  ['get', {}, 'a string as the key, got undefined'],
  ['put', { key: 5, value: '', version: 0 }, 'a string as the key, got 5'],
] as const)('%s with %j is refused before it reaches the log', ([method, args, expected]) => {
  // The state machine of this server has no log, so a submission would throw.
  const reply = start().server.handlers[method](args as never);

  expect(reply).toEqual({ err: 'ErrInvalid', reason: `${method}: expected ${expected}` });
});

test('a shard may be a string, as in a loop with for...in', () => {
  const { handlers } = start(shardGroup(groupRules, { submit: () => 'submitted' })).server;

  expect(handlers.freezeShard({ shard: '2' as never, num: 2 })).toBe('submitted');
});
