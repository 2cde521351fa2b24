import { describe, expect, test } from 'vitest';
import { CrashSignal } from '../sim/index.ts';
import type { Application } from './contract.ts';
import { bucketsOf } from './pairs.ts';
import { badLines } from './records.ts';
import { withSplitInErrors, copyable, mapOf, RecordError, reduceOf } from './user-code.ts';

/** Builds an application that ignores the types, as plain JavaScript can. */
function untyped(map: unknown, reduce?: unknown): Application {
  return { map: () => map, reduce: () => reduce } as unknown as Application;
}

const split = { file: 'notes.txt' };

describe("an application's result", () => {
  test.each([
    [5, 'map must return a list of {key, value} objects, but it returned 5'],
    [undefined, 'map must return a list of {key, value} objects, but it returned undefined'],
    [[{ key: 'k', value: 1 }], 'must be strings, but map returned {"key":"k","value":1}'],
    [['k'], 'must be strings, but map returned "k"'],
    [[undefined], 'must be strings, but map returned undefined'],
  ])('map: %j is rejected with the value and the file', async (given, why) => {
    const found = mapOf(untyped(given), split, '');
    await expect(found).rejects.toThrow(/^map of notes\.txt: /);
    await expect(found).rejects.toThrow(why);
  });

  test.each([
    ['k', 5, 'reduce must return a string, but it returned 5'],
    ['k', undefined, 'reduce must return a string, but it returned undefined'],
    ['k', 'two\nlines', 'must not contain line breaks'],
    ['two\nlines', 'v', 'must not contain line breaks'],
  ])('reduce of %j: %j is rejected with the value and the key', async (key, given, why) => {
    const found = reduceOf(untyped([], given), key, ['v']);
    await expect(found).rejects.toThrow(`reduce of ${JSON.stringify(key)}: `);
    await expect(found).rejects.toThrow(why);
  });

  test.each([
    [{ combine: () => 7 }, /combine must return a string, but it returned 7/],
    [{ partition: () => 2 }, /partition\("k", 2\) returned 2; expected an integer from 0 to 1/],
  ])('%o: the error names the map task and has no internal stack frames', (parts, why) => {
    const app = { ...untyped([]), ...parts } as unknown as Application;
    const place = (): unknown => bucketsOf([{ key: 'k', value: 'v' }], app, 2);

    expect(() => withSplitInErrors(split, place)).toThrow(RecordError);
    expect(() => withSplitInErrors(split, place)).toThrow(why);
    expect(() => withSplitInErrors(split, place)).toThrow(
      expect.objectContaining({ split, stack: expect.not.stringContaining('    at ') }),
    );
  });

  test('a node crash inside the application is not an application error', async () => {
    const crash = (): never => {
      throw CrashSignal.instance;
    };
    const app: Application = { map: crash, reduce: crash };

    await expect(mapOf(app, split, 'a line')).rejects.toBe(CrashSignal.instance);
    await expect(reduceOf(app, 'k', ['v'])).rejects.toBe(CrashSignal.instance);
    await expect(badLines(app, 'notes.txt', 'a line')).rejects.toBe(CrashSignal.instance);
    const sorted = Promise.resolve().then(() => withSplitInErrors(split, crash));
    await expect(sorted).rejects.toBe(CrashSignal.instance);
  });

  test.each(['text', null, undefined, { message: 5 }])('%j may be thrown', async (thrown) => {
    const app: Application = {
      map: () => Promise.reject(thrown),
      reduce: () => '',
    };

    await expect(mapOf(app, split, '')).rejects.toThrow(`map of notes.txt: ${String(thrown)}`);
    await expect(mapOf(app, split, '')).rejects.toBeInstanceOf(RecordError);
  });

  test('map may return an array, a generator or a promise of either', async () => {
    const pairs = [{ key: 'k', value: 'v' }];
    expect(await mapOf(untyped(pairs), split, '')).toEqual(pairs);
    expect(await mapOf(untyped(pairs.values()), split, '')).toEqual(pairs);
    expect(await mapOf(untyped(Promise.resolve(pairs)), split, '')).toEqual(pairs);
    expect(await reduceOf(untyped([], Promise.resolve('r')), 'k', [])).toBe('r');
  });
});

test('copyable keeps all methods of a class instance', () => {
  class Own {
    #sign = '+';
    map = (): [] => [];
    reduce(_key: string, values: readonly string[]): string {
      return values.join(this.#sign);
    }
    combine(_key: string, values: readonly string[]): string {
      return values.join(this.#sign);
    }
    partition(key: string): number {
      return key.length + this.#sign.length;
    }
  }
  const app = { ...copyable(new Own()) };

  expect([app.reduce('', ['1', '2']), app.combine!('', ['1', '2'])]).toEqual(['1+2', '1+2']);
  expect(app.partition!('ab', 9)).toBe(3);
  expect(copyable({ map: () => [], reduce: () => '' })).not.toHaveProperty('combine');
});
