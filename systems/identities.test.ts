/** Tests that the systems recognize an owner, a block, a task or a file by its identity. */
import { expect, test } from 'vitest';
import { bitcoinRules } from './bitcoin/ledger.ts';
import { BitcoinNetwork, genesisOf } from './bitcoin/network.ts';
import { Node } from './bitcoin/node.ts';
import { Chunkserver } from './gfs/chunkserver.ts';
import { GfsClient } from './gfs/client.ts';
import { Master } from './gfs/master.ts';
import { settingsOf } from './gfs/reference.ts';
import { serveConfiguration } from './grove/configuration.ts';
import { reconfigure } from './grove/reconfigure.ts';
import { groveLayers } from './grove/reference.ts';
import type { Rdd } from './spark/contract.ts';
import { Driver } from './spark/driver.ts';
import type { Task } from './spark/messages.ts';
import { runFor } from './testing/run-for.ts';
import { ZooKeeper } from './zookeeper/client.ts';
import { ensureNode, lock } from './zookeeper/recipes.ts';
import { zooKeeperLayers } from './zookeeper/reference.ts';
import { Replica } from './zookeeper/replica.ts';
import { Tree } from './zookeeper/tree.ts';

const SERVERS = ['s0', 's1', 's2'];

test('a ZooKeeper lock has one holder, whatever the names and sessions', async () => {
  const { makeZooKeeperServer, rules } = zooKeeperLayers;
  const holders: string[] = [];
  const errors: unknown[] = [];

  await runFor(3500, (t) => {
    const shared = { servers: SERVERS, sessionMs: 1200, report() {} };
    t.addNodes(
      SERVERS,
      (env) =>
        void new Replica(env, {
          ...shared,
          tree: new Tree(rules),
          createServer: (config) => makeZooKeeperServer(env, config, rules),
        }),
    );
    t.addNodes(['c0', 'c1'], async (env) => {
      const zk = new ZooKeeper(env, SERVERS, 1200);
      await ensureNode(zk, '/lock');
      errors.push((await zk.request({ op: 'exists', path: 'constructor' })).error);
      for (const name of ['web-2', 'web', 'web/0'])
        void lock(zk, '/lock', name).then(() => holders.push(name));
    });
  });

  expect(holders).toEqual(['web-2']);
  expect(errors).toEqual(['bad path', 'bad path']);
});

test('Bitcoin accepts a block that it has seen before without its proof of work', async () => {
  const network = new BitcoinNetwork(genesisOf([]), 200);
  const heights: number[] = [];

  await runFor(1, (t) =>
    t.addNode('m0', (env) => {
      const node = new Node(env, network.configFor([]), bitcoinRules);
      const block = node.candidate();
      for (const hasProof of [false, true]) {
        if (hasProof) network.mined.set(network.idOfBlock(block), block);
        node.onMined(block);
        heights.push(node.bestChain().length);
      }
    }),
  );

  expect(heights).toEqual([0, 1]);
});

test('concurrent Spark actions launch each task of a shared stage once', async () => {
  const rddOf = (id: string, isWide: boolean, ...parents: Rdd[]): Rdd => ({
    id,
    partitions: 2,
    parents,
    isWide,
    isPersisted: false,
    closure: { name: id, captured: [] },
  });
  const shuffled = rddOf('shuffled', true, rddOf('input', false));
  const config = { driver: 'driver', workers: SERVERS, cores: 2, capacity: 6 };
  const launched: number[] = [];

  await runFor(50, (t) => {
    t.addNode('driver', (env) => {
      const driver = new Driver(env, { ...config, timeoutMs: 400, stragglerMs: 600 });
      for (const id of ['a', 'b']) driver.collect(rddOf(id, false, shuffled), () => {});
    });
    t.addNodes(SERVERS, (env) => {
      env.receive({ task: ({ partition }: Task) => void launched.push(partition) });
      env.send('driver', 'heartbeat', { incarnation: 1, running: [] });
    });
  });

  expect(launched).toEqual([0, 1]);
});

test('a busy GFS client notices that its path names another file', async () => {
  const settings = settingsOf({ leaseMs: 400, locationCacheMs: 0, racks: 1 });
  let blocks: readonly string[] | undefined;

  await runFor(4000, (t) => {
    t.addNode('master', (env) => void new Master(env, settings));
    t.addNodes(SERVERS, (env) => void new Chunkserver(env, { ...settings, report() {} }));
    t.addNode('writer', async (env) => {
      const client = new GfsClient(env, settings);
      await client.create('/log');
      for (const record of 'abcde') {
        await client.append('/log', [record]);
        await env.sleep(500);
      }
      ({ blocks } = await client.readAll('/log'));
    });
    t.addNode('rotator', async (env) => {
      const client = new GfsClient(env, settings);
      await env.sleep(300);
      await client.rename('/log', '/old');
      await client.create('/log');
    });
  });

  expect(blocks).toContain('e');
});

test('two reconfigurations that a Grove node starts at once do not share an epoch', async () => {
  const { makeGroveReplica, rules } = groveLayers;
  const group = { masters: ['config'], replicas: 3, leaseMs: 100, repeatMs: 30 } as const;
  const primaries: string[] = [];

  await runFor(100, (t) => {
    t.addNode('config', (env) =>
      serveConfiguration(env, { ...group, servers: SERVERS, onReserve() {} }, rules),
    );
    t.addNodes(SERVERS, (env) => {
      const report = ({ type }: { type: string }): void => {
        if (type === 'primary') primaries.push(env.id);
      };
      makeGroveReplica(env, { ...group, configService: 'config', report }, rules);
    });
    t.addNode('admin', (env) => {
      for (const servers of [SERVERS, SERVERS.toReversed()]) void reconfigure(env, group, servers);
    });
  });

  expect(primaries).toHaveLength(1);
});
