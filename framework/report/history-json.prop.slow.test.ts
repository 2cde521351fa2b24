/** Compares the verdict of a run with that of its saved history, for loosely written results. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { openRecorded } from '../../porcupine-ts/formats/recorded/recorded-file.ts';
import { checkOperations, models, siftJsonl, type AnyModel } from '../../porcupine-ts/index.ts';
import type { HistoryLine } from '../definitions/define/history.ts';
import { checkHistory } from '../definitions/judge/check-history.ts';
import { readHistoryFile } from '../definitions/judge/read-history-file.ts';
import { historyJson } from './history-json.ts';

const value = fc.constantFrom<unknown>('a', 'b', 0, 1n, Infinity, NaN, null, undefined, [
  undefined,
]);
const text = fc.constantFrom('a', 'b', '');
const version = fc.constantFrom(0, 1, 2);
const loose = fc.constantFrom<unknown>(
  true,
  false,
  'OK',
  undefined,
  null,
  {},
  { ok: false },
  { error: 'timeout' },
  { err: 'refused' },
);
const call = (input: object, output: fc.Arbitrary<unknown>): fc.Arbitrary<[object, unknown]> =>
  fc.tuple(fc.record(input), fc.oneof({ arbitrary: output, weight: 3 }, loose));
const is = fc.constant;

const CALLS = {
  register: fc.oneof(
    call({ op: is('write'), value }, fc.constantFrom<unknown>({}, true)),
    call({ op: is('read') }, fc.oneof(value, fc.record({ value }), is({ value: undefined }))),
  ),
  counter: fc.oneof(
    call({ op: is('add'), delta: is(1) }, fc.constantFrom({}, { value: undefined })),
    call({ op: is('read') }, fc.oneof(version, fc.record({ value: fc.oneof(version, value) }))),
  ),
  set: fc.oneof(
    call({ op: is('add'), value: text }, is({})),
    call({ op: is('read') }, fc.record({ values: fc.constantFrom(['a'], [], undefined, null, 5) })),
  ),
  'versioned-kv': fc.oneof(
    call(
      { op: is('put'), key: is('k'), value: text, version },
      fc.constantFrom<unknown>('OK', 'ErrVersion', { err: 'OK' }),
    ),
    call(
      { op: is('get'), key: is('k') },
      fc.record({ value: text, version, err: fc.constantFrom('OK', 'ErrNoKey') }),
    ),
  ),
};

function linesOf(calls: readonly [object, unknown][]): HistoryLine[] {
  return calls.map(([input, output], id) => ({
    ...{ id, client: 'c', status: 'ok', input, output },
    ...{ invoked: 2 * id, completed: 2 * id + 1, invokedUs: id, completedUs: id },
  }));
}

function verdictOfFile(model: AnyModel, lines: readonly string[]): string {
  const header = { format: 1, kind: 'history', scenario: 'own', seed: '1', model: model.name };
  const file = openRecorded([JSON.stringify(header), ...lines].join('\n'));
  const passes = (key: Parameters<typeof checkOperations>[1]): boolean =>
    checkOperations(model, key, { closedMaybe: true }).verdict === 'ok';
  const { history, failed = [] } = readHistoryFile(file, {
    format: 'jsonl',
    model,
    isChosen: false,
    sift: model.name === 'versioned-kv' ? (all) => siftJsonl(all, passes) : undefined,
  });
  return checkHistory({ model, history, failed, algorithm: 'auto', limits: () => ({}) }).result
    .verdict;
}

test.each(Object.entries(CALLS))(
  "a saved history of a %s has its run's verdict",
  async (name, calls) => {
    const model = models[name]!;
    const verdicts = new Set<string>();
    const property = fc.property(fc.array(calls, { minLength: 1, maxLength: 3 }), (drawn) => {
      const lines = linesOf(drawn);
      const { verdict } = checkOperations(model, lines, { closedMaybe: true });
      verdicts.add(verdict);
      expect(verdictOfFile(model, lines.map(historyJson))).toBe(verdict);
    });

    await fc.assert(property, { numRuns: 1000 });
    expect(verdicts).toEqual(new Set(['ok', 'illegal', 'unknown']));
  },
);

test('an edited history keeps the order of timestamps that a number cannot hold', () => {
  const lines = linesOf([
    [{ op: 'write', value: 1 }, {}],
    [{ op: 'read' }, { value: null }],
  ]).map((line) =>
    historyJson({ ...line, client: `c${line.id}` }).replaceAll(
      /(?<="(invoked|completed)":)/g,
      '170000000000000000',
    ),
  );

  expect(verdictOfFile(models['register']!, lines)).toBe('illegal');
});

test('a line whose input the model cannot read is named', () => {
  const lines = linesOf([[null!, {}]]).map(historyJson);

  expect(() => verdictOfFile(models['versioned-kv']!, lines)).toThrow(
    'line 2: input: expected an object',
  );
});
