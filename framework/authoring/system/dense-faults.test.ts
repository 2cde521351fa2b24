import { expect, test } from 'vitest';
import { type FaultAction, Streams } from '../../../sim/index.ts';
import { type DenseTargets, drawDenseSchedule } from './dense-faults.ts';

/** Returns the faults of a hundred plans. */
function drawMany(changes: Partial<DenseTargets> = {}): (readonly FaultAction[])[] {
  const random = new Streams('1').stream('faults');
  const targets: DenseTargets = {
    roles: [
      { nodes: ['disk'], crashes: 'any', crashPoints: [] },
      { nodes: ['memory0', 'memory1'], crashes: 'one-at-a-time', crashPoints: [] },
      { nodes: ['master'], crashes: 'never', crashPoints: [] },
    ],
    clients: ['c0', 'c1', 'c2'],
    timeoutsMs: [100],
    recoveryMs: 500,
    fromMs: 0,
    selectors: ['leader'],
    clientsRestart: true,
    chaos: {},
    ...changes,
  };
  return Array.from({ length: 100 }, () => drawDenseSchedule(random, targets).faults);
}

const crashesOf = (faults: readonly FaultAction[], node: RegExp): number =>
  faults.filter((one) => one.kind === 'crash' && node.test(JSON.stringify(one.node))).length;

test('many plans crash a client and a server, and have copies that are four timeouts late', () => {
  const combined = drawMany().filter(
    (faults) =>
      crashesOf(faults, /c\d/) > 0 &&
      crashesOf(faults, /disk|memory/) > 0 &&
      faults.some((one) => one.kind === 'duplicate' && one.laterMs![0] > 400),
  );

  expect(combined.length).toBeGreaterThan(20);
});

test('a plan has only the crashes and the kinds of fault that the system tolerates', () => {
  const plans = drawMany({ clientsRestart: false, chaos: { kinds: { pause: 1 } } });

  expect(Math.max(...plans.map((faults) => crashesOf(faults, /memory/)))).toBe(1);
  expect(crashesOf(plans.flat(), /c\d|master|leader/)).toBe(0);
  expect(new Set(plans.flat().map(({ kind }) => kind))).toEqual(new Set(['crash', 'pause']));
});
