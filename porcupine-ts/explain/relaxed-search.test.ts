import { expect, test } from 'vitest';
import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { buildTimeline } from '../history/timeline.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { counterModel } from '../models/counter.ts';
import { searchRelaxed } from './relaxed-search.ts';

const partOf = <I, O>(operations: readonly Operation<I, O>[]): Part<I, O> => ({
  key: '',
  operations,
  indices: Int32Array.from(operations.keys()),
  timeline: buildTimeline(operations),
});

/** Wraps a model to count its calls. */
function counting<S, I, O>(model: Model<S, I, O>): { model: Model<S, I, O>; asked: () => number } {
  let count = 0;
  const step: typeof model.step = (state, input, output) => {
    count++;
    return model.step(state, input, output);
  };
  return { model: { ...model, step }, asked: () => count };
}

test('visiting many candidates counts towards the step limit', () => {
  const adds = Array.from({ length: 1000 }, (_, index) => {
    return { clientId: index, call: 0, return: 1, input: { op: 'add', delta: 1 } as const };
  });
  const { model, asked } = counting(counterModel);
  // All 1,000 operations overlap. Before the search starts, it lists the operations in progress at
  // each return, which is half a million entries. That work alone exceeds the limit of 7,000 steps.
  expect(searchRelaxed(model, partOf(adds), 7000)).toEqual({ isIllegal: false, steps: 7000 });
  expect(asked()).toBe(0);
  searchRelaxed(model, partOf(adds), 9000);
  expect(asked()).toBeGreaterThan(0);
});

test('used pending operations and long states count towards the step limit', () => {
  const text: Model<string, string, string> = {
    name: 'text',
    init: () => '',
    step: (state, input) => state + input,
  };
  const askedWithin = (word: string): number => {
    const calls = Array.from({ length: 500 }, (_, index) => {
      return { clientId: index, call: 0, input: word };
    });
    const last = { clientId: 'last', call: 1, return: 2, input: 'b', output: '' };
    const { model, asked } = counting({
      ...text,
      step: (state, input, output) =>
        output === undefined ? text.step(state, input, output) : ILLEGAL,
    });
    searchRelaxed(model, partOf<string, string>([...calls, last]), 2000);
    return asked();
  };
  // With short states, the step limit allows hundreds of calls of the model. With states of
  // thousands of characters, it allows far fewer.
  expect(askedWithin('a')).toBeGreaterThan(200);
  expect(askedWithin('a'.repeat(1000))).toBeLessThan(100);
});
