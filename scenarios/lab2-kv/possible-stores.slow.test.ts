import { describe, expect, test } from 'vitest';
import type { Store, StoreOperation } from '../../kvsrv/index.ts';
import { versionedKvModel } from '../../porcupine-ts/index.ts';
import type { FinishedRun } from '../../framework/definitions/define/check.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { DeclaredEffects } from './declared-effects.ts';
import { checkDeclaration, describeKvCall, OPERATIONS } from './operations.ts';
import { possibleStoresCheck } from './possible-stores-check.ts';
import { PossibleStores } from './possible-stores.ts';
import { clockTags } from './timed-input.ts';

type Apply = (store: Store, ...args: never[]) => unknown;

const declare = (apply: Apply, rest: Partial<StoreOperation> = {}): StoreOperation => ({
  labs: [],
  draw: () => [],
  apply,
  ...rest,
});

/** Creates a key with a timer. A latest time of null stands for Infinity, which JSON lacks. */
function open(store: Store, key: string, earliestMs: number, latestMs: number | null): void {
  store.set(key, { value: 'open', version: 1 });
  store.expireBetween(key, earliestMs, latestMs ?? Infinity);
}

const operations = {
  ...OPERATIONS,
  open: declare(open, {
    expire(store, key) {
      store.delete(key);
    },
  }),
  lease: declare(open, {
    expire(store, key) {
      for (const [one, { owner }] of store) if (one === key || owner === key) store.delete(one);
    },
  }),
  member: declare(open, {
    expire(store, key) {
      store.delete(key);
      if (!['a', 'b', 'c'].some((one) => store.has(one))) store.delete('group');
    },
  }),
  attach: declare((store, key: string, owner: string) => {
    store.set(key, { value: 'open', version: 1, owner });
  }),
  keys: declare((store) => [...store.keys()]),
  count: declare((store) => store.size),
  dropAny: declare((store) => void store.delete(store.choose([...store.keys()])), {
    chooses: true,
  }),
  anyKey: declare((store) => store.size > 0 && store.choose([...store.keys()]), { chooses: true }),
  /** Copies a key to one whose name is not among its arguments. */
  backUp: declare(
    (store, key: string) => void (store.has(key) && store.set(`${key}.old`, store.get(key)!)),
  ),
  unannounced: declare((store) => store.choose([1, 2])),
  noExpire: declare(open),
};

/** An operation that takes 2 ms, or is pending if it has no output. */
type Step = readonly [atMs: number, input: object, output?: unknown, clockErrorMs?: number];

const call = (atMs: number, op: string, args: unknown[], output: unknown = {}): Step => [
  atMs,
  { op, args },
  output,
];
const get = (atMs: number, key: string, exists: boolean, clockErrorMs = 0): Step => [
  atMs,
  { op: 'get', key },
  exists ? { value: 'open', version: 1, err: 'OK' } : { value: '', version: 0, err: 'ErrNoKey' },
  clockErrorMs,
];
const put = (atMs: number, key: string, version: number): Step => [
  atMs,
  { op: 'put', key, value: 'open', version },
  { err: 'OK' },
];

function historyOf(steps: readonly Step[]): HistoryLine[] {
  return steps.map(([atMs, input, output, errorMs = 0], id) => ({
    ...{ id, client: `c${id}`, input, invoked: 2 * id, invokedUs: 1000 * atMs, status: 'pending' },
    ...('args' in input && { label: describeKvCall(...(Object.values(input) as [string, []])) }),
    ...(output !== undefined && {
      ...({ status: 'ok', output, completed: 2 * id + 1 } as const),
      ...{ completedUs: 1000 * (atMs + 2), tags: clockTags(1000 * errorMs) },
    }),
  }));
}

const check = possibleStoresCheck(() => new PossibleStores(versionedKvModel, operations), {
  maxSteps: 100_000,
});

/** Returns `pass`, or the verdict and the message. */
function verdictOf(...steps: readonly Step[]): string {
  const found = check.judge({ history: historyOf(steps) } as unknown as FinishedRun, undefined);
  return found === undefined ? 'pass' : `${found.verdict}: ${found.message}`;
}

