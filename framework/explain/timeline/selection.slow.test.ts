import { expect, test } from 'vitest';
import { isFact, type Fact, type Past } from './fact.ts';
import { selectRows } from './selection.ts';

test('a long run keeps the reply that was held longest, however many steps follow it', () => {
  const held = new Map([
    [50, 4_000_000],
    [53, 80_000],
  ]);
  const facts = Array.from({ length: 100 }, (_, event): Fact => ({
    ...{ type: 'request', event, timeUs: event, nodes: ['s0'], text: () => '' },
    ...(held.has(event) && { heldUs: held.get(event)! }),
  }));
  const past = { subject: { nodes: ['s0'] }, overriddenEvents: new Set() } as unknown as Past;

  const events = selectRows(facts, past, 40)
    .filter(isFact)
    .map(({ event }) => event);

  expect(events.filter((event) => event < 90)).toEqual([50]);
});

test("an operation's polling displaces neither its first nor its last other request", () => {
  const facts = Array.from({ length: 100 }, (_, event): Fact => ({
    ...{ type: 'request', event, timeUs: event, nodes: ['s0'], sender: 'c0', text: () => '' },
    ...{ name: event < 20 ? 'put' : 'get', isAttempt: true },
  }));
  const past = { subject: { nodes: ['s0'] }, overriddenEvents: new Set() } as unknown as Past;

  const puts = selectRows(facts, past, 40)
    .filter(isFact)
    .filter(({ name }) => name === 'put');

  expect(puts.map(({ event }) => event)).toEqual([0, 19]);
});
