import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testCaughtOften, testSystem } from '../testing/system-tests.ts';
import { vmFt } from './system.ts';
import { testFake } from '../testing/fakes.ts';
import * as checkpoints from './testing/checkpoints.ts';
import { lazy } from './testing/lazy.ts';

const chaos = vmFt.scenarios.find(({ name }) => name === 'vm-ft/chaos')!;

testSystem(vmFt);
testCaughtOften(vmFt, 'VM8');
testFake(vmFt, 'vm-ft/held-log', lazy);
testFake(vmFt, 'vm-ft/held-log', checkpoints);

test('the selectors spare the last guest while the other host is restarting', async () => {
  const plan = makePlan(chaos, '1897', {
    faults: [
      { id: 'aside', kind: 'pause', node: 'h0', atMs: 200, untilMs: 700 },
      { id: 'first', kind: 'crash', node: 'h0', atMs: 250, untilMs: 260 },
      { id: 'second', kind: 'crash', node: { select: 'backup' }, atMs: 270, untilMs: 280 },
    ],
  });
  const { result } = await runScenario(chaos, plan);

  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test('a timeout that is too long for the time to recover is rejected', async () => {
  const run = runScenario(chaos, 1, { params: { timeoutMs: 20_000 } });

  await expect(run).rejects.toThrow('timeoutMs: 20000 is more than half of convergeMs');
});
