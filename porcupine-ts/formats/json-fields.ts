import { HistoryError } from '../history/history-error.ts';
import { excerpt, shown } from '../model/excerpt.ts';
import type { NumberedLine } from './lines.ts';

/** One parsed line of a JSONL file, with field accessors that throw descriptive errors. */
export class JsonLine {
  /** One-based line number. */
  readonly number: number;
  readonly fields: Readonly<Record<string, unknown>>;

  /** @throws HistoryError if the text is not a JSON object */
  constructor(line: NumberedLine) {
    this.number = line.number;
    this.fields = parseObject(line);
  }

  /** Returns true if the field is present and not null. */
  has(name: string): boolean {
    return (this.fields[name] ?? undefined) !== undefined;
  }

  /** Reads a field that must be a finite number, or throws a HistoryError. */
  stamp(name: string): number {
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

  /** Creates an error for a field with an unexpected value. */
  unexpected(name: string, expected: string): HistoryError {
    return this.error(`expected ${expected}, got ${shown(this.fields[name])}`, name);
  }

  /** Creates an error that refers to this line. */
  error(message: string, field?: string): HistoryError {
    return new HistoryError(message, {
      line: this.number,
      ...(field === undefined ? {} : { field }),
    });
  }
}

function parseObject({ number, text, isEnded }: NumberedLine): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // Use our own message, because that of JSON.parse differs between engines.
    const how = text.startsWith('[')
      ? '; a history has one object per line, with no enclosing list'
      : !isEnded && number > 1
        ? ' (the last line, without a line end: is the file cut off?)'
        : '';
    throw new HistoryError(`not JSON: ${excerpt(text)}${how}`, { line: number });
  }
  if (typeof value === 'object' && value && !Array.isArray(value)) {
    return value as Readonly<Record<string, unknown>>;
  }
  throw new HistoryError(`expected a JSON object, got ${excerpt(text)}`, { line: number });
}
