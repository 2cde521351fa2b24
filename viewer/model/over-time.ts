import type { LogView } from '../../harness/define/view.ts';
import type { LogMoment } from './revealed.ts';
import type { RunData } from './run-data.ts';

/** Consecutive intervals, in each of which a value is constant. */
interface Intervals {
  readonly fromUs: Float64Array;
  readonly untilUs: Float64Array;
  /** The record at which each interval starts. */
  readonly records: Uint32Array;
}

/** A string value over time. */
export interface WordsOverTime extends Intervals {
  readonly kind: 'words';
  /** For each interval, alternative labels from long to short. The first that fits is drawn. */
  readonly texts: readonly (readonly string[])[];
  /** For each interval, an index into the palette's hues, or -1 for no colour. */
  readonly hues: Int8Array;
}

/** A number over time. */
export interface NumberOverTime extends Intervals {
  readonly kind: 'number';
  readonly values: Float64Array;
}

/** A set over time, such as the shards of a group. */
export interface MembersOverTime extends Intervals {
  readonly kind: 'members';
  /** All elements that the set ever contains. */
  readonly members: readonly string[];
  readonly sets: readonly ReadonlySet<string>[];
}

/** A log over time, with marks such as the commit index. */
export interface LogOverTime extends Intervals {
  readonly kind: 'log';
  readonly view: LogView;
  readonly moments: readonly LogMoment[];
  /** For each marker of the log, such as the commit index, its value in each interval, or NaN. */
  readonly marks: readonly Float64Array[];
}

export type TimeSeries = WordsOverTime | NumberOverTime | MembersOverTime | LogOverTime;

/** One item of a node's state over time, drawn as a row below the node's lane. */
export interface Fact {
  readonly key: string;
  readonly title: string;
  readonly drawn: TimeSeries;
}

/** A value that holds from a record on. Undefined means that there is no value. */
export interface Change<T> {
  readonly record: number;
  readonly value: T | undefined;
}

/**
 * Returns the non-empty intervals between changes in which there is a value.
 * @param isSame returns true if two consecutive values should be merged into one interval
 */
export function intervalsOf<T>(
  data: RunData,
  changes: readonly Change<T>[],
  isSame: (a: T, b: T) => boolean = Object.is,
): Intervals & { readonly values: readonly T[] } {
  const found: { fromUs: number; untilUs: number; record: number; value: T }[] = [];
  for (const [i, { record, value }] of changes.entries()) {
    if (value === undefined) continue;
    const fromUs = data.timeUs[record] ?? data.endUs;
    const next = changes[i + 1];
    const untilUs = next === undefined ? data.endUs : (data.timeUs[next.record] ?? data.endUs);
    if (untilUs <= fromUs) continue;
    const before = found[found.length - 1];
    if (before !== undefined && before.untilUs === fromUs && isSame(before.value, value)) {
      before.untilUs = untilUs;
    } else found.push({ fromUs, untilUs, record, value });
  }
  return {
    fromUs: Float64Array.from(found, ({ fromUs }) => fromUs),
    untilUs: Float64Array.from(found, ({ untilUs }) => untilUs),
    records: Uint32Array.from(found, ({ record }) => record),
    values: found.map(({ value }) => value),
  };
}

export function numberOverTime(data: RunData, changes: readonly Change<number>[]): NumberOverTime {
  const { values, ...intervals } = intervalsOf(data, changes);
  return { kind: 'number', ...intervals, values: Float64Array.from(values) };
}

/** A string value with its colour. */
export interface Word {
  /** Alternative labels, from long to short. */
  readonly texts: readonly string[];
  readonly hue: number;
}

export function wordsOverTime(data: RunData, changes: readonly Change<Word>[]): WordsOverTime {
  const { values, ...intervals } = intervalsOf(data, changes, (a, b) => a.texts[0] === b.texts[0]);
  return {
    kind: 'words',
    ...intervals,
    texts: values.map(({ texts }) => texts),
    hues: Int8Array.from(values, ({ hue }) => hue),
  };
}

export function membersOverTime(
  data: RunData,
  changes: readonly Change<readonly string[]>[],
  members: readonly string[],
): MembersOverTime {
  const isSame = (a: readonly string[], b: readonly string[]): boolean => a.join() === b.join();
  const { values, ...intervals } = intervalsOf(data, changes, isSame);
  return { kind: 'members', ...intervals, members, sets: values.map((value) => new Set(value)) };
}

/** Builds the series for a log from each change of its entries or marks. */
export function logOverTime(
  data: RunData,
  view: LogView,
  changes: readonly Change<{ readonly moment: LogMoment; readonly marks: readonly number[] }>[],
): LogOverTime {
  const { values, ...intervals } = intervalsOf(data, changes);
  return {
    kind: 'log',
    view,
    ...intervals,
    moments: values.map(({ moment }) => moment),
    marks: view.marks.map((_, i) => Float64Array.from(values, ({ marks }) => marks[i] ?? NaN)),
  };
}
