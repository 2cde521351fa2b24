/** The settings of a user's own experiment, which the command line and the library share. */
import { PlanError } from '../../../sim/plan/plan-error.ts';

/** One fault, or several faults of the same kind. */
type OneOrMore<T> = T | readonly T[];

/**
 * The size, load and faults of a run. A time is a string such as `'500ms'`, `'60s'`, `'5m'` or
 * `'1h'`, or a number of ms. Each fault may end in `@FROM` or `@FROM..TO`, as in `'s0@2s..4s'`.
 * Once a fault is named, the run has only the named faults, on an otherwise reliable network.
 */
export interface Settings {
  /** The number of servers. They are the workers in lab 1, and those of each group in lab 5. */
  readonly servers?: number | string | undefined;
  /** The number of clients. */
  readonly clients?: number | string | undefined;
  /** The virtual time with load and faults. The run then heals, and must recover. */
  readonly time?: number | string | undefined;
  /** The number of operations that the clients together try to start per second. */
  readonly rate?: number | string | undefined;
  /** The share of lost messages, such as `0.1`, `'10%'`, or `'s0=10%'` for those of one node. */
  readonly loss?: OneOrMore<number | string> | undefined;
  /** The delay of each message, such as `'20ms'`, `'5ms..50ms'` or `'follower=200ms'`. */
  readonly latency?: OneOrMore<number | string> | undefined;
  /** The nodes and roles to crash, such as `'s0,s1'` or `'leader,follower'`, or `'random'`. */
  readonly crash?: OneOrMore<string> | undefined;
  /** The nodes to separate from the other servers, in the same form as for `crash`. */
  readonly partition?: OneOrMore<string> | undefined;
  /** A group of lab 5 and the time at which it joins, such as `'g2@3s'`. */
  readonly join?: OneOrMore<string> | undefined;
  /** A group of lab 5 and the time at which it leaves, such as `'g1@6s'`. */
  readonly leave?: OneOrMore<string> | undefined;
}

/** The settings that name a fault. */
export const faultSettings = ['loss', 'latency', 'crash', 'partition'] as const;

/** The settings that name a change of membership. */
export const changeSettings = ['join', 'leave'] as const;

/** The names of all {@link Settings}, which are also those of the command's options. */
export const settingNames: readonly (keyof Settings)[] = [
  ...(['servers', 'clients', 'time', 'rate'] as const),
  ...faultSettings,
  ...changeSettings,
];

/** One value of a setting that names a fault. */
export type NamedFault = {
  /** The setting and its value, such as `crash leader@2s`. */
  readonly text: string;
  readonly fromMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** The nodes and roles to whose messages a loss or latency applies. Default: all messages. */
  readonly target?: readonly string[] | undefined;
} & (
  | { readonly kind: 'loss'; readonly ppm: number }
  | { readonly kind: 'latency'; readonly rangeMs: readonly [number, number] }
  | { readonly kind: 'crash' | 'partition'; readonly who: readonly string[] }
);

/** One value of a setting that names a change of membership. */
export interface NamedChange {
  /** The setting and its value, such as `join g2@3s`. */
  readonly text: string;
  readonly kind: (typeof changeSettings)[number];
  readonly group: string;
  readonly atMs: number;
}

/** Parsed {@link Settings}, as plain data. */
export interface Experiment {
  /** Precedes the name of a setting in messages: `--` on the command line. */
  readonly prefix: string;
  /** The values of each setting, as the command line spells them. */
  readonly settings: Readonly<Record<string, readonly string[]>>;
  readonly servers?: number | undefined;
  readonly clients?: number | undefined;
  readonly timeMs?: number | undefined;
  readonly rate?: number | undefined;
  readonly faults: readonly NamedFault[];
  /** The changes in the order of their times. Undefined if there are none. */
  readonly changes?: readonly NamedChange[] | undefined;
}

/** Returns true if an experiment sets a run's load or faults, and not only its size. */
export function isTimed({ timeMs, rate, faults, changes }: Experiment): boolean {
  return (timeMs ?? rate ?? faults[0] ?? changes) !== undefined;
}

/** The maximum of every time in the settings, in ms. */
export const MAX_TIME_MS = 3_600_000;

const UNITS_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

const AMOUNTS = Object.keys(UNITS_MS).map((unit) => String.raw`(?:(\d+(?:\.\d+)?)${unit})?`);
const DURATION = new RegExp(`^${AMOUNTS.join('')}$`);

/** Converts a duration such as `500ms`, `60s`, `1m30s` or `1h` to ms. Undefined for other text. */
export function durationMs(text: string): number | undefined {
  const amounts = DURATION.exec(text)?.slice(1);
  if (amounts === undefined || text === '') return undefined;
  const ms = Object.values(UNITS_MS).reduce((all, unit, i) => all + unit * +(amounts[i] ?? 0), 0);
  // Rounding to ns removes the binary error of a product such as 1.1 * 1000.
  return Math.round(ms * 1e6) / 1e6;
}

/** Converts a share such as `10%` or `0.1` to parts per million. Undefined for other text. */
export function sharePpm(text: string): number | undefined {
  const share = text.endsWith('%') ? decimal(text.slice(0, -1)) / 100 : decimal(text);
  return share <= 1 ? Math.round(share * 1e6) : undefined;
}

/** Throws an error that says which form a setting's value must have. */
type Reject = (expected: string) => never;

/**
 * Parses the settings among `options`. Returns undefined if there are none.
 * @throws PlanError that names the setting and its right form
 */
