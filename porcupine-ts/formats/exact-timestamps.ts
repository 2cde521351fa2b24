import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import type { Operation } from '../history/operation.ts';
import type { QuotedOperation } from '../history/validate-history.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { HistoryLineMetadata } from './history-line.ts';
import { type Decimal, parseIsoTime } from './iso-time.ts';
import type { ExactInterval } from './json-fields.ts';

type AnyOperation = Operation<unknown, unknown>;

/** A history whose timestamps were replaced by smaller numbers in the same order. */
export interface RebasedHistory {
  readonly operations: AnyOperation[];
  readonly annotations: Annotation[];
  /** A warning for the user that explains how the new timestamps relate to those in the file. */
  readonly warning: HistoryWarning;
}

/**
 * Preserves the order of timestamps that a double cannot hold, such as nanoseconds since 1970.
 * Rounding them would make consecutive operations look concurrent, which hides stale reads.
 *
 * The parser records the literals of such timestamps here. At the end of the file, `rebase`
 * replaces every timestamp by its exact offset from the earliest one.
 */
export class ExactTimestamps {
  /** The original text of each operation's long timestamps, by the operation's line number. */
  readonly ofLine: Map<number, ExactInterval> = new Map();
  /** The original text of each annotation's long timestamps, by the annotation's index. */
  readonly ofAnnotation: Map<number, ExactInterval> = new Map();

  /** True if the file has a timestamp that a double cannot hold. */
  get isNeeded(): boolean {
    return this.ofLine.size + this.ofAnnotation.size > 0;
  }

  /** Returns an operation's client, and its times as the file has them. */
  asWritten({ clientId, call, return: end, metadata }: AnyOperation): QuotedOperation {
    const exact = this.ofLine.get((metadata as HistoryLineMetadata).line);
    return { clientId, call: exact?.start ?? call, return: exact?.end ?? end };
  }

  /**
   * Returns copies of the operations and annotations with smaller timestamps that a double can hold
   * exactly, such as offsets from the earliest timestamp. The order of the timestamps is unchanged.
   * @throws HistoryError if the timestamps are of kinds that cannot be compared
   */
  rebase(operations: readonly AnyOperation[], annotations: readonly Annotation[]): RebasedHistory {
    const literals: string[] = [];
    const add = (start: number, end: number | undefined, exact: ExactInterval = {}): void => {
      const first = exact.start ?? String(start);
      literals.push(first, end === undefined ? first : (exact.end ?? String(end)));
    };
    for (const { call, return: end, metadata } of operations) {
      add(call, end, this.ofLine.get((metadata as HistoryLineMetadata).line));
    }
    annotations.forEach(({ start, end }, index) => add(start, end, this.ofAnnotation.get(index)));
    const decimals = literals.map(parseDecimal);
    const other = decimals.findIndex(({ hasZone }) => hasZone !== decimals[0]!.hasZone);
    if (other !== -1) {
      const { line } = (operations[other >> 1]?.metadata ?? {}) as Partial<HistoryLineMetadata>;
      const hasNumber = [0, other].some((index) => decimals[index]!.hasZone === undefined);
      const remedy = hasNumber
        ? 'only one is a number. Write all times in the same form'
        : 'only one has a time zone. Add the zone to every time';
      const problem = `the times ${literals[other]} and ${literals[0]} cannot be compared`;
      throw new HistoryError(`${problem}, because ${remedy}`, line === undefined ? {} : { line });
    }
    const { offsets, message } = toOffsets(literals, decimals);
    return {
      operations: operations.map((operation, index) => {
        const call = offsets[2 * index]!;
        if (operation.return === undefined) return { ...operation, call };
        return { ...operation, call, return: offsets[2 * index + 1]! };
      }),
      annotations: annotations.map((annotation, index) => {
        const at = 2 * (operations.length + index);
        const end = annotation.end === undefined ? {} : { end: offsets[at + 1]! };
        return { ...annotation, start: offsets[at]!, ...end };
      }),
      warning: { message, isDescription: true },
    };
  }
}

const MAX_OFFSET = BigInt(Number.MAX_SAFE_INTEGER);

/**
 * Converts timestamps, given as decimal strings, to safe integers in the same order. Also returns a
 * message that explains the conversion to the user.
 */
function toOffsets(
  literals: readonly string[],
  decimals: readonly Decimal[],
): { offsets: number[]; message: string } {
  const isIso = decimals[0]!.hasZone !== undefined;
  const intro = isIso
    ? 'the times are shown as'
    : 'the timestamps have too many digits to display, so they are shown as';
  const exponent = decimals.reduce((least, each) => Math.min(least, each.exponent), 0);
  const values = decimals.map((each) => each.digits * 10n ** BigInt(each.exponent - exponent));
  const min = values.reduce((a, b) => (b < a ? b : a));
  const max = values.reduce((a, b) => (b > a ? b : a));

  if (max - min <= MAX_OFFSET) {
    const earliestTimestamp = literals[values.indexOf(min)];
    const scale = exponent === 0 ? '' : ` in units of 1e${exponent}`;
    const unit = isIso ? `${scale || ' in'} seconds` : scale;
    return {
      offsets: values.map((value) => Number(value - min)),
      message: `${intro} offsets from ${earliestTimestamp}${unit}`,
    };
  }
  const sorted = [...new Set(values)].sort((a, b) => (a < b ? -1 : 1));
  const rankOf = new Map(sorted.map((value, rank) => [value, rank]));
  return {
    offsets: values.map((value) => rankOf.get(value)!),
    message: `${intro} their ranks in time order`,
  };
}

/** Parses a literal such as `-1.25e3`, or an ISO time as seconds. */
function parseDecimal(literal: string): Decimal {
  const time = parseIsoTime(literal);
  if (time !== undefined) return time;
  const [, whole, fraction = '', power = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(literal)!;
  return { digits: BigInt(whole! + fraction), exponent: Number(power) - fraction.length };
}
