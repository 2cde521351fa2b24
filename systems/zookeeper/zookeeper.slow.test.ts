import { expect, test } from 'vitest';
import { runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import type { MakeZooKeeperServer } from './contract.ts';
import { Server, serverRules } from './server.ts';
import { zookeeper } from './system.ts';
import { testFake } from '../testing/fakes.ts';
import { lazy } from './testing/lazy.ts';
import { type Entry, type Outcome, Tree, treeRules } from './tree.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import type { Cluster } from '../../framework/authoring/index.ts';
import type { ZooKeeperObserver } from './invariants.ts';

testSystem(zookeeper, { firstSeeds: { ZK4: 19 } });
testFake(zookeeper, 'zookeeper/watches', lazy);

test.each([
  [[], 'the ephemeral znode of a client that only sent pings is gone'],
  [undefined, 'checkConnections() must return an array, not undefined'],
])('a server whose checkConnections() returns %j fails', async (sessions, reason) => {
  const scenario = zookeeper.scenarios.find(({ name }) => name === 'zookeeper/local-reads')!;
  class MuteServer extends Server {
    override checkConnections(): number[] {
      super.checkConnections();
      return sessions!;
    }
  }
  const makeZooKeeperServer: MakeZooKeeperServer = (env, config) =>
    new MuteServer(env, config, serverRules);
  const layers = { ...scenario.layers, makeZooKeeperServer };

  const { result } = await runScenario({ ...scenario, layers }, 1);
  expect(result.reason).toContain(reason);
});

test.each(['plain-reads', 'paused-holder'])('%s violates linearizability', async (name) => {
  const scenario = zookeeper.scenarios.find((one) => one.name === `zookeeper/${name}`)!;

  expect((await runScenario(scenario, 1)).result.checkTitle).toBe('the history is linearizable');
});

class IgnoresSnapshots extends Server {
  override onRestored(): void {}
}

class IgnoresExpiry extends Server {
  override onApplied(entry: Entry, outcome: Outcome, zxid: number): void {
    if (entry.op !== 'expire') super.onApplied(entry, outcome, zxid);
  }
}

test.each([
  ['a snapshot', IgnoresSnapshots, [1, 2, 3]],
  ['the expiry of a session', IgnoresExpiry, [4, 5, 6]],
])('a server that ignores %s leaves a watch waiting', async (_, Flawed, seeds) => {
  const makeZooKeeperServer: MakeZooKeeperServer = (env, config) =>
    new Flawed(env, config, serverRules);
  const checks = [];
  for (const seed of seeds) {
    const scenario = zookeeper.scenarios.find(({ name }) => name === 'zookeeper/absent-server')!;
    checks.push(
      (await runScenario(scenario, seed, { layers: { makeZooKeeperServer } })).result.check,
    );
  }

  expect(checks).toContain('a watch triggers after its server has caught up');
});

test('the root cannot be deleted, even if it has no children', () => {
  const tree = new Tree(treeRules);
  const origin = { connection: 1, link: 'c0' };
  const { session = 0 } = tree.doOp({ ...origin, op: 'connect', session: 0 });
  const write = { op: 'delete', path: '/', version: -1, id: 1 } as const;

  const { error } = tree.doOp({ ...origin, op: 'write', session, number: 0, write });

  expect(error).toBe('not empty');
  expect(tree.node('/')).toBeDefined();
});

test.each([
  [true, true],
  [false, false],
])('with dropsIsolated = %s, all sessions survive a cut: %s', async (dropsIsolated, survive) => {
  const scenario = zookeeper.scenarios.find(({ name }) => name === 'zookeeper/expired-session')!;
  const faults = [{ id: 'cut', kind: 'cut', between: ['s0', ['s1', 's2']], atMs: 1500 } as const];
  const plan = makePlan(scenario, '1', { params: { dropsIsolated }, faults, profile: 'steady' });
  const intents = [{ op: 'exists', key: '/a', thinkMs: 5000 }];
  const clients = ['c0', 'c1', 'c2', 'c3', 'c4', 'c5'].map((id) => ({ id, settings: {}, intents }));
  let expiries = 0;
  const run: typeof scenario.run = async (t, cluster) => {
    await t.sleep(5000);
    expiries = (cluster as Cluster<ZooKeeperObserver>).observer.expiries.size;
  };

  await runScenario({ ...scenario, run }, { ...plan, clients });

  expect(expiries === 0).toBe(survive);
});

test.for([1, 2, 3])('an expiry that triggers no watch on children fails seed %i', async (seed) => {
  class SilentExpiry extends Server {
    override onApplied(entry: Entry, outcome: Outcome, zxid: number): void {
      const silent = { ...outcome, childrenChanged: [] };
      super.onApplied(entry, entry.op === 'expire' ? silent : outcome, zxid);
    }
  }
  const scenario = zookeeper.scenarios.find(({ name }) => name === 'zookeeper/expired-session')!;
  const makeZooKeeperServer: MakeZooKeeperServer = (env, config) =>
    new SilentExpiry(env, config, serverRules);

  const { result } = await runScenario(scenario, seed, { layers: { makeZooKeeperServer } });

  expect(result.reason).toContain('set a watch on children of /group');
});
