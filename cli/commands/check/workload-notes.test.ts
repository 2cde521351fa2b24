import { expect, test } from 'vitest';
import { models } from '../../../porcupine-ts/index.ts';
import { workloadNotes } from './workload-notes.ts';

test('a stale read of an eventually consistent workload is not reported as a violation', () => {
  const file = 'store/g-set/latest/history.edn';
  expect(() => workloadNotes(file, models['set']!)).toThrow('in the folder of a g-set test');
});

test('a violation of a set or counter from elsewhere gets a warning', () => {
  expect(workloadNotes('history.edn', models['counter']!)[0]?.message).toContain('pn-counter');
  expect(workloadNotes('history.edn', models['register']!)).toEqual([]);
});
