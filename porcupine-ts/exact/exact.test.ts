import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { appendListModel, type AppendListInput } from '../models/append-list.ts';
import { appendModel, type AppendInput } from '../models/append.ts';
import {
  casRegisterModel,
  type CasRegisterInput,
  type CasRegisterOutput,
} from '../models/cas-register.ts';
import { createLogModel, logModel, type LogInput } from '../models/log.ts';
import { registerModel, type RegisterInput } from '../models/register.ts';
import { writeOnceRegisterModel, type WriteOnceInput } from '../models/write-once-register.ts';
import { done, pending } from '../testing/build-history.ts';

/**
 * Checks an illegal history and returns the explanation of its violation. Asserts that a
 * model-specific algorithm found the violation without a search.
 */
function reasonOf<S, I, O>(model: Model<S, I, O>, history: readonly Operation<I, O>[]): string {
  const { verdict, violation, steps } = checkOperations(model, history);
  expect(steps).toBe(0);
  const searched = checkOperations(model, history, { algorithm: 'search' });
  expect(verdict).toBe(searched.verdict);
  return violation?.reason ?? verdict;
}

/** Returns true if the history needs the general search. */
function isSearched<S, I, O>(model: Model<S, I, O>, history: readonly Operation<I, O>[]): boolean {
  return checkOperations(model, history).steps > 0;
}

describe('registers', () => {
  const write = (value: string): RegisterInput => ({ op: 'write', value });
  const read: RegisterInput = { op: 'read' };
  const a = done(1, 0, 1, write('a'), {});

  test('a read of a value that was never written', () => {
    expect(reasonOf(registerModel, [a, done(2, 2, 3, read, { value: 'b' })])).toBe(
      'client 2 read "b", which no client wrote',
    );
  });

  test('a read that returns before the write is called', () => {
    const history = [done(2, 0, 1, read, { value: 'a' }), done(1, 2, 3, write('a'), {})];
    expect(reasonOf(registerModel, history)).toBe(
      'client 2 had read "a" (returned at 1) before client 1 wrote "a" (called at 2), ' +
        'although "a" was written only once',
    );
  });

  test('an old value after one write has replaced it', () => {
    const history = [a, done(2, 2, 3, write('b'), {}), done(3, 4, 5, read, { value: 'a' })];
    expect(reasonOf(registerModel, history)).toBe(
      'the register must have held "a" from time 1 to time 4 (client 1 wrote "a", and later ' +
        'client 3 read "a"). But within that interval, client 2 wrote "b" (called at 2, ' +
        'returned at 3), and "a" was written only once',
    );
  });

  test('an old value after a new one was read while it was being written', () => {
    const history = [
      a,
      done(2, 2, 9, write('b'), {}),
      done(3, 4, 5, read, { value: 'b' }),
      done(4, 6, 7, read, { value: 'a' }),
    ];
    expect(reasonOf(registerModel, history)).toContain(
      'the register must have held "a" from time 1 to time 6 (client 1 wrote "a", and later ' +
        'client 4 read "a"). But within that interval, client 3 read "b" (called at 4, ' +
        'returned at 5), and "a" was written only once',
    );
  });

  test('reads that alternate between two values', () => {
    const history = [
      done(1, 0, 20, write('a'), {}),
      done(2, 0, 20, write('b'), {}),
      ...['a', 'b', 'a', 'b'].map((value, nth) =>
        done(3, 2 + 2 * nth, 3 + 2 * nth, read, { value }),
      ),
    ];
    expect(reasonOf(registerModel, history)).toBe(
      'the register must have held "a" from time 3 to time 6 (client 3 read "a", and later ' +
        'client 3 read "a"). But the register must have held "b" from time 5 to time 8 ' +
        '(client 3 read "b", and later client 3 read "b"). These intervals overlap, and ' +
        '"a" was written only once',
    );
  });

  test('the initial value cannot return after a write', () => {
    expect(reasonOf(registerModel, [a, done(2, 2, 3, read, { value: null })])).toContain(
      'the register must have held null from the start to time 2 (client 2 read null). But ' +
        'within that interval, client 1 wrote "a" (called at 0, returned at 1), and no client' +
        ' wrote null back',
    );
  });

  test('a pending write counts if its value was read, and only then', () => {
    const lost = pending(2, 0, write('b'));
    const seen = done(3, 2, 3, read, { value: 'b' });
    expect(checkOperations(registerModel, [a, lost, seen]).linearization).toEqual([[0, 1, 2]]);
    expect(checkOperations(registerModel, [a, lost]).linearization).toEqual([[0]]);
  });

  test('a completed read with an unknown result contradicts nothing', () => {
    const history = [a, done(2, 0, 9, read, undefined), done(3, 2, 3, read, { value: 'a' })];
    const late = history.with(1, done(2, 8, 9, read, undefined));
    expect(checkOperations(registerModel, history).verdict).toBe('ok');
    expect(checkOperations(registerModel, late).reason).toBe('ambiguous');
  });

  test('values that were written twice need no search', () => {
    const again = done(2, 2, 3, write('a'), {});
    const legal = [a, again, done(3, 4, 5, read, { value: 'a' })];
    expect(isSearched(registerModel, legal)).toBe(false);
    const other = done(2, 6, 7, write('b'), {});
    const stale = [...legal, other, done(3, 8, 9, read, { value: 'a' })];
    expect(reasonOf(registerModel, stale)).toBe(
      'client 3 read "a" (called at 8) after client 2 wrote "b" (called at 6, returned at ' +
        '7), but no write of "a" was in progress between time 6 and time 9',
    );
    const clear = done(2, 2, 3, { op: 'write', value: null } as const, {});
    expect(isSearched(registerModel, [a, clear, done(3, 4, 5, read, { value: null })])).toBe(false);
  });
});

