/** Tests values that a run can record, but that a file of the model may not have. */
import { expect, test } from 'vitest';
import { checkOperations, models, type CheckResult } from '../index.ts';
import type { AnyModel } from '../model/model.ts';
import { MALFORMED } from './unchecked.ts';

type Call = readonly [input: object, output: object];

function check(model: string | AnyModel, ...calls: Call[]): CheckResult<unknown, unknown> {
  const history = calls.map(([input, output], i) => ({
    ...{ clientId: 'c', call: 2 * i, return: 2 * i + 1 },
    ...{ input: { key: 'k', ...input }, output },
  }));
  return checkOperations(typeof model === 'string' ? models[model]! : model, history);
}

test.each<[string, Call, Call]>([
  ['set', [{ op: 'add', value: 'a' }, {}], [{ op: 'read' }, { values: 'a' }]],
  ['append-list', [{ op: 'append', value: 5 }, {}], [{ op: 'read' }, { values: 5 }]],
  ['append', [{ op: 'append', value: '5' }, {}], [{ op: 'get' }, { value: 5 }]],
  ['counter', [{ op: 'add', delta: 1 }, {}], [{ op: 'read' }, { value: '1' }]],
  ['counter', [{ op: 'add', delta: 1 }, {}], [{ op: 'add', delta: 1 }, { value: '2' }]],
])('for the model %s, %j followed by %j has a malformed result', (model, first, second) => {
  expect(check(model, first, second).violation).toMatchObject({ kind: MALFORMED, index: 1 });
});

test.each<[string, object, Call]>([
  ['set', { op: 'add', value: 'a' }, [{ op: 'read' }, { values: null }]],
  ['append', { op: 'append', value: 'a' }, [{ op: 'get' }, { value: null }]],
  ['counter', { op: 'add', delta: 1 }, [{ op: 'read' }, { value: null }]],
])('for the model %s, null is right only before %j', (model, write, read) => {
  expect(check(model, read, [write, {}]).verdict).toBe('ok');
  expect(check(model, [write, {}], read).verdict).toBe('illegal');
});

test.each<[string, object, string, unknown]>([
  ['append', { op: 'put', value: 'a' }, 'get', 'a'],
  ['counter', { op: 'add', delta: 1 }, 'read', 1],
])(
  'a copy of the model %s that starts as null reads null only at first',
  (name, write, op, value) => {
    const model = { ...models[name]!, init: () => null };
    const absent: Call = [{ op }, { value: null }];

    expect(check(model, absent, [write, {}], [{ op }, { value }]).verdict).toBe('ok');
    expect(check(model, [write, {}], absent).verdict).toBe('illegal');
  },
);

test.each<[string, (value: number) => Call[]]>([
  [
    'set',
    (value) => [
      [{ op: 'add', value: 2 }, {}],
      [{ op: 'add', value }, {}],
      [{ op: 'read' }, { values: [NaN, 2] }],
    ],
  ],
  [
    'register',
    (value) => [
      [{ op: 'write', value }, {}],
      [{ op: 'read' }, { value: NaN }],
    ],
  ],
  [
    'write-once-register',
    (value) => [
      [{ op: 'write', value }, { ok: true }],
      [{ op: 'read' }, { value: NaN }],
    ],
  ],
  [
    'log',
    (value) => [
      [{ op: 'append', value }, { index: 1 }],
      [{ op: 'read' }, { values: [NaN] }],
    ],
  ],
])('the model %s accepts a read of NaN only if NaN was written', (model, callsOf) => {
  expect(check(model, ...callsOf(NaN)).verdict).toBe('ok');
  expect(check(model, ...callsOf(1)).verdict).toBe('illegal');
});
