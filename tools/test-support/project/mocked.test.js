import { loadScenario, runScenario, testProperty } from 'faultlab/testing';
import { expect, test, vi } from 'vitest';
import { shopScenario } from './helpers.js';
import { receipt } from './shop.js';

vi.mock('./prices.js', () => ({ priceOf: () => 1 }));

test('a mock applies to imported code, in which a soft assertion passes', async (context) => {
  const checked = shopScenario('cheap', (total) => context.expect.soft(total).toBe(3));
  const { result } = await runScenario(checked, 1);

  expect(receipt('a')).toBe('a: 1 coins');
  expect([result.verdict, result.unmet]).toEqual(['pass', undefined]);
});

test('fake timers and spies change no result', async () => {
  const options = { runs: 10, seed: 1, repeat: true, quiet: true, regressions: false };
  const search = async () => testProperty(await loadScenario('shop.scenario.js'), options);
  const random = vi.spyOn(Math, 'random');
  const faked = await search();
  vi.useRealTimers();

  expect(Math.random).toBe(random);
  expect(faked).toEqual(await search());
});