describe('compare-and-set registers', () => {
  const cas = (from: string | null, to: string): CasRegisterInput => ({ op: 'cas', from, to });
  const read: CasRegisterInput = { op: 'read' };

  test('follow the chain of successes', () => {
    const history = [
      done(1, 0, 9, cas('a', 'b'), { ok: true }),
      done(2, 0, 9, cas(null, 'a'), { ok: true }),
      done(3, 10, 11, read, { value: 'b' }),
    ];
    expect(reasonOf(casRegisterModel, history)).toBe('ok');
    const stale = [...history, done(4, 12, 13, read, { value: 'a' })];
    expect(reasonOf(casRegisterModel, stale)).toContain('before client 4 read "a" (called at 12)');
  });

  test('a value can only be replaced once', () => {
    const history = [
      done(1, 0, 9, cas(null, 'a'), { ok: true }),
      done(2, 0, 9, cas(null, 'b'), { ok: true }),
    ];
    expect(reasonOf(casRegisterModel, history)).toBe(
      'client 1 changed null to "a", and client 2 changed null to "b", but no client wrote ' +
        'null back',
    );
  });

  test('compare-and-sets cannot form a cycle', () => {
    const history = [
      done(1, 0, 9, cas('a', 'b'), { ok: true }),
      done(2, 0, 9, cas('b', 'a'), { ok: true }),
    ];
    expect(reasonOf(casRegisterModel, history)).toContain('none can be first');
  });

  test('a pending one counts as successful if its value was read', () => {
    const history = [pending(1, 0, cas(null, 'a')), done(2, 1, 2, read, { value: 'a' })];
    expect(reasonOf(casRegisterModel, history)).toBe('ok');
  });

  test('a failure needs a search, unless its expected value never existed', () => {
    const failure = (from: string): boolean =>
      isSearched(casRegisterModel, [
        done(1, 0, 1, { op: 'write', value: 'a' } as const, {}),
        done(2, 2, 3, cas(from, 'b'), { ok: false }),
      ]);
    expect(failure('a')).toBe(true);
    expect(failure('z')).toBe(false);
  });

  test('a result without its field is treated as unknown', () => {
    const history = (from: string): Operation<CasRegisterInput, CasRegisterOutput>[] => [
      done(1, 0, 1, { op: 'write', value: 'a' }, {}),
      done(2, 2, 3, cas(from, from), {}),
      done(3, 4, 5, cas('z', 'b'), {}),
      done(4, 6, 7, read, {}),
    ];
    for (const from of ['a', 'z'])
      expect(reasonOf(casRegisterModel, history(from))).toBe('unknown');
  });
});

