import { expect, test } from 'vitest';
import type { Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { shrunkBlock } from './shrink.ts';
import { shrinkingText } from './smaller-run.ts';

const plan: Partial<Shrunk['plan']> = {
  profile: 'lab-steady',
  clients: [],
  faults: [],
  overrides: [],
};
const after = { faults: 0, overrides: 0, clients: 0, intents: 0, events: 9 };

function shrunkFrom(clients: number, intents: number): string {
  const before = { ...after, clients, intents };
  return shrunkBlock({ plan, before, after, runs: 1 } as Shrunk, 10);
}

test('faults, clients and operations are counted only if a plan lists some', () => {
  expect(shrunkFrom(2, 6)).toMatch(/clients +2 +0\n +operations +6 +0/);
  expect(shrunkFrom(2, 0)).not.toMatch(/faults|operations/);
});

test('a shrink that has removed nothing says so', () => {
  expect(shrunkFrom(0, 0)).toMatch(/^Shrinking removed nothing/);
});

test('a pause of 0 ms is left out of an operation, but no other duration', () => {
  const clients = [{ id: 'c0', settings: {}, intents: [{ op: 'set', ttlMs: 0, thinkMs: 0 }] }];
  const shrunk = { plan: { ...plan, clients }, before: { ...after, intents: 6 }, after, runs: 1 };
  expect(shrunkBlock(shrunk as unknown as Shrunk, 10)).toMatch(/c0 +set ttlMs=0$/m);
});

test('the faults of single messages are not counted among the original ones', () => {
  const overrides = [{ fate: 'drop' }, { fate: { delayUs: 20_000 } }];
  const sizes = { before: { ...after, faults: 11 }, after: { ...after, overrides: 2 } };
  expect(shrinkingText({ plan: { ...plan, overrides }, ...sizes } as unknown as Shrunk)).toMatch(
    /none of the original faults, but has 2 lost or delayed messages\.$/,
  );
});
