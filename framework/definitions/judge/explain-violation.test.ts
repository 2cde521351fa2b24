import { expect, test } from 'vitest';
import { checkOperations, lockModel, type LockInput } from '../../../porcupine-ts/index.ts';
import { ILLEGAL, type Model } from '../../../porcupine-ts/model/model.ts';
import { explainViolation, narrowed } from './explain-violation.ts';

/** Explains a sequential history of lock operations, each given as `OP OWNER`. */
function explain(calls: readonly string[]): string {
  const operations = calls.map((text, i) => {
    const [op, owner] = text.split(' ') as [LockInput['op'], string];
    const input = { op, name: 'l', owner };
    return { clientId: owner, input, output: {}, call: 2 * i, return: 2 * i + 1 };
  });
  const { violation } = checkOperations(lockModel, operations);
  return explainViolation(lockModel, operations, violation!);
}

test.each([
  [['acquire a', 'acquire b'], 'client b acquired lock "l" while client a still held it'],
  [['acquire a', 'acquire a'], 'client a acquired lock "l" while it still held it'],
  [['acquire a', 'release b'], 'client b released lock "l" while client a held it'],
  [['acquire a', 'release a', 'release a'], 'client a released lock "l", which was not held'],
])('%j is explained as: %s', (calls, expected) => {
  expect(explain(calls)).toBe(expected);
});

test('a violation cites the last operations that have changed the right result', () => {
  /** Appends a letter, or counts the occurrences of one if the operation has an output. */
  const model: Model<string, string, number | null> = {
    name: 'letters',
    init: () => '',
    step(text, letter, count) {
      if (typeof count !== 'number') return text + letter;
      return count === text.split(letter).length - 1 ? text : ILLEGAL;
    },
    describeMismatch: (text, letter) => `the count would be ${text.split(letter).length - 1}`,
  };
  const operations = ['a', 'a', 'b', 'a', 'a', 'b', 'a'].map((input, i) => ({
    ...{ clientId: i, input, output: i === 6 ? 9 : null },
    ...{ call: 2 * i, return: 2 * i + 1 },
  }));
  const { violation } = checkOperations(model, operations);

  expect(narrowed(model, operations, violation!)).toMatchObject({
    index: 6,
    operations: [1, 3, 4],
    attempt: { prefix: [1, 3, 4] },
  });
});
