import { expect, test } from 'vitest';
import type { Recording } from '../../definitions/recording/recording.ts';
import { pageRecording } from './page-recording.ts';

const recording: Recording = {
  files: ['a.ts', 'b.ts', 'unused.ts'].map((path) => ({ path, text: '0123456789' })),
  sites: [0, 1].map((file) => ({ kind: 'call', file, line: 1, within: '', text: 'f()' })),
  events: [1, 2, 3, 4, 5].map((event) => ({ event, steps: [[event === 2 ? 1 : 0]] })),
};

test('a page has no text of a file in which nothing ran', () => {
  const { files, events, problems } = pageRecording(recording, new Set());

  expect(files.map(({ text }) => text.length)).toEqual([10, 10, 0]);
  expect(events).toEqual(recording.events);
  expect(problems).toEqual([]);
});

test('a large recording keeps the story and the latest events, and says what it dropped', () => {
  const limits = { steps: 2 * JSON.stringify(recording.events[0]).length, source: 15 };
  const { files, events, problems } = pageRecording(recording, new Set([2]), undefined, limits);

  expect(events.map(({ event }) => event)).toEqual([2, 4, 5]);
  expect(files.map(({ text }) => text.length)).toEqual([0, 10, 0]);
  expect(problems).toEqual([
    expect.stringContaining('lacks the code of some events up to 3'),
    expect.stringContaining('only the lines of a.ts that ran'),
  ]);
});

test('a stall keeps the events with which its progress has ended', () => {
  const limits = { steps: 3 * JSON.stringify(recording.events[0]).length, source: 100 };
  const { events } = pageRecording(recording, new Set(), 2, limits);

  expect(events.map(({ event }) => event)).toEqual([1, 2, 5]);
});
