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

test('a count of planned faults names those that affect single messages', () => {
  const overrides = [{ fate: 'drop' }, { fate: { delayUs: 20_000 } }];
  const sizes = { before: { ...after, faults: 11 }, after: { ...after, overrides: 2 } };
  expect(shrinkingText({ plan: { ...plan, overrides }, ...sizes } as unknown as Shrunk)).toMatch(
    /2 of the 11 original faults \(counting 2 lost or delayed messages\)\.$/,
  );
});
