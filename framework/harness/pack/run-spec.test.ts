import { expect, test } from 'vitest';
import { stepSpec, type Lesson } from './lesson.ts';
import { parseRunSpec } from '../live/parse-run-spec.ts';

const run = { scenario: 'lock/chaos', seed: '1' };

test('a link that names its bug as "specimen" enables that bug', () => {
  expect(parseRunSpec({ ...run, specimen: 'LK1' })).toEqual({ ...run, bug: 'LK1' });
});

test("a step can turn off a lesson's bug, whichever name each of them uses", () => {
  const steps = [{}, { bug: undefined }, { specimen: undefined }, { specimen: 'LK3' }].map(
    (change) => ({ act: '', say: '', change }),
  );
  for (const name of ['bug', 'specimen']) {
    const about = { name: '', title: '', source: '', text: '' };
    const lesson: Lesson = { ...about, run: { ...run, [name]: 'LK1' }, steps };
    const bugs = steps.map((_, i) => stepSpec(lesson, i).bug);
    expect(bugs).toEqual(['LK1', undefined, undefined, 'LK3']);
  }
});
