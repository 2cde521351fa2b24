import { expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../../../sim/index.ts';
import type { CodeSite } from '../../../../framework/definitions/recording/recording.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { sleepBefore } from './preceding-sleep.ts';

/** A step: its event, its parent, its site's kind and text, and the source of what it reads. */
type Step = [
  event: number,
  parent: number | undefined,
  CodeSite['kind'],
  string,
  from?: number | undefined,
];

/** Two loops wake in the event in which a handler replies. The ID of a step is its index. */
function citedSleep(sender: number | undefined): string | undefined {
  const steps: Step[] = [
    [1, undefined, 'function', 'Put()'],
    [1, 0, 'wait', '<-done'],
    [2, -1, 'resume', 'time.Sleep(flushInterval)'],
    [2, -1, 'call', 'go notify()'],
    [2, 3, 'function', 'notify()'],
    [2, 4, 'wait', 'done <- true'],
    [2, -2, 'resume', 'time.Sleep(tickInterval)'],
    [2, 0, 'resume', '<-done'],
    [2, 0, 'variable', '<-done', sender],
  ];
  const sites = steps.map(([, , kind, text]) => {
    return { kind, text, awaits: text.includes('Sleep') ? 'timer' : undefined };
  });
  const events = [1, 2].map((event) => {
    const own = [...steps.entries()].filter(([, step]) => step[0] === event);
    const dependencies = own.map(([id, [, parent, , , from]]) => ({
      id,
      parent,
      reads: [{ from }],
    }));
    return { event, node: 's', steps: own.map(([id]) => [id]), dependencies };
  });
  const reply = { label: 'Put.reply', from: 's', to: 'c', n: 0 };
  const records: TraceRecord[] = [
    { event: 1, cause: 1, timeUs: 0, kind: 'message', node: 's', label: 'Put' },
    { event: 2, cause: 2, timeUs: 100_000, kind: 'wake', node: 's', label: '' },
    { event: 2, cause: 2, timeUs: 100_000, kind: 'send', node: 's', ...reply, replyTo: 1 },
    { event: 3, cause: 2, timeUs: 101_000, kind: 'answer', node: 'c', ...reply },
  ];
  const trace = new Trace();
  for (const record of records) trace.record(record);
  const traced = { trace, recording: { sites, events } } as unknown as ConvertedTrace;
  return sleepBefore(traced, [records[1]!, records[3]!])?.site.text;
}

test('cites the sleep that has led to a reply, and none if the link is not recorded', () => {
  expect(citedSleep(5)).toBe('time.Sleep(flushInterval)');
  expect(citedSleep(undefined)).toBeUndefined();
});
