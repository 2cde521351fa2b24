import { expect, test } from 'vitest';
import type { Lesson, LessonStep } from '../../../framework/pack/lesson.ts';
import { rewindNotice } from './rewind.ts';

test.each<[Partial<LessonStep>, string | undefined]>([
  [{ windowMs: [200, 300] }, undefined],
  [{ windowMs: [150, 300] }, 'Rewound to 0.150 s'],
  [{ windowMs: [150, 300], change: { bug: 'R2' } }, 'Starting over'],
])('after a step that ends at 200 ms, %j has the notice %s', (second, notice) => {
  const first: LessonStep = { act: '', say: '', windowMs: [100, 200] };
  const run = { scenario: 'raft/quiet', seed: '1' };
  const steps = [first, { ...first, ...second }];
  const lesson: Lesson = { name: '', title: '', source: '', text: '', run, steps };

  expect([0, 1].map((step) => rewindNotice(lesson, step))).toEqual([undefined, notice]);
});
