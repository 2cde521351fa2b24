import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { type GradeRow, unjudged } from '../grade-rows.ts';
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

test.each([
  ['pass', undefined],
  ['violation', 'failed'],
])('a test without points and with the verdict %s has the status %s', (verdict, status) => {
  const fields = { part: '3A', test: 'a', ran: 1, seeds: 1, failures: [], remark: 'why' };
  const rows = [{ ...fields, verdict, isUnscored: true } as unknown as GradeRow];
  const grade = { ...interrupted, isInterrupted: false };
  const text = gradescopeResults({ grade, rows, report: '', adapt: (one) => one, width: 100 });
  const { tests } = JSON.parse(text) as { tests: { max_score: number; status?: string }[] };

  expect(tests.map((one) => [one.max_score, one.status])).toEqual([[0, status]]);
});

test("the autograder's image installs a Node.js that the package accepts", () => {
  const versionIn = (file: string, pattern: RegExp): string =>
    pattern.exec(readFileSync(packageFile(file), 'utf8'))![1]!;
  const installed = versionIn('examples/course/gradescope/setup.sh', /^version=v([\d.]+)$/m);
  const oldest = versionIn('package.json', /"node": ">=([\d.]+)"/);

  expect(installed.localeCompare(oldest, 'en', { numeric: true })).toBeGreaterThanOrEqual(0);
});
