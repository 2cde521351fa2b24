import { expect, test } from 'vitest';
import { copyData } from './copy-data.ts';

test('a copy is equal, and shares no collection with its original', () => {
  const item = { n: 1 };
  const data = { list: [item], map: new Map([['k', item]]), set: new Set([item]) };
  const copy = copyData(Object.freeze({ ...data, bytes: new Uint8Array(1) }));
  expect(copy).toEqual({ ...data, bytes: new Uint8Array(1) });

  copy.list[0]!.n++;

  expect(item.n).toBe(1);
  expect([copy.map.get('k'), ...copy.set]).toEqual([{ n: 2 }, { n: 2 }]);
});

test('a copy preserves a cycle, a missing prototype and an instance of a class', () => {
  const instance = new (class {
    n = 1;
  })();
  const data = Object.assign(Object.create(null) as Record<string, unknown>, { instance });
  data['self'] = data;
  const copy = copyData(data);

  expect(copy).not.toBe(data);
  expect(copy['self']).toBe(copy);
  expect(Object.getPrototypeOf(copy)).toBeNull();
  expect(copy.instance).toBe(instance);
});
