import { beforeEach, expect, test } from 'vitest';
import {
  ENDLESS_CODE,
  evaluateGuarded,
  followStatements,
  lastStatement,
  resetLoopGuard,
} from './loop-guard.ts';

beforeEach(resetLoopGuard);

const compile = (...lines: string[]): (() => unknown) =>
  evaluateGuarded(`(function () {${lines.join('\n')}\n})`, 'test.js') as () => unknown;

test('guarded code keeps its meaning', () => {
  const run = compile(
    '"use strict"; let n = 0',
    'if (n === 0) for (const a of [1, 2]) for (const b of [3, 4]) n += a * b; else n = -1',
    'do n++; while (n < 23)',
    'return [n, this];',
  );
  expect(run()).toEqual([23, undefined]);
});

test('a statement is reported before it first runs', async () => {
  const lines: number[] = [];
  const run = compile('let n = 0;', 'while (n < 3) {', 'n++;', '}', 'null.fails;', 'n++;');
  const followed = followStatements(
    ({ line }) => void lines.push(line),
    async () => run(),
  );
  await expect(followed).rejects.toThrow(TypeError);
  expect([...new Set(lines)]).toEqual([1, 2, 3, 5]);
  expect(lastStatement()?.line).toBe(5);
});

test('an endless loop is stopped, even if it catches the error', () => {
  expect(compile('for (;;) try { for (;;); } catch {}')).toThrow(ENDLESS_CODE);
});
