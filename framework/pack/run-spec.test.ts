import { expect, test } from 'vitest';
import { stepSpec, type Lesson } from './lesson.ts';
import { parseRunSpec } from '../loader/live/parse-run-spec.ts';

const run = { scenario: 'lock/chaos', seed: '1' };

test('a link that names its bug as "specimen" enables that bug', () => {
  expect(parseRunSpec({ ...run, specimen: 'LK1' })).toEqual({ ...run, bug: 'LK1' });
});

test("a step can turn off or replace a lesson's bug", () => {
  const steps = [{}, { bug: undefined }, { bug: 'LK3' }].map((change) => ({
    act: '',
    say: '',
    change,
  }));
  const about = { name: '', title: '', source: '', text: '' };
  const lesson: Lesson = { ...about, run: { ...run, bug: 'LK1' }, steps };

  expect(steps.map((_, i) => stepSpec(lesson, i).bug)).toEqual(['LK1', undefined, 'LK3']);
});
