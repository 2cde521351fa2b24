import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../sim/index.ts';
import { dataOf, line } from '../testing/recorded.ts';
import { Flights } from './flights.ts';
import { graphsOf, stepsOf, type Graph } from './graphs.ts';

type Given = Partial<TraceRecord>;

const ends = (kind: 'send' | 'message' | 'lost', timeUs: number, n: number): Given => {
  const node = kind === 'message' ? 'b' : 'a';
  return { kind, timeUs, node, label: 'ping', from: 'a', to: 'b', n };
};

function graphs(records: readonly Given[], history: readonly ReturnType<typeof line>[]): Graph[] {
  const data = dataOf(records, { history });
  return graphsOf(new Flights(data), data);
}

/** Returns the values of each line of a graph, in time buckets of 10 µs up to 40 µs. */
function valuesOf({ lines }: Graph): Record<string, (number | null)[]> {
  const steps = [0, 10, 20, 30];
  return Object.fromEntries(
    lines.map(({ name, in: valueIn }) => [name, steps.map((from) => valueIn(from, from + 10))]),
  );
}

test('messages are counted when they end, as a rate per second', () => {
  const [messages] = graphs(
    [
      ends('send', 0, 0),
      ends('send', 5, 1),
      ends('message', 12, 0),
      ends('send', 15, 2),
      ends('lost', 15, 2),
      ends('message', 31, 1),
    ],
    [],
  );
  expect(valuesOf(messages!)).toEqual({ arrived: [0, 1e5, 0, 1e5], lost: [0, 1e5, 0, 0] });
});

test('operations and their latencies are counted when they return', () => {
  const failed = { ...line(3, 14, 19), status: 'failed' } as const;
  const [operations, took] = graphs(
    [{ timeUs: 50 }],
    [
      line(0, 0, 12),
      { ...line(1, 1, 15), output: { err: 'ErrMaybe' } },
      line(2, 2, undefined),
      failed,
    ],
  );
  const one = [0, 1e5, 0, 0];
  expect(valuesOf(operations!)).toEqual({ OK: one, ErrMaybe: one, failed: one });
  expect(valuesOf(took!)).toEqual({
    'call p50': [null, 0.012, null, null],
    'call p99': [null, 0.014, null, null],
  });
});

test('the latency of an experiment counts from the due time', () => {
  const [, took] = graphs([{ timeUs: 50 }], [line(0, 0, 0), { ...line(1, 30, 32), dueUs: 5 }]);
  expect(valuesOf(took!)['latency p99']!.at(-1)).toBe(0.027);
});

test('a reply ends when its caller crashes, but not at an earlier crash', () => {
  const reply: Given = {
    ...ends('send', 30, 0),
    label: 'ping.reply',
    from: 'b',
    to: 'a',
    replyTo: 3,
  };
  const crash: Given = { kind: 'crash', node: 'a' };
  const call = [crash, ends('send', 20, 0), { ...ends('message', 30, 0), cause: 2 }, reply];
  const endOf = (...later: Given[]): unknown[] => {
    const flights = new Flights(dataOf([...call, ...later, { timeUs: 900 }]));
    return [flights.fateOf(1), flights.untilUs[1]];
  };
  expect(endOf(crash)).toEqual(['lost', 50]);
  expect(endOf()).toEqual(['in flight', 900]);
});

test('empty graphs are omitted', () => {
  expect(graphs([{ kind: 'wake' }], [line(0, 0, undefined)])).toEqual([]);
});

test('steps stay where they are when the window moves, and cover it', () => {
  for (const fromUs of [-40, 0, 3, 999, 1234.5]) {
    const window = { fromUs, untilUs: fromUs + 2_000 };
    const steps = stepsOf(window, 1200);
    expect(steps.stepUs).toBe(10);
    expect(steps.fromUs[0]).toBe(Math.max(0, Math.floor(fromUs / 10) * 10));
    expect(steps.fromUs.at(-1)! + 10).toBeGreaterThanOrEqual(window.untilUs);
    expect(steps.fromUs.every((us) => us % 10 === 0)).toBe(true);
  }
});
