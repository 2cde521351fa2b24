import { expect, test } from 'vitest';
import { unjudged } from '../grade-rows.ts';
import { gradeOf } from '../score.ts';
import { gradescopeResults } from './node-gradescope.ts';

const interrupted = gradeOf({
  file: 'kv.ts',
  outcomes: [],
  kinds: [],
  remarks: [],
  elapsedMs: 0,
  isInterrupted: true,
  isNondeterministic: false,
});

test.each([
  ['was interrupted', interrupted],
  ['could not start', unjudged('kv.go', 'Go is not installed')],
])('Gradescope gets no score if grading %s', (_, grade) => {
  const results: unknown = JSON.parse(
    gradescopeResults({ grade, rows: [], report: '', adapt: (text) => text, width: 100 }),
  );

  expect(results).not.toHaveProperty('score');
  expect(results).toHaveProperty('output', expect.stringContaining('was not graded'));
});