export function parseExperiment(options: Settings, prefix: string = ''): Experiment | undefined {
  if (settingNames.every((name) => options[name] === undefined)) return undefined;
  const parse = <T>(name: keyof Settings, read: (text: string, reject: Reject) => T): T[] =>
    textsOf(options, name).map((text) =>
      read(text, (expected) => {
        throw new PlanError(`${prefix}${name}: expected ${expected}, not "${text}"`);
      }),
    );
  const [servers] = parse('servers', readCount);
  const [clients] = parse('clients', readCount);
  const [rate] = parse('rate', readRate);
  const [timeMs] = parse(
    'time',
    (text, reject) => wholeMs(text) || reject('a time from 1ms to 1h, such as 500ms, 60s or 5m'),
  );
  const faults = faultSettings.flatMap((kind) =>
    parse(kind, (text, reject) => readFault(kind, text, reject)),
  );
  const changes = changeSettings
    .flatMap((kind) => parse(kind, (text, reject) => readChanges(kind, text, reject)).flat())
    .toSorted((a, b) => a.atMs - b.atMs);
  const starts = changes.map(({ text, atMs }) => ({ text, fromMs: atMs, untilMs: undefined }));
  for (const { text, fromMs = 0, untilMs = fromMs + 1 } of [...faults, ...starts]) {
    if (timeMs === undefined || untilMs <= timeMs) continue;
    const time = `${prefix}time ${textsOf(options, 'time').join()}`;
    throw new PlanError(
      `${prefix}${text} does not fit into ${time}; choose an earlier window or a longer time`,
    );
  }
  const given = settingNames.filter((name) => options[name] !== undefined);
  const settings = Object.fromEntries(given.map((name) => [name, textsOf(options, name)]));
  return {
    prefix,
    settings,
    servers,
    clients,
    timeMs,
    rate,
    faults,
    ...(changes.length > 0 && { changes }),
  };
}

/** Converts the settings among `options` to command-line arguments. */
export function settingWords(options: Settings): string[] {
  return settingNames.flatMap((name) =>
    textsOf(options, name).flatMap((text) => [`--${name}`, text]),
  );
}

/** Returns the distinct values of a setting, as the command line spells them. */
function textsOf(options: Settings, name: keyof Settings): string[] {
  const unit = name === 'time' || name === 'latency' ? 'ms' : '';
  const values = [options[name] ?? []].flat();
  return [...new Set(values.map((value) => `${value}${typeof value === 'number' ? unit : ''}`))];
}

function readCount(text: string, reject: Reject): number {
  return /^[1-9]\d*$/.test(text) ? Number(text) : reject('a positive integer, such as 5');
}

function readRate(text: string, reject: Reject): number {
  const rate = decimal(text.replace(/\/s$/, ''));
  return rate > 0 ? rate : reject('a positive number of operations per second, such as 100');
}

function readFault(kind: NamedFault['kind'], value: string, reject: Reject): NamedFault {
  const at = value.indexOf('@');
  const what = at < 0 ? value : value.slice(0, at);
  const timed = {
    text: `${kind} ${value}`,
    ...(at >= 0 && readWindow(value.slice(at + 1), reject)),
  };
  if (kind !== 'loss' && kind !== 'latency')
    return { ...timed, kind, who: readNames(what, reject) };
  const equals = what.indexOf('=');
  const amount = what.slice(equals + 1);
  const aimed = {
    ...timed,
    ...(equals >= 0 && { target: readNames(what.slice(0, equals), reject) }),
  };
  if (kind === 'loss') {
    const ppm = sharePpm(amount);
    if (ppm !== undefined) return { ...aimed, kind, ppm };
    return reject('a share of at most 100%, such as 20% or 0.2');
  }
  const [minMs = NaN, maxMs = minMs] = timesOf(amount);
  if (minMs <= maxMs) return { ...aimed, kind, rangeMs: [minMs, maxMs] };
  return reject('a time or a rising range in whole ms, such as 20ms or 5ms..50ms');
}

function readNames(text: string, reject: Reject): string[] {
  const names = text.split(',').map((name) => name.trim());
  return names.includes('') ? reject('nodes such as s0,s1, or a role such as leader') : names;
}

function readChanges(kind: NamedChange['kind'], value: string, reject: Reject): NamedChange[] {
  const [, groups = '', time = ''] = /^([^@]+)@(.+)$/.exec(value) ?? [];
  const atMs = wholeMs(time) ?? reject('a group and a time, such as g2@3s');
  return groups
    .split(',')
    .map((name) => ({ text: `${kind} ${value}`, kind, group: name.trim(), atMs }));
}

function readWindow(text: string, reject: Reject): Pick<NamedFault, 'fromMs' | 'untilMs'> {
  const [fromMs = NaN, untilMs] = timesOf(text);
  if (fromMs < (untilMs ?? MAX_TIME_MS)) return { fromMs, untilMs };
  return reject('a start and an optional later end within 1h, such as @2s or @2s..4s');
}

/** Parses `T`, `T..T` or a range with one unit, as in `5..50ms`. Other text gives no times. */
export function timesOf(text: string): number[] {
  const times = text
    .replace(/^([\d.]+)(\.\.[\d.]+([a-z]+))$/, '$1$3$2')
    .split('..')
    .map(wholeMs);
  return times.length <= 2 && times.every((ms) => ms !== undefined) ? times : [];
}

function wholeMs(text: string): number | undefined {
  const ms = text === '0' ? 0 : durationMs(text);
  return ms !== undefined && Number.isInteger(ms) && ms <= MAX_TIME_MS ? ms : undefined;
}

/** Parses a number that is not negative. Returns NaN for other text. */
function decimal(text: string): number {
  return /^\d*\.?\d+(e-\d+)?$/.test(text) ? Number(text) : NaN;
}
