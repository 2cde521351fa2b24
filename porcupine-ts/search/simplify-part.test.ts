import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import { models } from '../models/index.ts';

type Call = readonly [input: object, output?: object];

/** Builds a sequential history. Calls without an output are pending. */
function historyOf(calls: readonly Call[]): Operation<unknown, unknown>[] {
  return calls.map(([input, output], index) => ({
    clientId: index,
    call: 2 * index,
    input,
    ...(output === undefined ? {} : { output, return: 2 * index + 1 }),
  }));
}

const pending = (count: number, inputOf: (value: number) => object): Call[] =>
  Array.from({ length: count }, (_, index) => [inputOf(1000 + index)]);

describe('unobserved pending operations cost almost nothing', () => {
  const write = (value: number): object => ({ op: 'write', value });
  const wrote: readonly Call[] = [1, 2, 2, 3].map((value) => [write(value), {}]);
  const refused: Call = [{ op: 'cas', from: 7, to: 8 }, { ok: false }];

  test.each<[string, readonly Call[], (value: number) => object, Call]>([
    ['register', wrote, write, [{ op: 'read' }, { value: 2 }]],
    ['cas-register', wrote, write, [{ op: 'read' }, { value: 2 }]],
    ['cas-register', [...wrote, refused], write, [{ op: 'read' }, { value: 2 }]],
    [
      'append-list',
      [
        [{ op: 'append', value: 1 }, {}],
        [{ op: 'append', value: 1 }, {}],
      ],
      (value) => ({ op: 'append', value }),
      [{ op: 'read' }, { values: [1] }],
    ],
    [
      'set',
      [[{ op: 'add', value: 1 }, {}]],
      (value) => ({ op: 'add', value }),
      [{ op: 'read' }, { values: [] }],
    ],
    [
      'queue',
      [[{ op: 'enqueue', value: 1 }, {}]],
      (value) => ({ op: 'enqueue', value }),
      [{ op: 'dequeue' }, { value: null }],
    ],
    [
      'lock',
      [[{ op: 'acquire', name: 'l', owner: 'a' }, {}]],
      (value) => ({ op: 'acquire', name: 'l', owner: String(value) }),
      [{ op: 'acquire', name: 'l', owner: 'b' }, {}],
    ],
  ])('%s', (name, before, unseen, impossible) => {
    const model = models[name]!;
    const history = historyOf([...before, ...pending(200, unseen), impossible]);
    const { verdict, violation } = checkOperations(model, history, { maxSteps: 20_000 });
    expect(verdict).toBe('illegal');
    expect(violation?.partitionOperations).toBe(history.length);
    const possible = checkOperations(model, history.slice(0, -1), { maxSteps: 20_000 });
    expect(possible.verdict).toBe('ok');
  });

  test('observed pending operations still count', () => {
    const history = historyOf([
      ...wrote,
      ...pending(20, write),
      [{ op: 'read' }, { value: 1003 }],
      [{ op: 'read' }, { value: 2 }],
    ]);
    expect(checkOperations(models['register']!, history.slice(0, -1)).verdict).toBe('ok');
    expect(checkOperations(models['register']!, history).verdict).toBe('illegal');
  });

  test('a verbose check still lists the omitted operations', () => {
    const history = historyOf([...wrote, ...pending(3, write), [{ op: 'read' }, { value: 2 }]]);
    const { parts } = checkOperations(models['register']!, history, { verbose: true });
    expect(parts![0]!.operations).toEqual([...history.keys()]);
  });
});
