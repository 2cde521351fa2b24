import { expect, test } from 'vitest';
import { CORRECT, multipleChoice } from './multiple-choice.ts';

test('keeps the order of the options, and explains the wrong ones', () => {
  expect(multipleChoice('Who?', { s1: 'It is down.', s0: CORRECT })).toEqual({
    question: 'Who?',
    options: ['s1', 's0'],
    answer: 's0',
    whyNot: { s1: 'It is down.' },
  });
});

test('rejects a question without exactly one correct option', () => {
  expect(() => multipleChoice('Who?', { s0: 'No.' })).toThrow('"Who?" has 0 correct options');
  expect(() => multipleChoice('Who?', { s0: CORRECT, s1: CORRECT })).toThrow('has 2 correct');
});
