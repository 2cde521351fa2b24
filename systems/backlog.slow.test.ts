/** Tests that a short fault has a short effect: no lasting backlog, and no wasted lease. */
import { expect, test } from 'vitest';
import { runExperiment } from '../scenarios/testing/run-experiment.ts';
import { backlogAt, servedSince } from './testing/experiments.ts';

const SLOW_DISKS = { hardware: 'cluster-2004' } as const;

test.for([
  ['aurora', { ...SLOW_DISKS, clients: 20, rate: 100, crash: 'writer@2s..3s' }],
  ['dynamodb', { ...SLOW_DISKS, clients: 30, rate: 20, loss: '100%@2s..3s' }],
  ['lambda', { ...SLOW_DISKS, clients: 40, rate: 60, loss: '0' }],
  ['vm-ft', { clients: 40, rate: 120, loss: '100%@2s..3s' }],
] as const)('%s catches up with %j', async ([name, settings]) => {
  const run = await runExperiment(name, { ...settings, time: '12s', params: { convergeMs: 5000 } });

  expect(run.result.verdict).toBe('pass');
  expect(backlogAt(11_900, run)).toBeLessThan(settings.rate / 2);
});

test("DynamoDB's clients do not mistake an outage for an overload", async () => {
  const settings = { clients: 30, rate: 30, pause: 'partition@2s..3s', time: '5s' };

  expect(backlogAt(3900, await runExperiment('dynamodb', settings))).toBeLessThan(3);
});

test.for([
  ['spanner', { leaseMs: 6000 }],
  ['chardonnay', { leaseEpochs: 600, replicas: 3 }],
] as const)('a leader of %s keeps a valid lease, unless it stays deaf', async ([name, params]) => {
  const load = { params, rate: 10 };
  const blip = await runExperiment(name, { ...load, crash: 'followers@2s..3s', time: '8s' });
  const deaf = await runExperiment(name, { ...load, cut: 'all:leader@2s', time: '12s' });

  expect(blip.result.measured?.outageMs).toBeLessThan(2000);
  expect(servedSince(10_000, deaf)).toBeGreaterThan(10);
});

test("Aurora's standby takes over although storage is slower than a lease", async () => {
  const settings = { latency: 'storage=250ms', crash: 'writer@3s', time: '10s', rate: 5 };

  expect(servedSince(6000, await runExperiment('aurora', settings))).toBeGreaterThan(10);
});
