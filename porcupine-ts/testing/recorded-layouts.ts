/** Writes seeded histories of a key/value store in the layouts of other recorders. */
import type { RandomSource } from './random-source.ts';

/** The defect of a generated history. */
export type Defect = 'none' | 'stale read' | 'lost write';

/** One operation as it really happened. */
export interface Recorded {
  readonly client: number;
  readonly call: number;
  readonly end: number;
  readonly isWrite: boolean;
  readonly key: string;
  /** The value that was written or read. Null if a read found no key. */
  readonly value: string | number | null;
  /** True if the client got no reply, so that a write may or may not have taken effect. */
  readonly isLost: boolean;
}

/**
 * Returns a linearizable history of two keys, followed by two writes and a read of one key. That
 * read returns the first of these values for a stale read, and nothing for a lost write.
 */
export function recordedHistory(random: RandomSource, defect: Defect): Recorded[] {
  const isText = random.chance(50);
  const count = 6 + random.below(12);
  const state = new Map<string, Recorded['value']>();
  const valueOf = (i: number): string | number => (isText ? `v${i}` : i);
  const history = Array.from({ length: count }, (_, i): Recorded => {
    // Operation i takes effect at time 10i + 20, and may overlap its neighbours.
    const times = { call: 10 * i + 20 - random.below(14), end: 10 * i + 21 + random.below(14) };
    const [key, isWrite, isLost] = [`key${random.below(2)}`, random.chance(50), random.chance(15)];
    if (isWrite && (!isLost || random.chance(50))) state.set(key, valueOf(i));
    const value = isWrite ? valueOf(i) : (state.get(key) ?? null);
    return { client: i % 3, ...times, isWrite, key, value, isLost };
  });
  const [older, newer] = [valueOf(count), valueOf(count + 1)];
  const last = { none: newer, 'stale read': older, 'lost write': null }[defect];
  const ending = [older, older, newer, last].map((value, i): Recorded => {
    const call = 10 * (count + i) + 40;
    const isWrite = i % 2 === 0;
    return { client: i % 3, call, end: call + 5, isWrite, key: 'key0', value, isLost: false };
  });
  return [...history, ...ending];
}

type Layout = (operation: Recorded, index: number) => object;

const NEVER = 2 ** 63;
const isoTime = (ms: number): string => `2024-01-01T00:00:00.${String(ms).padStart(3, '0')}Z`;
const opOf = ({ isWrite }: Recorded): string => (isWrite ? 'put' : 'get');
const argumentOf = ({ isWrite, value }: Recorded): unknown => (isWrite ? value : undefined);
const resultOf = (one: Recorded): unknown => (one.isWrite || one.isLost ? undefined : one.value);
const isAbsent = (one: Recorded): boolean => resultOf(one) === null;

/** Returns the fields of an operation under Faultlab's names, without its result. */
function own(one: Recorded): object {
  const { client, call, end, key } = one;
  return { client, call, return: end, op: opOf(one), key, value: argumentOf(one) };
}

/** Returns the same fields under other names. */
function other(one: Recorded): object {
  const { client, call, end, key } = one;
  return { worker: client, start: call, end, kind: opOf(one), key, arg: argumentOf(one) };
}

const outputOf = (one: Recorded): object => ({ output: { value: resultOf(one) } });
const plain = (one: Recorded): object =>
  one.isLost ? { ...own(one), return: undefined } : { ...own(one), ...outputOf(one) };

/** The layouts that the reader accepts, each as a function that returns the fields of a line. */
export const LAYOUTS: Readonly<Record<string, Layout>> = {
  "Faultlab's names": plain,
  'an extra field': (one, i) => ({ ...plain(one), node: `s${i % 2}` }),
  'an outcome': (one) => ({
    ...other(one),
    status: one.isLost ? 'timeout' : 'ok',
    result: resultOf(one),
  }),
  'results in the value': (one) => ({
    ...other(one),
    arg: undefined,
    value: one.value,
    outcome: one.isLost ? 'unknown' : 'ok',
  }),
  'every field on every line': (one) => ({
    ...other(one),
    arg: argumentOf(one) ?? '',
    out: resultOf(one) ?? '',
    err: one.isLost ? 'context deadline exceeded' : '',
  }),
  'an unused output': (one) => ({
    ...own(one),
    value: one.value,
    output: null,
    outcome: one.isLost ? 'unknown' : 'ok',
  }),
  'a flag for an absent key': (one) => ({
    ...other(one),
    out: resultOf(one) ?? '',
    found: !one.isWrite && !one.isLost && !isAbsent(one),
    timed_out: one.isLost,
  }),
  'an error for an absent key': (one) => ({
    ...other(one),
    result: resultOf(one) ?? '',
    error: one.isLost ? 'connection refused' : isAbsent(one) ? 'redis: nil' : '',
  }),
  'omitted empty values': (one) => ({
    ...other(one),
    output: { value: resultOf(one) || undefined },
    unknown: one.isLost || undefined,
  }),
  "Porcupine's operations": (one) => ({
    ClientId: one.client,
    Call: one.call,
    Return: one.isLost ? NEVER : one.end,
    input: { op: opOf(one), key: one.key, value: argumentOf(one) ?? '' },
    output: { Value: resultOf(one) ?? '' },
  }),
  'ISO times': (one) => ({
    ...plain(one),
    call: isoTime(one.call),
    return: one.isLost ? undefined : isoTime(one.end),
  }),
  'a counter of pending calls': (one, i) => ({ ...plain(one), pending: i % 2 }),
  'a flag as a number': (one) => ({ ...own(one), ...outputOf(one), pending: Number(one.isLost) }),
  'a late result': (one, i) => ({
    ...plain(one),
    ...(!one.isWrite && !one.isLost && i % 2 === 1 && { client: `c${i}`, return: NEVER }),
  }),
};

/** Returns a CSV file. A padded one has spaces after its commas, and quotes its strings. */
function table(lines: readonly object[], isPadded: boolean): string | undefined {
  const rows = JSON.parse(JSON.stringify(lines)) as Record<string, unknown>[];
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const cells = rows.map((row) => names.map((name) => row[name] ?? ''));
  if (cells.flat().some((cell) => typeof cell === 'object')) return undefined;
  const textOf = (cell: unknown, row: number): string =>
    isPadded && cell !== '' && row % 2 === 0 ? JSON.stringify(cell) : String(cell);
  const texts = cells.map((row, i) => row.map((cell) => textOf(cell, i)));
  return [names, ...texts].map((row) => `${row.join(isPadded ? ', ' : ',')}\n`).join('');
}

/** The kinds of file. A function returns undefined if its kind cannot hold nested fields. */
export const CONTAINERS: Readonly<Record<string, (lines: object[]) => string | undefined>> = {
  lines: (lines) => lines.map((one) => `${JSON.stringify(one)}\n`).join(''),
  array: (lines) => JSON.stringify(lines),
  object: (operations) => JSON.stringify({ seed: 1, operations }, undefined, 1),
  table: (lines) => table(lines, false),
  'padded table': (lines) => table(lines, true),
};
