import { expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import { parseBreakpoint } from './breakpoint.ts';
import { durationUs } from '../../harness/experiment/amounts.ts';
import { RunEvents } from './run-events.ts';

const records: readonly (Partial<TraceRecord> & Pick<TraceRecord, 'kind'>)[] = [
  { kind: 'start', node: 'a' },
  { kind: 'state', node: 'a', payload: { term: 1 } },
  { kind: 'timer', node: 'b' },
  { kind: 'crash', node: 'a' },
  { kind: 'state', node: 'b', payload: { role: 'leader' } },
  { kind: 'state', node: 'a', payload: { role: 'leader' } },
];

async function eventsMet(words: string): Promise<number[]> {
  const trace = new Trace();
  records.forEach((record, i) => {
    trace.record({ event: i + 1, cause: 0, timeUs: i * 1000, label: '', ...record });
  });
  const run = new RunEvents(trace, ({ kind }) => kind !== 'timer' && kind !== 'start');
  const { matches } = await parseBreakpoint(words.split(' '), run, async () => undefined);
  return records.flatMap((_, i) => (trace.of(i + 1).some(matches) ? [i + 1] : []));
}

test.each([
  ['state a', [2, 4, 6]],
  ['state a role', [6]],
  // Events that stepping skips are not breakpoints, unless they are named explicitly.
  ['node b', [5]],
  ['topic timer', [1, 3]],
  ['3', [3]],
])('break %s stops at %j', async (words, events) => {
  expect(await eventsMet(words)).toEqual(events);
});

test.each([
  ['state a rol', 'similar names: role, term'],
  ['state b term', 'term never changes on b, only on a'],
])('break %s is rejected, because it could never stop', async (words, message) => {
  await expect(eventsMet(words)).rejects.toThrow(message);
});

test.each([
  ['1.2s', 1_200_000],
  ['50ms', 50_000],
  ['300us', 300],
  ['0.5ms', 500],
  ['2m', 120_000_000],
  ['12', undefined],
  ['ms', undefined],
  ['-1s', undefined],
  ['1 s', undefined],
])('%s is %s µs', (text, us) => {
  expect(durationUs(text)).toBe(us);
});
