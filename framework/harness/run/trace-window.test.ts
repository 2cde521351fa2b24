import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../sim/index.ts';
import { WindowedTrace, type WindowRequest } from './trace-window.ts';

/** One event per µs, each with one of these notes. */
const NOTES: readonly Partial<TraceRecord>[] = [
  { kind: 'state', payload: { vote: 's1' } },
  { kind: 'crash' },
  { kind: 'state', payload: { role: 'leader', term: 1 } },
  { kind: 'state', payload: { term: 2 } },
  { kind: 'log' },
  { kind: 'log' },
  { kind: 'fault' },
];

function traced(request: Partial<WindowRequest>): WindowedTrace {
  const trace = new WindowedTrace({ fromUs: 0, untilUs: Infinity, maxRecords: 99, ...request });
  for (const [i, note] of NOTES.entries()) {
    const event = { event: i, cause: i, timeUs: i, kind: 'timer', node: 's0', label: '' } as const;
    trace.record(event);
    trace.record({ ...event, ...note });
  }
  return trace;
}

test("a window has its events, its nodes' current fields, and all faults", () => {
  const { records } = traced({ fromUs: 4, untilUs: 4 });

  expect(records.map(({ timeUs, kind }) => `${timeUs} ${kind}`).join()).toBe(
    '1 crash,4 timer,4 state,4 log,6 fault',
  );
  expect(records[2]!.payload).toEqual({ role: 'leader', term: 2 });
});

test('a window ends after the event that fills the trace', () => {
  expect(traced({ maxRecords: 3 }).window).toMatchObject({ untilUs: 2, totalRecords: 14 });
  expect(traced({}).window).toBeUndefined();
});
