import { expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import type { MessageWords, Sent, View } from '../../pack/view.ts';
import type { Revealed } from '../../definitions/define/revealed.ts';
import { labelMessages } from './message-labels.ts';

const views = (words: Record<string, MessageWords>): View[] => [
  { kind: 'log', name: 'log', title: 'Log', marks: [], group: 'term' },
  { kind: 'table', name: 'keys', title: 'Keys', key: 'key', columns: [] },
  { kind: 'messages', words },
];

/** A trace in which `a` sends a request and `b` replies three events later. */
function asked(question: unknown, answer: unknown): Trace {
  const trace = new Trace();
  const note = (record: Partial<TraceRecord>): void =>
    trace.record({
      event: 1,
      cause: record.event ?? 1,
      timeUs: 0,
      kind: 'send',
      label: '',
      ...record,
    });
  const request = { from: 'a', to: 'b', label: 'ask', n: 0, payload: question };
  note({ event: 1, node: 'a', ...request });
  note({ event: 2, cause: 1, kind: 'message', node: 'b', ...request });
  note({ event: 3, cause: 2, kind: 'timer', node: 'b' });
  note({ event: 3, from: 'b', to: 'a', label: 'ask.reply', n: 0, replyTo: 2, payload: answer });
  note({ event: 3, kind: 'state', node: 'b', payload: { role: 'leader' } });
  return trace;
}

test('a reply is labelled with its request and the state of its sender', () => {
  const revealed = (view: string, event: number, change: unknown): Revealed => {
    return { event, timeUs: 0, view, node: 'b', change };
  };
  const told = [
    revealed('log', 1, {
      base: 0,
      from: 1,
      entries: [
        [1, 'x'],
        [2, 'y'],
      ],
    }),
    revealed('log', 2, { base: 0, from: 2, entries: [] }),
    revealed('keys', 3, [{ row: 'k', cells: { version: 4 } }]),
    revealed('keys', 4, []),
  ];
  const words = { 'ask.reply': (answer: number, sent: Sent) => JSON.stringify([answer, sent]) };
  const { labels, remarks } = labelMessages(asked('why?', 42).toColumns(), told, views(words));
  expect(remarks).toEqual([]);
  expect([...labels.keys()]).toEqual([3]);
  expect(JSON.parse(labels.get(3)!.short)).toEqual([
    42,
    {
      from: 'b',
      to: 'a',
      request: 'why?',
      sender: { role: 'leader', log: { index: 1, group: 1 }, keys: { k: { version: 4 } } },
    },
  ]);
});

test('a label function that fails produces a warning instead of a label', () => {
  const words: Record<string, MessageWords> = {
    ask: ({ term }: { term: number }) => `term ${term}`,
    'ask.reply': ({ entries }: { entries: string[] }) => `${entries.length} entries`,
  };
  const { labels, remarks } = labelMessages(asked({ t: 1 }, {}).toColumns(), [], views(words));
  expect(labels.size).toBe(0);
  expect(remarks).toEqual([
    'Cannot label ask messages: "term undefined".',
    expect.stringMatching(/^Cannot label ask.reply messages: TypeError: .*length/),
  ]);
});

test('binary payloads from other languages are not labelled', () => {
  const words = { ask: () => 'never' };
  expect(labelMessages(asked('\0\u0001', 1).toColumns(), [], views(words))).toMatchObject({
    labels: new Map(),
    remarks: [],
  });
});
