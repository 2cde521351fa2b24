import { expect, test } from 'vitest';
import {
  NO_RECORDING,
  type CodeSite,
  type CodeStep,
} from '../../definitions/recording/recording.ts';
import { codeLines } from './code-lines.ts';

const siteOf = (line: number, kind: CodeSite['kind'] = 'call'): CodeSite => ({
  kind,
  file: 0,
  line,
  within: '',
  text: '',
});
const sites = [siteOf(1), siteOf(1), siteOf(2), siteOf(1, 'resume')];

function linesOf(steps: readonly CodeStep[]): string[] {
  const recording = { ...NO_RECORDING, sites, files: [{ path: 'a.ts', text: 'one\ntwo' }] };
  return codeLines(recording, steps).map(
    ({ text, results, times }) =>
      `${text} ${results.flatMap(({ values }) => values).join()} x${times}`,
  );
}

test('each execution of a line has its own values', () => {
  const steps = [0, 1, 2, 0].map((site, i): CodeStep => [site, String(i)]);

  expect(linesOf(steps)).toEqual(['one 0,1 x1', 'two 2 x1', 'one 3 x1']);
});

test("the result of a wait is not shown with the next round's call", () => {
  const steps = [3, 1, 2, 0].map((site, i): CodeStep => [site, String(i)]);

  expect(linesOf(steps)).toEqual(['one 0,1 x1', 'two 2 x1', 'one 3 x1']);
});

test('a long loop keeps its first rounds and its last', () => {
  const steps = [0, 0, 0, 0, 2, 0].map((site, i): CodeStep => [site, String(i)]);

  expect(linesOf(steps)).toEqual(['one 0 x1', 'one 1 x1', 'two 4 x1', 'one 5 x3']);
});
