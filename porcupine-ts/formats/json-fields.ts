import { HistoryError } from '../history/history-error.ts';
import { excerpt, shown, shownNames } from '../model/excerpt.ts';
import { findTrailingComma, parseJsonExactly, parseLongFractions } from './exact-numbers.ts';
import { parseIsoTime } from './iso-time.ts';
import type { NumberedLine } from './lines.ts';

/** Matches a number such as `0.25` or `5e-05`. A longer exponent is beyond any double. */
const DECIMAL = /^-?\d+(?:\.\d+)?(?:e[+-]?\d{1,3})?$/i;

/**
 * The start and end timestamps as they are written in the file. A field is unset if a double holds
 * that timestamp exactly.
 */
export interface ExactInterval {
  start?: string;
  end?: string;
}

/** One parsed line of a JSONL file, with field accessors that throw descriptive errors. */
export class JsonLine {
  /** One-based line number. */
  readonly number: number;
  readonly fields: Readonly<Record<string, unknown>>;
  /**
   * The original text of this line's timestamps, if they have too many digits for a double.
   * {@link timestamp} sets this field, which is undefined if no timestamp had to be rounded.
   */
  exact: ExactInterval | undefined;
  /**
   * The line's fields, with every decimal fraction that a double would round kept as a string.
   * Undefined if the line has no such fraction.
   */
  readonly fractions: Readonly<Record<string, unknown>> | undefined;

  /** @throws HistoryError if the text is not a JSON object */
  constructor(line: NumberedLine) {
    this.number = line.number;
    this.fields = parseObject(line);
    this.fractions = parseLongFractions(line.text) as typeof this.fractions;
  }

  /** Returns true if the field is present and not null. */
  has(name: string): boolean {
    return (this.fields[name] ?? undefined) !== undefined;
  }

  /**
   * Reads the field `name` as a timestamp, or throws a HistoryError. `side` says whether it is the
   * start or the end time. If it is an ISO time or too long for a double, this method returns
   * the nearest double and stores the original text in {@link exact}.
   */
  timestamp(name: string, side: keyof ExactInterval): number {
    const value = this.fields[name];
    const time = parseIsoTime(value);
    const literal = time ? String(value) : [value, this.fractions?.[name]].find(isLongTimestamp);
    if (literal === undefined) return this.finiteNumber(name);
    (this.exact ??= {})[side] = literal;
    return Number(time ? `${time.digits}e${time.exponent}` : literal);
  }

  /** Reads a field that must be a finite number, or throws a HistoryError. */
  finiteNumber(name: string): number {
    const value = this.fields[name];
    if (typeof value === 'number' && Number.isFinite(value)) return value;
    throw this.unexpected(name, 'a number');
  }

  /** Reads a field that must be a string or a number, or throws a HistoryError. */
  identity(name: string): string | number {
    const value = this.fields[name];
    if (typeof value === 'string' || typeof value === 'number') return value;
    throw this.unexpected(name, 'a string or a number');
  }

  /** Reads a field that must be one of `words`, or throws a HistoryError. */
  word<W extends string>(name: string, ...words: readonly W[]): W {
    const found = words.find((word) => word === this.fields[name]);
    if (found !== undefined) return found;
    throw this.unexpected(name, words.map((word) => JSON.stringify(word)).join(' or '));
  }

  /**
   * Creates the error for a field with an unexpected value. `expected` describes the valid values,
   * such as `a finite number`.
   */
  unexpected(name: string, expected: string): HistoryError {
    const note = name in this.fields ? '' : fieldsNote(this);
    return this.error(`expected ${expected}, got ${shown(this.fields[name])}${note}`, name);
  }

  /** Creates an error that refers to this line. */
  error(message: string, field?: string): HistoryError {
    return new HistoryError(message, {
      line: this.number,
      ...(field === undefined ? {} : { field }),
    });
  }
}

/** The last sentence of an error about a layout that cannot be read. */
export const LAYOUT_ADVICE =
  'To convert another layout, use a pipe: jq -c ... FILE | faultlab check -';

/** Returns a sentence that lists the fields of a line, for the end of an error message. */
export function fieldsNote(line: JsonLine | undefined): string {
  const names = Object.keys(line?.fields ?? {});
  return names.length === 0 ? '' : `. The line has the fields ${shownNames(names)}`;
}

/** Returns true for a string that has only a decimal number, with or without an exponent. */
export function isDecimal(value: unknown): value is string {
  return typeof value === 'string' && DECIMAL.test(value);
}

/** Returns true for the literal of a timestamp that may have too many digits for a double. */
function isLongTimestamp(value: unknown): value is string {
  return isDecimal(value) && value.length >= 16 && value.length <= 100;
}

/**
 * Creates the error for the trailing comma at the offset `comma`.
 * @param firstLine - the line on which `text` starts
 */
export function trailingCommaError(text: string, comma: number, firstLine: number): HistoryError {
  const lines = text.slice(0, comma).split('\n');
  const before = lines.at(-1)!.slice(-30).trim();
  return new HistoryError(`not JSON: remove the trailing comma after ${before}`, {
    line: firstLine + lines.length - 1,
  });
}

function parseObject({ number, text, isEnded }: NumberedLine): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = parseJsonExactly(text);
  } catch {
    const comma = findTrailingComma(text);
    if (comma !== undefined && !text.startsWith('[')) throw trailingCommaError(text, comma, number);
    // Do not pass on the message of JSON.parse, because it differs between JavaScript engines.
    const hint = text.startsWith('[')
      ? '; a history has one object per line, with no enclosing list'
      : !isEnded && number > 1
        ? ' (this last line has no newline, so the file may be truncated)'
        : '';
    throw new HistoryError(`not JSON: ${excerpt(text)}${hint}`, { line: number });
  }
  if (typeof value === 'object' && value && !Array.isArray(value)) {
    return value as Readonly<Record<string, unknown>>;
  }
  throw new HistoryError(`expected a JSON object, got ${excerpt(text)}`, { line: number });
}
