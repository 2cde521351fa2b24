import { expect, test } from 'vitest';
import { intermediateName, outputName, temporaryName } from './names.ts';

test('no two tasks or attempts share a file', () => {
  const numbers = [1, 11];
  const names = numbers.flatMap((task) => [
    outputName(task),
    ...numbers.flatMap((attempt) => [
      temporaryName(task, attempt),
      ...numbers.map((reduce) => intermediateName(task, attempt, reduce)),
    ]),
  ]);

  expect(new Set(names).size).toBe(names.length);
});
