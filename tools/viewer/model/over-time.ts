import type { LogView } from '../../../framework/pack/view.ts';
import type { LogMoment } from './revealed.ts';
import type { RunData } from './run-data.ts';

/** Consecutive intervals, in each of which a value is constant. */
interface Intervals {
  readonly fromUs: Float64Array;
  readonly untilUs: Float64Array;
  /** For each interval, the index of the trace record at which it starts. */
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

/** The history of a replica's log, and of positions in that log such as the commit index. */
export interface LogOverTime extends Intervals {
  readonly kind: 'log';
  readonly view: LogView;
  readonly moments: readonly LogMoment[];
  /**
   * One array per tracked log position, such as the commit index. Each array holds the position's
   * value in each interval, or NaN if it had none.
   */
  readonly marks: readonly Float64Array[];
}

export type TimeSeries = WordsOverTime | NumberOverTime | MembersOverTime | LogOverTime;

/**
 * One piece of a node's state, such as its term, over time. It gets its own row in the timeline.
 */
export interface Fact {
  readonly key: string;
  readonly title: string;
  readonly drawn: TimeSeries;
}

/** A new value that takes effect at a trace record. Undefined means that the value was cleared. */
export interface Change<T> {
  readonly record: number;
  readonly value: T | undefined;
}

/**
 * Converts a list of changes of a value to the time intervals in which the value is constant. Omits
 * intervals that have zero length or no value.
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

/**
 * Builds a log's history from the changes of its entries and of positions such as the commit index.
 */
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
