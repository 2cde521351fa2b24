/** Tests the order of the controller's requests, against a store and groups that are scripted. */
import { expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import type { KvClerk } from '../kvsrv/index.ts';
import { World, type Env } from '../sim/index.ts';
import { configText, type ShardConfig } from './config.ts';
import type { GroupClerk, InstallArgs, ShardCtrler } from './contract.ts';
import { makeShardCtrler } from './ctrler.ts';

/** Returns a configuration whose only shard belongs to the group with the same number. */
const config = (num: number): ShardConfig => ({ num, shards: [num], groups: { [num]: ['s'] } });

const MOVE = ['g1 freezeShard', 'g2 installShard', 'g1 deleteShard'];

class Bench {
  /** The number of the configuration under each key. It also serves as the key's version. */
  readonly stored: Record<string, number> = { 'config/current': 1, 'config/next': 1 };
  /** Replaces the successful replies of the groups, by method. */
  readonly replies: Record<string, (args: unknown) => object> = {};
  /** The puts and the groups' requests in the order of their replies, and then the result. */
  readonly steps: unknown[] = [];
  readonly reads: string[] = [];

  async run(
    work = (ctrler: ShardCtrler): Promise<unknown> => ctrler.changeConfigTo(config(2)),
  ): Promise<unknown[]> {
    const world = new World(1, { host: nodeHost() });
    world.addNode('ctrler', async (env) => {
      const ctrler = makeShardCtrler(env, this.store(env), (gid) => this.group(env, gid));
      this.steps.push(await work(ctrler).catch(String));
    });
    await world.run({ untilMs: 1000 });
    if (world.failure !== undefined) throw new Error(world.failure.message);
    return this.steps;
  }

  private store(env: Env): KvClerk {
    return {
      get: async (key) => {
        await env.sleep(1);
        this.reads.push(key);
        const version = this.stored[key]!;
        if (version === 0) return { err: 'ErrNoKey', value: '', version };
        return { err: 'OK', value: configText(config(version)), version };
      },
      put: async (key, _value, version) => {
        await env.sleep(1);
        this.steps.push(key);
        if (version !== this.stored[key]) return 'ErrVersion';
        this.stored[key]++;
        return 'OK';
      },
    };
  }

  /** An earlier step takes longer, so that one that is not awaited ends out of order. */
  private group(env: Env, gid: number): GroupClerk {
    const methods = ['freezeShard', 'installShard', 'deleteShard'].map((method, i) => [
      method,
      async (args: unknown) => {
        await env.sleep(30 - 10 * i);
        this.steps.push(`g${gid} ${method}`);
        return {
          reply: this.replies[method]?.(args) ?? { err: 'OK', state: '[]' },
          sent: 1,
          failed: 0,
        };
      },
    ]);
    return Object.fromEntries(methods) as GroupClerk;
  }
}

test.each([
  ['is new', 1, 1, ['config/next', ...MOVE, 'config/current']],
  ['is already posted', 2, 1, [...MOVE, 'config/current']],
  ['is already current', 2, 2, []],
])('a change that %s takes its remaining steps in order', async (_, next, current, steps) => {
  const bench = new Bench();
  Object.assign(bench.stored, { 'config/next': next, 'config/current': current });

  expect(await bench.run()).toEqual([...steps, { err: 'OK' }]);
});

test('a late controller does not replace a newer configuration', async () => {
  const bench = new Bench();
  bench.replies['deleteShard'] = () => {
    bench.stored['config/current'] = 3;
    return { err: 'OK' };
  };

  expect(await bench.run()).toEqual(['config/next', ...MOVE, { err: 'OK' }]);
});

test('a controller stops once a group has seen a later configuration', async () => {
  const bench = new Bench();
  bench.replies['installShard'] = () => ({ err: 'ErrOldConfig', num: 3 });

  expect(await bench.run()).toEqual(['config/next', ...MOVE.slice(0, 2), { err: 'OK' }]);
});

test.each([
  ['freezeShard', 1],
  ['installShard', 2],
  ['deleteShard', 1],
])('a change fails if %s is refused', async (method, gid) => {
  const bench = new Bench();
  bench.replies[method] = () => ({ err: 'ErrWrongGroup' });

  expect((await bench.run()).slice(-2)).toEqual([
    `g${gid} ${method}`,
    expect.stringContaining(`group ${gid} replied ErrWrongGroup to ${method}`),
  ]);
});

test('an invalid first configuration is not stored', async () => {
  const steps = await new Bench().run((ctrler) => ctrler.initConfig({ ...config(1), shards: [7] }));

  expect(steps).toEqual([expect.stringContaining('group 7')]);
});

test('a query pauses between its reads until there is a configuration', async () => {
  const bench = new Bench();
  bench.stored['config/current'] = 0;

  expect(await bench.run((ctrler) => ctrler.query())).toEqual([]);
  expect(bench.reads).toHaveLength(20);
});

test('the next configuration is read before the current one', async () => {
  const bench = new Bench();
  await bench.run((ctrler) => ctrler.initController());

  expect(bench.reads).toEqual(['config/next', 'config/current']);
});

test('a large shard is installed in numbered pieces that add up to its state', async () => {
  const bench = new Bench();
  const state = '0123456'.repeat(40_000);
  const pieces: InstallArgs[] = [];
  bench.replies['freezeShard'] = () => ({ err: 'OK', state });
  bench.replies['installShard'] = (args) => {
    pieces.push(args as InstallArgs);
    return { err: 'OK' };
  };

  await bench.run();

  expect(pieces.map(({ part }) => part)).toEqual([0, 1, 2].map((index) => ({ index, of: 3 })));
  expect(pieces.map((piece) => piece.state).join('')).toBe(state);
});
