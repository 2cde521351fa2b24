import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { runExperiment } from '../../scenarios/testing/run-experiment.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { invariants } from './invariants.ts';
import { grove } from './system.ts';
import { testFake } from '../testing/fakes.ts';
import { lazy } from './testing/lazy.ts';
import * as noLeases from './testing/no-leases.ts';

const chaos = grove.scenarios.find(({ name }) => name === 'grove/chaos')!;

testSystem(grove);
testFake(grove, 'grove/local-reads', lazy);
testFake(grove, 'grove/cut-off', noLeases);

test('a restarted monitor gets replies, and does not replace a working configuration', async () => {
  const { result } = await runScenario(chaos, 2371, {
    // Allow only 5 s for the clients to finish. A monitor that reconfigured needlessly would exceed
    // that, because each reconfiguration blocks writes until the leases expire.
    params: { administrators: 0, convergeMs: 5000 },
    faults: [{ id: 'watch', kind: 'crash', node: 'watch', atMs: 500, untilMs: 550 }],
  });

  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test('the monitor leaves out a server that keeps restarting with a full disk', async () => {
  const faults = [{ id: 'full', kind: 'disk-full', node: 's0', atMs: 900, restartMs: 20 }] as const;
  const { result } = await runExperiment('grove', { faults, time: '2s', rate: 20 });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

test('a replica may have stored more than it reported before a crash', () => {
  const machine = { lives: 1 };
  const check = invariants
    .find(({ needs }) => needs.includes('stored'))!
    .start(
      { servers: new Map([[1, ['s1']]]) } as never,
      { world: { machine: () => machine } } as never,
    );
  const store = (): unknown =>
    check({ type: 'stored', epoch: 1, next: 3 }, { node: 's1', incarnation: machine.lives });
  const commit = (): unknown =>
    check({ type: 'committed', epoch: 1, next: 4 }, { node: 's0', incarnation: 1 });

  store();
  expect(commit()).toContain('but s1 stored 3');
  machine.lives++;
  expect(commit()).toBeUndefined();
  store();
  expect(commit()).toContain('but s1 stored 3');
});

test('a lease longer than half of convergeMs is rejected', async () => {
  const run = runScenario(chaos, 1, { params: { leaseMs: 20_000 } });

  await expect(run).rejects.toThrow('leaseMs: 20000 is more than half of convergeMs');
});

test('a replica restarts after a crash has torn its last write', async () => {
  const node = ['s0', 's1', 's2'];
  const faults = [
    { id: 'slow', kind: 'disk-slow', node, extraMs: [200, 200], atMs: 400, untilMs: 550 },
    { id: 'crash', kind: 'crash', node, atMs: 550, untilMs: 560 },
  ] as const;
  const plan = makePlan(chaos, '2', { faults, params: { administrators: 0 } });
  const { result } = await runScenario(chaos, { ...plan, disk: 'torn' });

  expect(result.reason).toBeUndefined();
});