describe('write-once registers', () => {
  const write = (value: string): WriteOnceInput => ({ op: 'write', value });
  const read: WriteOnceInput = { op: 'read' };

  test('accept only one write', () => {
    const history = [1, 2].map((client) => done(client, 0, 9, write('a'), { ok: true }));
    expect(reasonOf(writeOnceRegisterModel, history)).toContain(
      'client 1 wrote "a", and client 2 wrote "a", but the register accepts only one write',
    );
  });

  test('cannot reject a write before one has succeeded', () => {
    expect(reasonOf(writeOnceRegisterModel, [done(1, 0, 1, write('a'), { ok: false })])).toBe(
      'client 1 failed to write "a", but no earlier write can have succeeded',
    );
    const history = [done(1, 0, 1, write('a'), { ok: false }), pending(2, 0, write('b'))];
    expect(reasonOf(writeOnceRegisterModel, history)).toBe('ok');
  });

  test('omit a pending write that was never observed', () => {
    const history = [pending(2, 0, write('b')), done(1, 2, 3, read, { value: null })];
    expect(checkOperations(writeOnceRegisterModel, history).linearization).toEqual([[1]]);
  });

  test('never become empty again', () => {
    const history = [done(1, 0, 1, write('a'), { ok: true }), done(2, 2, 3, read, { value: null })];
    expect(reasonOf(writeOnceRegisterModel, history)).toContain(
      'client 1 had written "a" (returned at 1) before client 2 read null (called at 2)',
    );
  });
});

describe('lists', () => {
  const append = (value: number): AppendListInput => ({ op: 'append', value });
  const read: AppendListInput = { op: 'read' };
  const appends = [1, 2, 3].map((value) => done(value, 0, 20, append(value), {}));

  test.each([
    [
      'two reads of which neither is a prefix of the other',
      [done(4, 1, 2, read, { values: [1, 3] }), done(5, 1, 2, read, { values: [1, 2] })],
      'client 4 read [1, 3], and client 5 read [1, 2]: neither is a prefix of the other, ' +
        'because element 2 is 3 in the first and 2 in the second',
    ],
    [
      'a read of an element that was never appended',
      [done(4, 1, 2, read, { values: [1, 7, 2] }), done(5, 1, 2, read, { values: [1, 7] })],
      'client 5 read [1, 7], containing 7, which no client appended',
    ],
    [
      'a read that repeats an element',
      [done(4, 1, 2, read, { values: [1, 1] })],
      'client 4 read [1, 1], containing 1 twice, although it was appended only once',
    ],
    [
      'a later read of a shorter list',
      [done(4, 1, 2, read, { values: [1, 2] }), done(5, 3, 4, read, { values: [1] })],
      'client 4 had read [1, 2] (returned at 2) before client 5 read [1] (called at 3), ' +
        'although a list only grows',
    ],
  ])('%s', (_, reads, reason) => {
    expect(reasonOf(appendListModel, [...appends, ...reads])).toBe(reason);
  });

  test('an append that is missing from later reads', () => {
    const history = [
      done(1, 0, 1, append(1), {}),
      done(2, 0, 30, append(2), {}),
      done(3, 3, 4, read, { values: [2] }),
    ];
    expect(reasonOf(appendListModel, history)).toBe(
      'client 1 had appended 1 (returned at 1) before client 3 read [2] (called at 3), ' +
        'which lacks that append',
    );
  });

  test('a read that contradicts the real-time order of the appends', () => {
    const history = [
      done(1, 0, 1, append(1), {}),
      done(2, 2, 3, append(2), {}),
      done(3, 0, 9, read, { values: [2, 1] }),
    ];
    expect(reasonOf(appendListModel, history)).toBe(
      'client 1 had appended 1 (returned at 1) before client 2 appended 2 (called at 2), ' +
        'but client 3 read [2, 1], which shows the opposite order',
    );
  });

  test('an element that was read and appended twice needs a search', () => {
    const history = [...appends, done(4, 0, 20, append(1), {})];
    expect(isSearched(appendListModel, history)).toBe(false);
    expect(isSearched(appendListModel, [...history, done(5, 1, 2, read, { values: [1] })])).toBe(
      true,
    );
  });
});

