import { expect, test } from 'vitest';
import { checkOperations } from '../../check.ts';
import { counterModel } from '../../models/counter.ts';
import { type CounterWorkload, simulateCounter } from '../../testing/counter-histories.ts';
import { isLinearizable } from '../../testing/oracle.ts';

test('small histories get the verdict of brute force, almost always without search', () => {
  const kinds = new Set<string | undefined>();
  let searched = 0;
  for (let seed = 0; seed < 10_000; seed++) {
    const deltas = [seed % 2 === 0 ? 0 : -2, 3] as const;
    const workload = { operations: 7, clients: 3, timeouts: 25, returning: 25, lost: 30, deltas };
    const history = simulateCounter(seed, workload);
    const { verdict, steps, violation } = checkOperations(counterModel, history);
    expect(verdict === 'ok', `seed ${seed}`).toBe(isLinearizable(counterModel, history));
    if (steps > 0) searched++;
    else kinds.add(violation?.kind);
  }
  expect(searched).toBeLessThan(300);
  expect(kinds).toContain('unexplained count');
  expect(kinds).toContain('count too low');
  expect(kinds).toContain('count too high');
});

test.each<Omit<CounterWorkload, 'operations'>>([
  { clients: 10, timeouts: 1, deltas: [1, 5] },
  { clients: 30, timeouts: 10, deltas: [1, 1] },
  { clients: 20, timeouts: 2, deltas: [1, 5] },
  { clients: 5, timeouts: 2, deltas: [-5, 5] },
  { clients: 10, timeouts: 1, deltas: [1, 100] },
  { clients: 10, timeouts: 5, deltas: [1, 5], returning: 100 },
])('a long correct history needs no search: %j', (workload) => {
  const history = simulateCounter(1, { ...workload, operations: 3000 });
  expect(checkOperations(counterModel, history, { maxSteps: 0 }).verdict).toBe('ok');
});

test('lost adds in a long history are found without search', () => {
  const workload = { operations: 5000, clients: 10, timeouts: 5, lost: 1, deltas: [1, 5] } as const;
  const { verdict } = checkOperations(counterModel, simulateCounter(1, workload), { maxSteps: 0 });
  expect(verdict).toBe('illegal');
});
