import { expect, test } from 'vitest';
import { strictMap, strictValue } from '../../framework/definitions/define/strict-values.ts';
import { stateJson } from './state-json.ts';

test('a state has the JSON whose hash saved plans contain, and a shared part is read once', () => {
  let reads = 0;
  const entry = {
    value: 'a "b"',
    get version() {
      return (reads++, 1);
    },
  };
  const stateWith = (...keys: string[]): object => {
    const entries = strictMap(new Map(keys.map((key) => [key, entry])));
    return strictValue({ id: 's0', votedFor: undefined, list: [1, undefined], entries, stateWith });
  };
  const states = [stateWith('x'), stateWith('x', 'y')];
  const texts = states.map(stateJson);

  expect(reads).toBe(1);
  expect(texts).toEqual(
    states.map((state) => JSON.stringify(state, (_, one) => (one instanceof Map ? [...one] : one))),
  );
});