describe('strings with append', () => {
  const put = (value: string): AppendInput => ({ op: 'put', key: 'k', value });
  const append = (value: string): AppendInput => ({ op: 'append', key: 'k', value });
  const get: AppendInput = { op: 'get', key: 'k' };
  const texts = ['ab', 'c', 'd'].map((value, nth) => done(nth, 0, 30, append(value), {}));

  test.each([
    [
      'a read of text that was never appended',
      [done(4, 1, 2, get, { value: 'abx' })],
      'key "k": client 4 read "abx", but no append explains the text after the first 2 ' +
        'characters',
    ],
    [
      'a string that ends too early',
      [done(4, 1, 2, get, { value: 'abc' }), done(5, 1, 2, get, { value: 'a' })],
      'key "k": client 5 read "a", but no put or append wrote the start of that string',
    ],
    [
      'a read that repeats an append',
      [done(4, 1, 2, get, { value: 'abab' })],
      'key "k": client 4 read "abab", which contains "ab" more than once, ' +
        'but it was appended only once',
    ],
    [
      'two reads of which neither is a prefix of the other',
      [done(4, 1, 2, get, { value: 'abc' }), done(5, 1, 2, get, { value: 'abd' })],
      'key "k": client 4 read "abc", and client 5 read "abd": neither is a prefix of the ' +
        'other (they differ at character 3), although there was no put',
    ],
    [
      'two appends that extend the same string',
      [done(4, 0, 30, append('e'), { value: 'ab' }), done(5, 0, 9, append('f'), { value: 'ab' })],
      'key "k": client 5 appended "f" to "ab", but client 4 appended "e" to "ab", so two ' +
        'appends extended the same string',
    ],
    [
      'a later read of a shorter string',
      [done(4, 1, 2, get, { value: 'abc' }), done(5, 3, 4, get, { value: 'ab' })],
      'key "k": client 4 had read "abc" (returned at 2) before client 5 read "ab" (called ' +
        'at 3), although a string only grows until the next put',
    ],
    [
      'a read of a string that a put had replaced',
      [
        done(4, 31, 32, get, { value: 'abcd' }),
        done(5, 33, 34, put('p'), {}),
        done(4, 35, 36, get, { value: 'abcd' }),
      ],
      'key "k": no put can have taken effect from the start to time 35 (client 4 read "abcd"). ' +
        'But within that interval, client 5 put "p" (called at 33, returned at 34), and a ' +
        'string only grows until the next put',
    ],
  ])('%s', (_, others, reason) => {
    expect(reasonOf(appendModel, [...texts, ...others])).toContain(reason);
  });

  test('a lost append', () => {
    const history = [
      done(1, 0, 1, append('a'), {}),
      done(2, 0, 9, append('b'), {}),
      done(3, 3, 4, get, { value: 'b' }),
    ];
    expect(reasonOf(appendModel, history)).toContain(
      'key "k": client 1 had appended "a" (returned at 1) before client 3 read "b" (called ' +
        'at 3), which lacks that append',
    );
  });

  test('a read of a string whose put was overwritten', () => {
    const history = [
      done(1, 0, 1, put('p'), {}),
      done(1, 2, 3, put('p'), {}),
      done(1, 4, 5, put('q'), {}),
      done(1, 6, 7, get, { value: 'p' }),
    ];
    expect(reasonOf(appendModel, history)).toContain(
      'client 1 read "p", but the put that it starts with had not happened yet, or was overwritten',
    );
  });

  test('an append that completed before the string that it extends', () => {
    const history = [
      ...[0, 2].map((call) => done(1, call, call + 1, append('a'), {})),
      done(2, 4, 5, append('b'), {}),
      done(3, 0, 9, get, { value: 'ba' }),
    ];
    expect(reasonOf(appendModel, history)).toBe(
      'key "k": client 1 had appended "a" (returned at 1) before client 2 appended "b" ' +
        '(called at 4), but client 3 read "ba", which implies the opposite order',
    );
  });

  test('two equal appends are distinguished by time, or else by a search', () => {
    const twice = (secondCall: number) => [
      done(1, 0, 1, append('a'), {}),
      done(2, 2, 3, get, { value: 'a' }),
      done(1, secondCall, secondCall + 1, append('a'), {}),
      done(2, 20, 21, get, { value: 'aa' }),
    ];
    expect(reasonOf(appendModel, twice(4))).toBe('ok');
    const during = [done(3, 0, 9, append('a'), {}), ...twice(4).slice(1)];
    expect(reasonOf(appendModel, during)).toBe('ok');
    const open = [append('a'), append('a')].map((input, nth) => done(nth, 0, 9, input, {}));
    expect(isSearched(appendModel, [...open, done(2, 2, 3, get, { value: 'a' })])).toBe(true);
  });

  test('a string that one or two appends may have built needs a search', () => {
    const history = [...texts, done(4, 0, 30, append('abc'), {})];
    expect(isSearched(appendModel, [...history, done(5, 1, 2, get, { value: 'abc' })])).toBe(true);
  });
});

