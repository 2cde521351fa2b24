/** Compares the verdict of a run with that of its saved history, for loosely written results. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { openRecorded } from '../../porcupine-ts/formats/recorded/recorded-file.ts';
import { checkOperations, models, type AnyModel } from '../../porcupine-ts/index.ts';
import type { HistoryLine } from '../definitions/define/history.ts';
import { checkHistory } from '../definitions/judge/check-history.ts';
import { readHistoryFile } from '../definitions/judge/read-history-file.ts';
import { historyJson } from './history-json.ts';

const value = fc.constantFrom<unknown>('a', 'b', 0, 1n, Infinity, null, new Set([1]), new Set([2]));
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
    call({ op: is('add'), delta: is(1) }, is({})),
    call({ op: is('read') }, fc.oneof(version, fc.record({ value: fc.option(version) }))),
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

function verdictOfFile(model: AnyModel, lines: readonly HistoryLine[]): string {
  const header = { format: 1, kind: 'history', scenario: 'own', seed: '1', model: model.name };
  const file = openRecorded([JSON.stringify(header), ...lines.map(historyJson)].join('\n'));
  const { history, failed = [] } = readHistoryFile(file, {
    format: 'jsonl',
    model,
    isChosen: false,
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
      expect(verdictOfFile(model, lines)).toBe(verdict);
    });

    await fc.assert(property, { numRuns: 1000 });
    expect(verdicts).toEqual(new Set(['ok', 'illegal', 'unknown']));
  },
);
