import { expect, test } from 'vitest';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { explainWrongError } from './wrong-error.ts';

type Step = readonly [input: object, output: object];

const put = (value: string, version: number, err: string): Step => [
  { op: 'put', key: 'k', value, version },
  { err },
];
const get = (value: string, version: number): Step => [
  { op: 'get', key: 'k' },
  { err: 'OK', value, version },
];

function explain(...steps: Step[]): string | undefined {
  return explainWrongError(
    steps.map(([input, output], id) => {
      const times = { invoked: 2 * id, completed: 2 * id + 1 };
      return { id, client: 'c0', status: 'ok', input, output, ...times } as HistoryLine;
    }),
  );
}

test('a put to a key that does not exist must return ErrNoKey', () => {
  expect(explain(put('a', 2, 'ErrVersion'), put('b', 0, 'OK'))).toContain('should return ErrNoKey');
  expect(explain(put('b', 0, 'ErrMaybe'), put('a', 2, 'ErrVersion'))).toBeUndefined();
});

test('a put whose value is read must not have returned ErrVersion', () => {
  expect(explain(put('a', 0, 'ErrVersion'), get('a', 1))).toContain('must return ErrMaybe');
  expect(explain(put('a', 0, 'OK'), put('a', 0, 'ErrVersion'), get('a', 1))).toBeUndefined();
});
