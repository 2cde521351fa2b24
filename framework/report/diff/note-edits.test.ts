import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../sim/index.ts';
import { noteEdits } from './note-edits.ts';

const note = (text: string): TraceRecord => ({ kind: 'log', text }) as unknown as TraceRecord;

test('a record that is inserted before 500 shared ones is the only difference', () => {
  const shared = Array.from({ length: 500 }, (_, i) => note(String(i)));
  const edits = noteEdits(shared, [note('new'), ...shared]);

  expect(edits).toEqual([{ b: note('new') }, ...shared.map((one) => ({ a: one, b: one }))]);
});

test('a changed record is removed before its replacement is added', () => {
  expect(noteEdits([note('a')], [note('b')])).toEqual([{ a: note('a') }, { b: note('b') }]);
});