describe('logs', () => {
  const append = (value: string): LogInput => ({ op: 'append', value });
  const at = (index: number): LogInput => ({ op: 'get', index });
  const read: LogInput = { op: 'read' };
  const a = done(1, 0, 1, append('a'), { index: 1 });

  test.each([
    [
      'two appends at one index',
      [done(2, 0, 1, append('b'), { index: 1 })],
      'client 1 appended "a" at index 1, and client 2 appended "b" at index 1',
    ],
    [
      'a value that differs from the appended one',
      [done(2, 2, 3, at(1), { value: 'b' })],
      'client 1 appended "a" at index 1, and client 2 found "b" at index 1: the entry at ' +
        'index 1 cannot be both "a" and "b"',
    ],
    [
      'more entries than appends',
      [done(2, 2, 3, read, { values: ['a', 'b'] })],
      'client 2 read ["a", "b"], but the history has only 1 append',
    ],
    [
      'an entry that is gone',
      [done(2, 2, 3, at(1), { value: null })],
      'had appended "a" at index 1 (returned at 1) before client 2 found nothing at index 1',
    ],
    [
      'a later index for an earlier append',
      [done(2, 2, 3, append('c'), { index: 3 }), done(3, 4, 5, append('b'), { index: 2 })],
      'had appended "c" at index 3 (returned at 3) before client 3 appended "b" at index 2',
    ],
    [
      'an index that no append can have filled',
      [done(2, 2, 3, append('c'), { index: 3 }), pending(3, 4, append('b'))],
      'client 2 appended "c" at index 3 (returned at 3), so the log had an entry at index ' +
        '2, but no append that was called by then can have written it',
    ],
  ])('%s', (_, others, reason) => {
    expect(reasonOf(logModel, [a, ...others])).toContain(reason);
  });

  test('pending appends fill the read holes first, then the rest in call order', () => {
    const history = [
      pending('late', 9, append('x')),
      pending('early', 0, append('x')),
      pending('never', 0, append('z')),
      done(3, 2, 5, append('c'), { index: 2 }),
      done(3, 10, 20, append('d'), { index: 4 }),
      done(4, 10, 20, at(3), { value: 'x' }),
    ];
    expect(reasonOf(logModel, history)).toBe('ok');
    const [order] = checkOperations(logModel, history).linearization!;
    expect(order).toContain(0);
    expect(reasonOf(logModel, [...history.slice(2), history[1]!])).toBe('ok');
    const late = [history[0]!, { ...history[0]!, clientId: 'later' }, ...history.slice(3)];
    expect(reasonOf(logModel, late)).toContain(
      'client 3 appended "c" at index 2 (returned at 5), so the log had an entry at index ' +
        '1, but no append that was called by then can have written it',
    );
  });

  test('an index before the first is illegal', () => {
    const history = [done(1, 0, 1, append('a'), { index: 0 })];
    expect(reasonOf(logModel, history)).toContain(
      'client 1 appended "a" at index 0, but the log starts at a higher index',
    );
    expect(reasonOf(createLogModel({ firstIndex: 0 }), history)).toBe('ok');
  });
});
