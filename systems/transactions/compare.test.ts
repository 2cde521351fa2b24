import { expect, test } from 'vitest';
import { runScenario } from '../../tools/testing/index.ts';
import { compare } from './compare.ts';

test('all systems execute the same transactions without violating an invariant', async () => {
  const { result } = await runScenario(compare, 1, { params: { operations: 15, thinkMs: 0 } });

  expect(result.verdict).toBe('pass');
  // Chardonnay locks keys in a global order and waits, so it has no failed attempts.
  const numbers = result.table!.flatMap(({ system, 'failed tries of 100': failed, ...row }) =>
    Object.values(system === 'Chardonnay' ? row : { ...row, failed }).map(Number),
  );
  expect(numbers).toHaveLength(19);
  expect(Math.min(...numbers)).toBeGreaterThan(0);
});
