import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../sim/index.ts';
import { isFact, type Fact, type Past } from './fact.ts';
import { linesOf } from './lines.ts';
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

test("a long run shows a crash together with what the node's disk has lost", () => {
  const facts = Array.from({ length: 100 }, (_, event): Fact => ({
    ...{ type: 'change', event, timeUs: event, nodes: ['s0'], text: () => '' },
    ...(event === 20 && { type: 'fault', nodes: [], crashed: ['s0'] }),
    ...(event === 21 && { timeUs: 20, record: { label: 'revert' } as TraceRecord }),
  }));
  const past = { subject: { nodes: [] }, overriddenEvents: new Set(), isStall: true };

  const shown = selectRows(facts, past as unknown as Past, 40).filter(isFact);

  expect(shown.map(({ event }) => event).filter((event) => event < 90)).toEqual([20, 21]);
});

test("an operation's requests fill the limit, and polling does not displace its other ones", () => {
  const facts = Array.from({ length: 100 }, (_, event): Fact => ({
    ...{ type: 'request', event, timeUs: event, nodes: ['s0'], sender: 'c0', text: () => '' },
    ...{ name: event < 60 ? 'put' : 'get', isAttempt: true },
  }));
  const past = { subject: { nodes: ['s0'] }, overriddenEvents: new Set() } as unknown as Past;

  const rows = selectRows(facts, past, 40);

  expect(rows.length).toBeLessThanOrEqual(40);
  expect(rows.filter(isFact).map(({ event }) => event)).toEqual(
    expect.arrayContaining([0, 20, 59, 60, 99]),
  );
  expect(linesOf(rows, 86).find(({ isGap }) => isGap)!.text).toMatch(
    /^(\d+) lines, with \1 for the requests of a cited operation, are left out$/,
  );
  expect(selectRows(facts.slice(0, 30), past, 40).filter(isFact)).toHaveLength(30);
});

test.each([
  [{ type: 'call', keepsSubject: true }, 1],
  [{ type: 'call', keepsSubject: false }, 20],
  [{ type: 'request', isAboutSubject: false }, 1],
  [{ type: 'request', isAboutSubject: true }, 20],
] as const)("of an operation's 20 equal steps with %j, %i are shown", (step, count) => {
  const facts = Array.from({ length: 100 }, (_, event): Fact => ({
    ...{ type: 'change', event, timeUs: event, nodes: ['s0'], text: () => '' },
    ...(event < 20 && { ...step, isAttempt: true, values: ['get', 'k', 'ErrWrongGroup'] }),
  }));
  // The last step of each type is always shown.
  facts.push({ ...facts.at(-1)!, type: step.type, event: 100 });
  const past = { subject: { nodes: ['s0'] }, overriddenEvents: new Set(), hasStory: true };

  const shown = selectRows(facts, past as unknown as Past, 60).filter(isFact);

  expect(shown.filter(({ isAttempt }) => isAttempt)).toHaveLength(count);
});
