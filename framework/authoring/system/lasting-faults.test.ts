import { expect, test } from 'vitest';
import { checkBudget, Streams, type FaultAction } from '../../../sim/index.ts';
import type { ChaosPlan } from '../../definitions/define/chaos.ts';
import { drawLastingFaults } from './lasting-faults.ts';
import type { FaultTargets } from './standard-faults.ts';

const targets: FaultTargets = {
  roles: [
    { nodes: ['s0', 's1'], crashes: 'any', crashPoints: [] },
    { nodes: ['cache'], crashes: 'one-at-a-time', crashPoints: [] },
  ],
  clients: ['c0'],
  timeoutsMs: [100, 30_000],
  recoveryMs: 500,
  fromMs: 50,
};

function plansWith(chaos: Partial<ChaosPlan>): FaultAction[][] {
  const random = new Streams('1').stream('faults');
  return Array.from({ length: 200 }, () => drawLastingFaults(random, targets, chaos, 1000));
}

test('conditions have only the declared kinds, and end with the fault phase', () => {
  const faults = plansWith({ kinds: { loss: 1, 'disk-error': 1, clock: 0 } }).flat();

  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['loss', 'disk-error']));
  expect(new Set(faults.map(({ atMs, untilMs }) => `${atMs}-${untilMs}`))).toEqual(
    new Set(['50-1000']),
  );
});

test('only nodes with durable state crash, and only within the budget', () => {
  const budget = { nodes: ['s0', 's1'], most: 1 };
  const plans = plansWith({ kinds: { crash: 1 }, budget });

  expect(new Set(plans.flat().map((fault) => fault.kind === 'crash' && fault.node))).toEqual(
    new Set(budget.nodes),
  );
  for (const faults of plans) expect(() => checkBudget(faults, budget)).not.toThrow();
});
