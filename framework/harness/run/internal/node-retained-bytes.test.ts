import { expect, test } from 'vitest';
import { Streams } from '../../../../sim/index.ts';
import { retainedBytes } from './node-retained-bytes.ts';

interface Store {
  readonly add: (text: string) => unknown;
}

class PublicStore {
  readonly texts = new Set<string>();
  readonly add = (text: string): unknown => this.texts.add(text);
}

class PrivateStore {
  readonly #texts: Record<string, number> = {};
  readonly add = (text: string): unknown => (this.#texts[text] = 1);
}

function closureStore(): Store {
  const texts = new Map<string, string[]>();
  return { add: (text) => texts.set(`${texts.size}`, [text]) };
}

function growthOf(store: Store): number {
  const before = retainedBytes([store, store.add])!;
  for (let i = 0; i < 100; i++) store.add(`${i}`.padEnd(100));
  return retainedBytes([store, store.add])! - before;
}

test.each([
  ['a field', (): Store => new PublicStore()],
  ['a private field', (): Store => new PrivateStore()],
  ['a closure', closureStore],
])('data in %s counts, and equally in every run', (_, make) => {
  const growth = growthOf(make());

  expect(growth).toBeGreaterThan(100 * 100);
  expect(growthOf(make())).toBe(growth);
});

test('data in the objects of another script does not count', () => {
  const streams = new Streams('1');

  expect(growthOf({ add: (text) => streams.stream(text) })).toBe(0);
});

test("code in the simulator's own script, and code with many functions, is not measured", () => {
  const functions = Array.from({ length: 2000 }, () => JSON.parse.bind(undefined));

  expect(retainedBytes([retainedBytes])).toBeUndefined();
  expect(retainedBytes([closureStore, functions])).toBeUndefined();
});