describe('a key that expires between 50 and 80 ms', () => {
  const opened = call(0, 'open', ['k', 50, 80]);

  test('may be gone once the earliest time after the call has passed, but for 1 ms', () => {
    expect(verdictOf(opened, get(47, 'k', false))).toBe('pass');
    expect(verdictOf(opened, get(46, 'k', false))).toBe(
      'violation: c1 saw that get {key:k} returns {value:"" version:0 err:ErrNoKey}, but no ' +
        'order of the operations allows that result. After the longest valid order, "k" had ' +
        'expired within 48 ms of open("k", 50, 80), but must last 50 ms',
    );
  });

  test('must be gone once the latest time after the return has passed, but for 1 ms', () => {
    expect(verdictOf(opened, get(83, 'k', true))).toBe('pass');
    expect(verdictOf(opened, get(84, 'k', true))).toContain(
      '"k" had not expired 82 ms after open("k", 50, 80), but may last only 80 ms',
    );
  });

  test('gets as much slack in each direction as the clocks have gone wrong', () => {
    expect(verdictOf(opened, get(37, 'k', false, 10))).toBe('pass');
    expect(verdictOf(opened, get(93, 'k', true, 10))).toBe('pass');
    expect(verdictOf(opened, get(36, 'k', false, 10))).toContain('clocks explain at most 10 ms');
    expect(verdictOf(opened, get(94, 'k', true, 10))).toContain('had not expired');
  });

  test('does not come back', () => {
    expect(verdictOf(opened, get(60, 'k', false), get(70, 'k', true))).toMatch(/does not exist$/);
  });

  test('loses its timer in a put, and gets a new one from another call', () => {
    const renewed = call(40, 'open', ['k', 50, 80]);

    expect(verdictOf(opened, put(10, 'k', 1), get(99, 'k', false))).toMatch(/has version 2/);
    expect(verdictOf(opened, renewed, get(99, 'k', true))).toBe('pass');
    expect(verdictOf(opened, renewed, get(70, 'k', false))).toContain('within 32 ms');
  });

  test('has no latest time if the call is pending, or if that time is Infinity', () => {
    expect(verdictOf([0, opened[1]], get(999, 'k', true))).toBe('pass');
    expect(verdictOf([0, opened[1]], get(9, 'k', true), get(19, 'k', false))).toContain(
      'must last',
    );
    expect(verdictOf(call(0, 'open', ['k', 50, null]), get(999, 'k', true))).toBe('pass');
  });

  test.each([
    [46, 1],
    [47, 0],
  ])('that is gone at %d ms is reported %d times while the run goes on', (atMs, expected) => {
    let violations = 0;
    const watcher = check.watch({} as FinishedRun, () => violations++);
    for (const line of historyOf([opened, get(atMs, 'k', false)])) {
      watcher.called({ ...line, completedUs: undefined as never });
      watcher.settled(line);
    }

    expect(violations).toBe(expected);
  });
});

describe('an expiry of several keys', () => {
  const leased = [call(0, 'lease', ['l', 50, 50]), call(5, 'attach', ['k', 'l'])];

  test('is one step', () => {
    expect(verdictOf(...leased, get(60, 'k', false), call(70, 'keys', [], []))).toBe('pass');
    expect(verdictOf(...leased, call(49, 'keys', [], ['k']))).toContain('violation');
  });

  test('is reported as late even if other operations come between', () => {
    expect(verdictOf(...leased, get(60, 'other', false), get(70, 'k', true))).toContain(
      '"l" had not expired 68 ms after lease("l", 50, 50)',
    );
  });

  test('may depend on expiries that no operation has seen', () => {
    const members = ['a', 'b', 'c'].map((key, i) => call(5 * i, 'member', [key, 50 + i, null]));

    expect(verdictOf(put(0, 'group', 0), ...members, get(70, 'group', false))).toBe('pass');
    expect(verdictOf(put(0, 'group', 0), ...members, get(55, 'group', false))).toMatch(
      /^violation/,
    );
  });
});

describe('thirty timers without a latest time', () => {
  const keys = Array.from({ length: 30 }, (_, i) => `k${10 + i}`);
  const opened = (op: string): Step[] => keys.map((key, i) => call(3 * i, op, [key, 5, null]));

  test.each(['open', 'lease'])('of %s are decided if operations read single keys', (op) => {
    const gets = keys.map((key, i) => get(200 + 3 * i, key, i % 3 === 0));

    expect(verdictOf(...opened(op), ...gets)).toBe('pass');
  });

  test('are decided if a scan sees that they have fired roughly in order', () => {
    const left = [keys[3], ...keys.slice(20)];

    expect(verdictOf(...opened('open'), call(200, 'keys', [], left))).toBe('pass');
  });

  test('are otherwise unknown, with advice', () => {
    const left = keys.filter((_, i) => i % 2 === 0);

    expect(verdictOf(...opened('open'), call(200, 'keys', [], left))).toMatch(
      /^unknown: too many states .* let fewer timers run/,
    );
  });
});

