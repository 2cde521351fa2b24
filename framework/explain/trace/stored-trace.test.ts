import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import { failureTimeline } from '../timeline/timeline.ts';
import { upgradedTrace } from './stored-trace.ts';

const request = (n: number, incarnation = 1) =>
  ({ kind: 'message', label: 'get', from: 'c', to: 's', n, incarnation, payload: n }) as const;

const reply = (n: number, payload: string) =>
  ({ kind: 'send', label: 'get.reply', from: 's', to: 'c', n, payload }) as const;

/** Returns the lines and omissions of a timeline that has one event per step. */
function timelineOf(
  origin: Parameters<typeof upgradedTrace>[1],
  steps: readonly Omit<TraceRecord, 'event' | 'cause' | 'timeUs'>[],
): string[] {
  const records = steps.map((step, i) => ({ event: i + 1, cause: 0, timeUs: i, ...step }));
  const trace = new Trace();
  for (const record of upgradedTrace(records, origin)) trace.record(record);
  const result = { verdict: 'violation' } as RunResult;
  const { lines, omissions } = failureTimeline({ result, trace: trace.toColumns() });
  return [...lines.map(({ text }) => text), ...omissions];
}

const OVERLAPPING = [request(0), request(1), reply(1, 'b'), reply(0, 'a')];

test('an earlier Go trace pairs replies that overtake each other', () => {
  expect(timelineOf('course', OVERLAPPING)).toEqual([
    'receives get 0 from c: later replies a',
    'receives get 1 from c: replies b',
  ]);
});

test('an earlier simulator trace neither guesses a reply nor calls it missing', () => {
  expect(timelineOf('simulator', [...OVERLAPPING, request(2), reply(2, 'c')])).toEqual([
    'receives get 0 from c',
    'receives get 1 from c',
    'receives get 2 from c: replies c',
    'replies that the trace links to no request',
  ]);
});

test('a reply does not belong to a request from before a restart', () => {
  const crash = { kind: 'crash', label: 'crash', node: 's' } as const;
  const steps = [request(0), crash, request(1, 2), reply(0, 'b')];

  expect(timelineOf('simulator', steps)).toEqual([
    'receives get 0 from c: no reply',
    'crash s',
    'receives get 1 from c: replies b',
  ]);
});

const FLAPS = { kind: 'partition', groups: [['a'], ['b']], flapMs: [5, 9] };
const FLAPPING = 'partition a | b (repeatedly on for 5 ms and off for 9 ms)';

test.each([
  [
    'crash a after its env call 22',
    { kind: 'crash' },
    { text: 'crash a after its 22nd call to env' },
  ],
  ['partition a | b', FLAPS, { text: FLAPPING, payload: FLAPS }],
  [FLAPPING, FLAPS, { text: FLAPPING }],
  ['partition a | b', undefined, { payload: { kind: 'partition', groups: [['a'], ['b']] } }],
  ['cut a > all', undefined, { payload: { kind: 'cut', from: ['a'], to: undefined } }],
])('the stored fault "%s" with %j gets the current form', (text, payload, expected) => {
  const fault = {
    event: 1,
    cause: 0,
    timeUs: 0,
    kind: 'fault',
    label: 'f',
    text,
    payload,
  } as const;
  expect(upgradedTrace([fault], 'simulator')).toMatchObject([expected]);
});
