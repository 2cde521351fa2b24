import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../../sim/index.ts';
import { runFor } from '../testing/run-for.ts';
import { ChardonnayClient } from './client.ts';
import type { DecideRequest, Decision, Layout } from './contract.ts';
import { chardonnayRules } from './rules.ts';

const layout: Layout = {
  epochs: ['service'],
  stores: ['service'],
  ranges: { r0: ['range'] },
  rangeOf: () => 'r0',
  leaseEpochs: 10,
  diskMs: 1,
  repeatMs: 100,
  giveUpMs: 1000,
};

/**
 * Runs a transaction that locks two keys of one range, where `holders[i]` grants lock `i`. Returns
 * the decision that the client proposes to the transaction store.
 */
async function proposalAfter(holders: string[]): Promise<Decision | undefined> {
  const world = new World(1, { host: nodeHost(), plan: { profile: 'steady' } });
  const proposals: Decision[] = [];
  const ask = ({ decision }: Partial<DecideRequest>): Decision | number => {
    if (decision === undefined) return 1;
    proposals.push(decision);
    return decision;
  };
  world.addNode('service', (env) => env.serve({ ask }));
  world.addNode('range', (env) => {
    env.serve({ lock: () => ({ holder: holders.shift(), value: 0 }), prepare: () => true });
    env.receive({ decision: () => {}, release: () => {} });
  });
  world.addNode('client', (env) => {
    const steps = ['a', 'b'].map((key) => ({ key, add: 1 }));
    new ChardonnayClient(env, layout, chardonnayRules).execute(steps, () => {});
  });
  await world.run({ untilMs: 50 });
  expect(world.failure).toBeUndefined();
  return proposals[0];
}

test('a transaction aborts if two lease holders granted its locks in one range', async () => {
  expect(await proposalAfter(['old', 'old'])).toBe('COMMITTED');
  expect(await proposalAfter(['old', 'new'])).toBe('ABORTED');
});

test('a program without steps and a snapshot without keys finish', async () => {
  const results: unknown[] = [];
  await runFor(50, (t) => {
    t.addNode('service', (env) =>
      env.serve({ ask: ({ decision }: DecideRequest) => decision ?? 1 }),
    );
    t.addNodes(['c0', 'c1'], (env) => {
      const client = new ChardonnayClient(env, layout, chardonnayRules);
      const done = (values: unknown): void => void results.push(values);
      if (env.id === 'c0') client.readSnapshot([], done);
      else client.runProgram(function* () {}, done);
    });
  });

  expect(results).toEqual([[], []]);
});