describe('operations on separate keys', () => {
  const keys = Array.from({ length: 30 }, (_, i) => `k${i}`);
  const pending = keys.map((key, i): Step => [i, { op: 'open', args: [key, 500, 500] }]);
  const seen = keys.map((key, i) => get(100 + 3 * i, key, true));

  test('are decided although thirty are pending', () => {
    expect(verdictOf(...pending, ...seen, get(600, 'k7', false))).toBe('pass');
    expect(verdictOf(...pending, ...seen, get(300, 'k7', false))).toContain('"k7" had expired');
  });

  test('are checked together if only some orders let one reach the key of another', () => {
    const steps: Step[] = [put(0, 'k', 0), [5, { op: 'backUp', args: ['k'] }]];

    expect(verdictOf(...steps, get(20, 'k.old', true))).toBe('pass');
    expect(verdictOf(...steps, get(20, 'k.new', true))).toMatch(/^violation/);
  });
});

test('an operation may choose, and later results show what it has chosen', () => {
  const dropped = [put(0, 'a', 0), put(5, 'b', 0), call(10, 'dropAny', [])];

  expect(verdictOf(...dropped, get(20, 'a', true), get(30, 'b', false))).toBe('pass');
  expect(verdictOf(...dropped, get(20, 'a', false), get(30, 'b', true))).toBe('pass');
  expect(verdictOf(...dropped, call(20, 'count', [], 0))).toContain('would be 1, not 0');
  expect(verdictOf(put(0, 'a', 0), put(5, 'b', 0), call(10, 'anyKey', [], 'c'))).toContain(
    'the result would be one of [a b]',
  );
});

test.each([
  ['open', ['k', -1, 5], /open: apply threw .* but got -1 and 5/],
  ['open', ['k', 9, 5], /open: apply threw .* but got 9 and 5/],
  ['open', ['k', '1', 5], /open: apply threw .* 0 <= earliestMs <= latestMs/],
  ['noExpire', ['k', 1, 5], /noExpire: apply threw .* declares expire/],
  ['unannounced', [], /unannounced: apply threw .* declares chooses: true/],
  ['dropAny', [], /dropAny: apply threw .* at least one option/],
])('%s with %j is an error that names the operation', (op, args, message) => {
  expect(() => verdictOf(call(0, op, args))).toThrow(message);
});

test.each([
  [{ ...operations.open, expire: 50 }, 'expire must be a function'],
  [{ ...operations.keys, chooses: 'yes' }, 'chooses must be a boolean'],
  [{ ...OPERATIONS['get'], chooses: true }, 'expire and chooses need draw and apply'],
])('an invalid timer or choice in a declaration is rejected: %#', (operation, message) => {
  expect(() => checkDeclaration('mine', operation as never)).toThrow(`mine: ${message}`);
});

describe('the effects of added operations', () => {
  const effectsOf = (...steps: Step[]): DeclaredEffects =>
    new DeclaredEffects(historyOf(steps), operations);
  const isGoneAt = (atMs: number, ...steps: Step[]): boolean | undefined =>
    effectsOf(put(0, 'k', 0), ...steps).mayHaveLowered('k', 1, 1000 * atMs, 0);

  test('explain a missing key only if one of them can have deleted it', () => {
    expect(isGoneAt(99)).toBe(false);
    expect(isGoneAt(99, call(5, 'keys', [], ['k']), call(9, 'open', ['other', 5, 5]))).toBe(false);
    expect(isGoneAt(99, [5, { op: 'dropAny', args: [] }])).toBe(true);
    expect(isGoneAt(40, call(5, 'open', ['k', 50, 50]))).toBe(false);
    expect(isGoneAt(60, call(5, 'open', ['k', 50, 50]))).toBe(true);
  });

  test('are unknown in a history that is not linearizable', () => {
    expect(isGoneAt(99, call(5, 'keys', [], []))).toBeUndefined();
  });

  test('include a change of a key only once the results show it', () => {
    const dropped = [put(0, 'a', 0), call(5, 'keys', [], ['a']), call(10, 'dropAny', [])];
    const changeOf = (steps: Step[]): unknown =>
      effectsOf(...steps).firstChange((key) => key === 'a');

    expect(changeOf(dropped.slice(0, 2))).toBeUndefined();
    expect(changeOf(dropped)).toEqual({ key: 'a', client: 'c2', call: 'dropAny()' });
    expect(changeOf(dropped.toSpliced(1, 1, put(5, 'b', 0)))).toBeUndefined();
  });
});
