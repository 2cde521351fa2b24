import { expect, test, vi } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testCaughtOften, testSystem } from '../testing/system-tests.ts';
import type { Block } from './contract.ts';
import { doubleSpend } from './figure.ts';
import { bitcoinRules } from './ledger.ts';
import { BitcoinNetwork, genesisOf } from './network.ts';
import { Node } from './node.ts';
import { bitcoin } from './system.ts';
import * as lazy from './testing/lazy.ts';

testSystem(bitcoin, { figures: { attack: { x: 2, runs: 150 } } });
testCaughtOften(bitcoin, 'BC15');
testFake(bitcoin, 'bitcoin/invalid-blocks', lazy);

const scenarioOf = (name: string) =>
  bitcoin.scenarios.find((one) => one.name === `bitcoin/${name}`)!;

test('an attack on a real node succeeds in some runs, and fails in others', async () => {
  const outcomes = new Set<number | undefined>();
  for (let seed = 1; seed <= 10; seed++) {
    const { result } = await runScenario(scenarioOf('attack'), seed, { params: { q: 30, z: 2 } });
    outcomes.add(result.activity['% undone']);
  }

  expect(outcomes).toEqual(new Set([0, 100]));
});

/** Creates a node without peers. Its disk completes a flush only when the test calls `flush`. */
function isolatedNode() {
  const network = new BitcoinNetwork(genesisOf([['alice', 1]]), 200);
  const flushes: (() => void)[] = [];
  const log = vi.fn<(message: string) => void>();
  const ignore = vi.fn<() => void>();
  const disk = {
    read: ignore,
    append: ignore,
    flush: (_: string, done: () => void) => flushes.push(done),
  };
  const unused = { receive: ignore, send: ignore, setTimer: ignore, show: ignore, point: ignore };
  const env = { id: 'm0', monotonic: () => 0, disk, log, ...unused } as unknown as Env;
  const node = new Node(env, network.configFor([]), bitcoinRules);
  const mine = (block: Block): void => {
    network.mined.set(network.idOfBlock(block), block);
    node.onMined(block);
  };
  const flush = (): void => {
    for (const done of flushes.splice(0)) done();
  };
  return { network, node, log, mine, flush };
}

test.each(['before', 'after'])(
  'a block that arrives %s its invalid parent is rejected with a reason',
  (order) => {
    const { network, node, log, mine } = isolatedNode();
    const parent = { ...node.candidate(), reward: 1000 };
    const child = { ...node.candidate(), parent: network.idOfBlock(parent) };
    for (const block of order === 'before' ? [child, parent] : [parent, child]) mine(block);

    expect(log).toHaveBeenLastCalledWith(
      `rejected block ${network.idOfBlock(child)} of m0: ` +
        `the parent block ${child.parent} is invalid`,
    );
  },
);

test('a retry waits for the disk even if its transaction is already in a block', () => {
  const { network, node, mine, flush } = isolatedNode();
  const payment = network.pay('alice', 'alice:0', 'merchant');
  const done = vi.fn<() => void>();
  node.submit(payment, () => {});
  mine(node.candidate());
  node.submit(payment, done);

  expect(done).not.toHaveBeenCalled();
  flush();
  expect(done).toHaveBeenCalledOnce();
});

test.each([NaN, '5'])('a submitted payment of %o stays out of the next block', (amount) => {
  const { network, node } = isolatedNode();
  const outputs = [{ owner: 'merchant', amount: amount as number }];
  node.submit(network.sign('alice', { inputs: ['alice:0'], outputs }), () => {});

  expect(node.candidate().transactions).toEqual([]);
});

test('valid blocks that lose a fork are not counted as rejected', async () => {
  const { result } = await runScenario(scenarioOf('most-work'), 1);

  expect(result.activity['rejected blocks']).toBe(0);
});

test("every value of Nakamoto's table is outside the tolerance of the exact value", () => {
  const exact = doubleSpend.curves.filter(({ judged }) => judged === undefined);
  expect(exact.flatMap(({ points }) => points)).toHaveLength(9);
  for (const { set, points, tolerance } of exact) {
    const table = doubleSpend.curves.find(
      (one) => one.judged !== undefined && one.set['q'] === set['q'],
    )!;
    for (const [z, percent] of points) {
      const [, approximation] = table.points.find(([x]) => x === z)!;
      expect(Math.abs(approximation / percent - 1)).toBeGreaterThan(tolerance as number);
    }
  }
});
