/** Compares the model of timers with a search that tries every order of operations and expiries. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DeclaredEntry, Store, StoreOperation } from '../../kvsrv/index.ts';
import { checkOperations, versionedKvModel } from '../../porcupine-ts/index.ts';
import { DeclaredStore } from './declared-store.ts';
import type { TimedOperation } from './key-groups.ts';
import { PossibleStores } from './possible-stores.ts';

const KEYS = ['a', 'b', 'c'];
const nextKey = (key: string): string => KEYS[(KEYS.indexOf(key) + 1) % KEYS.length]!;

function open(store: Store, key: string, ms: number): void {
  store.set(key, { value: key, version: (store.get(key)?.version ?? 0) + 1 });
  store.expireBetween(key, ms, ms < 20 ? 2 * ms : Infinity);
}

const DECLARED = {
  open: { apply: open, expire: (store: Store, key: string) => store.delete(key) },
  /** Its expiry reaches a second key, but only in some states. */
  chain: {
    apply: open,
    expire(store: Store, key: string) {
      if (store.get(key)!.version === 1) store.delete(nextKey(key));
      store.delete(key);
    },
  },
  read: { apply: (store: Store, key: string) => store.get(key)?.version ?? 0 },
  move: {
    apply(store: Store, key: string) {
      if (store.has(key)) store.set(nextKey(key), { value: key, version: 1 });
    },
  },
  count: { apply: (store: Store) => store.size },
} as unknown as Record<string, StoreOperation>;

const drawnCall = fc.record({
  op: fc.constantFrom('open', 'open', 'chain', 'move', 'read', 'read', 'read', 'count'),
  key: fc.constantFrom(...KEYS),
  ms: fc.constantFrom(5, 12, 25),
  gapMs: fc.nat(8),
  /** The duration of the call, which is pending if that is null. */
  durationMs: fc.option(fc.nat(6), { freq: 8 }),
  result: fc.constantFrom(0, 0, 1, 1, 2),
});
type Call = (typeof drawnCall extends fc.Arbitrary<infer T> ? T : never) & { callMs: number };

const returnMs = (call: Call): number => call.callMs + (call.durationMs ?? Infinity);
const hasResult = ({ op }: Call): boolean => op === 'read' || op === 'count';

interface State {
  readonly entries: ReadonlyMap<string, DeclaredEntry>;
  /** The call that has started the timer of each entry. */
  readonly timers: ReadonlyMap<DeclaredEntry, Call>;
  /** The earliest time that the expiries so far allow, or NaN if the search does not track it. */
  readonly nowMs: number;
}

/** Returns true if the calls are legal when `next`, or else any of them, takes effect first. */
function isLegal(calls: readonly Call[], state: State, next?: Call): boolean {
  const { entries, timers, nowMs } = state;
  if (next === undefined) {
    if (calls.every(({ durationMs }) => durationMs === null)) return true;
    const first = calls.filter((one) => calls.every((other) => returnMs(other) >= one.callMs));
    return first.some((one) => isLegal(calls, state, one));
  }
  if (returnMs(next) < nowMs) return false;
  let isOverdue = false;
  for (const [key, entry] of entries) {
    const by = timers.get(entry);
    if (by === undefined || returnMs(next) - by.callMs + 1 < by.ms) continue;
    isOverdue ||=
      by.ms < 20 && next.durationMs !== null && next.callMs - returnMs(by) - 1 > 2 * by.ms;
    const expired = new Map(entries);
    DECLARED[by.op]!.expire!(expired, key);
    const firedMs = Math.max(nowMs, by.callMs + by.ms - 1);
    if (isLegal(calls, { entries: expired, timers, nowMs: firedMs }, next)) return true;
  }
  const store = new DeclaredStore(entries, DECLARED[next.op]);
  const result = DECLARED[next.op]!.apply(store, next.key, next.ms);
  if (isOverdue || (hasResult(next) && next.durationMs !== null && result !== next.result))
    return false;
  const started = [...store.timers.values()].map(({ entry }) => [entry, next] as const);
  const after = { entries: store.toMap(), timers: new Map([...timers, ...started]), nowMs };
  return isLegal(calls.toSpliced(calls.indexOf(next), 1), after);
}

function operationOf(call: Call, clientId: number): TimedOperation {
  const { op, key, ms, callMs } = call;
  const end = call.durationMs !== null && { returnMs: returnMs(call), errorMs: 0 };
  const input = { op, args: [key, ms], times: { callMs, ...end } } as never;
  const output = (hasResult(call) ? call.result : {}) as never;
  return {
    clientId,
    input,
    call: 2 * callMs,
    ...(end && { output, return: 2 * end.returnMs + 1 }),
  };
}

// The model compares a timer only with the operation before which it fires. It may therefore pass
// a history in which a later operation of the order has returned before the timer was due.
test('the model passes each legal history, and none that breaks the bound of a timer', async () => {
  const counts = { ok: 0, illegal: 0, unknown: 0 };
  const property = fc.property(fc.array(drawnCall, { minLength: 3, maxLength: 8 }), (drawn) => {
    let nowMs = 0;
    const calls = drawn.map((one) => ({ ...one, callMs: (nowMs += one.gapMs) }));
    const { model } = new PossibleStores(versionedKvModel, DECLARED);
    const { verdict } = checkOperations(model, calls.map(operationOf));
    counts[verdict]++;

    const searched = [0, NaN].map((startMs) =>
      isLegal(calls, { entries: new Map(), timers: new Map(), nowMs: startMs }) ? 'ok' : 'illegal',
    );

    expect(searched).toContain(verdict);
  });
  await fc.assert(property, { numRuns: 1000 });

  expect(Math.min(counts.ok, counts.illegal)).toBeGreaterThan(200);
});
