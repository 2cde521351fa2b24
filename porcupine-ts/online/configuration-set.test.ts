import { expect, test } from 'vitest';
import { ConfigurationSet } from './configuration-set.ts';

/**
 * A bit mask that marks operations 2 and 3 as abandoned, so they never have to take effect.
 * Operations 0 and 1 must take effect.
 */
const OPTIONAL = Int32Array.of(0b1100);

function contents(set: ConfigurationSet): string[] {
  const mask = new Int32Array(1);
  return Array.from({ length: set.size }, (_, entry) => {
    set.readMask(entry, mask);
    return `${set.stateAt(entry)}:${mask[0]!.toString(2)}`;
  });
}

function setOf(...configurations: readonly (readonly [number, number])[]): ConfigurationSet {
  const set = new ConfigurationSet();
  set.reset(OPTIONAL);
  for (const [state, mask] of configurations) set.add(state, Int32Array.of(mask), 0);
  return set;
}

test('configurations are stored once, in insertion order', () => {
  expect(contents(setOf([5, 0b01], [6, 0b01], [5, 0b01], [5, 0b10]))).toEqual([
    '5:1',
    '6:1',
    '5:10',
  ]);
});

test('a configuration dominates only by using fewer optional operations', () => {
  expect(contents(setOf([5, 0b0001], [5, 0b0101], [5, 0b1101]))).toEqual(['5:1']);
  expect(contents(setOf([5, 0b1101], [5, 0b0101], [5, 0b0001]))).toEqual(['5:1']);
  expect(contents(setOf([5, 0b0101], [5, 0b1001]))).toEqual(['5:101', '5:1001']);
  expect(contents(setOf([5, 0b0001], [5, 0b0011]))).toEqual(['5:1', '5:11']);
});

test('an entry that was already processed is not replaced', () => {
  const set = setOf([5, 0b0101]);
  set.add(5, Int32Array.of(0b0001), 1);
  expect(contents(set)).toEqual(['5:101', '5:1']);
});

test('renumbering replaces the states, and merges the configurations that become equal', () => {
  const set = setOf([5, 0b01], [6, 0b10], [7, 0b01]);
  set.renumber((state) => state % 2, new Int32Array(1));
  expect(contents(set)).toEqual(['1:1', '0:10']);
});

test('the set holds many configurations, and can be reused after a reset', () => {
  const set = new ConfigurationSet();
  for (let round = 0; round < 3; round++) {
    set.reset(new Int32Array(2));
    for (let repeat = 0; repeat < 2; repeat++) {
      for (let index = 0; index < 5000; index++) set.add(index % 7, Int32Array.of(index, 1), 0);
    }
    expect(set.size).toBe(5000);
  }
});
