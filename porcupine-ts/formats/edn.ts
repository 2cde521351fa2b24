import { HistoryError } from '../history/history-error.ts';
import { contentKey } from '../search/content-key.ts';
import { excerpt } from '../model/excerpt.ts';

/** Returned by {@link EdnReader.read} at the end of the input. */
export const END: unique symbol = Symbol('end');

/** Maximum nesting depth. Deeper values are rejected. */
const MAX_DEPTH = 100;

/** Matches whitespace, commas and comments. */
const GAP = /[\s,]*(?:;[^\n]*[\s,]*)*/y;
/** Matches a number, keyword, symbol, character or tag. */
const TOKEN = /\\?[^\s,()[\]{}";]+|\\./y;
/** Common characters that are not whitespace, for which the `GAP` match can be skipped. */
const INSIDE: ReadonlySet<string | undefined> = new Set(':{}[]()"#0123456789n');
const STRING = /"[^"\\]*(?:\\[^][^"\\]*)*"/y;
const NUMBER = /^[+-]?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?[MN]?$/;
const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}', '#{': '}' };

/**
 * Reads a sequence of values in EDN, Clojure's data notation.
 *
 * Values become plain data. Vectors, lists and sets become arrays, with sets in a fixed order. Maps
 * become objects with stringified keys. Keywords keep their colon (`:read`), tags are dropped, and
 * integers beyond 53 bits stay strings.
 */
export class EdnReader {
  private readonly text: string;
  private at: number;
  private line: number;
  /** The offset up to which lines have been counted. */
  private countedTo: number;
  private readonly keywords = new Map<string, string>();

  /**
   * @param from - the offset at which to start
   * @param line - the line number at that offset, for error messages
   */
  constructor(text: string, from = 0, line = 1) {
    this.text = text;
    this.at = from;
    this.countedTo = from;
    this.line = line;
  }

  /**
   * Returns the next value, or {@link END}.
   * @throws HistoryError with the line number
   */
  read(): unknown {
    return this.peek() === undefined ? END : this.value(0);
  }

  /** Returns the next character that is not whitespace, or undefined at the end. */
  peek(): string | undefined {
    // Fast path, because there is usually one space or none.
    if (this.text[this.at] === ' ') this.at++;
    if (!INSIDE.has(this.text[this.at])) this.at = this.match(GAP);
    return this.text[this.at];
  }

  /** Skips the next character. */
  skip(): void {
    this.at++;
  }

  /** Returns the number of the current line. */
  lineHere(): number {
    for (;;) {
      const end = this.text.indexOf('\n', this.countedTo);
      if (end === -1 || end >= this.at) return this.line;
      this.countedTo = end + 1;
      this.line++;
    }
  }

  /** Throws a HistoryError that gives the line number and the unexpected text. */
  expected(what: string): never {
    const end = this.text.indexOf('\n', this.at);
    const rest = this.text.slice(this.at, end === -1 ? undefined : end);
    const got = rest === '' ? 'the end' : excerpt(rest);
    throw new HistoryError(`expected ${what}, got ${got}`, { line: this.lineHere() });
  }

  private value(depth: number): unknown {
    if (depth > MAX_DEPTH) this.expected(`values nested at most ${MAX_DEPTH} deep`);
    const first = this.peek();
    if (first === '{') return this.map(depth);
    if (first === '[' || first === '(') return this.items(first, depth);
    if (first === '"') return this.string();
    if (first === '#') return this.dispatched(depth);
    return this.token();
  }

  private items(opening: string, depth: number): unknown[] {
    this.at += opening.length;
    const closing = CLOSING[opening]!;
    const items: unknown[] = [];
    for (let next = this.peek(); next !== closing; next = this.peek()) {
      if (next === undefined) this.expected(`"${closing}"`);
      if (!this.discards(depth)) items.push(this.value(depth + 1));
    }
    this.at++;
    return items;
  }

  private map(depth: number): Readonly<Record<string, unknown>> {
    const items = this.items('{', depth);
    if (items.length % 2 === 1) this.expected('a value for each key before this');
    const fields: Record<string, unknown> = {};
    for (let place = 0; place < items.length; place += 2) {
      const name = textOf(items[place]);
      const value = items[place + 1];
      // Assigning to `__proto__` would not create a property.
      if (name === '__proto__') Object.defineProperty(fields, name, { value, enumerable: true });
      else fields[name] = value;
    }
    return fields;
  }

  /**
   * Reads a form that starts with `#`: a set, a tagged value, a discarded value (`#_`) or `##NaN`.
   */
  private dispatched(depth: number): unknown {
    if (this.text[this.at + 1] === '{') {
      const items = this.items('#{', depth);
      return items
        .map((item) => [textOf(item), item] as const)
        .sort(byText)
        .map(([, item]) => item);
    }
    if (this.discards(depth)) return this.value(depth + 1);
    const tag = this.token();
    return String(tag).startsWith('##') ? tag : this.value(depth + 1);
  }

  private discards(depth: number): boolean {
    if (!this.text.startsWith('#_', this.at)) return false;
    this.at += 2;
    this.value(depth + 1);
    return true;
  }

  private string(): string {
    const end = this.match(STRING);
    if (end === this.at) this.expected('a string that ends');
    const written = this.text.slice(this.at, end);
    this.at = end;
    if (!/[\\\n\t]/.test(written)) return written.slice(1, -1);
    try {
      // EDN uses JSON's escapes, but also allows literal newlines and tabs.
      return JSON.parse(written.replaceAll('\n', '\\n').replaceAll('\t', '\\t')) as string;
    } catch {
      return written.slice(1, -1);
    }
  }

  private token(): unknown {
    const end = this.match(TOKEN);
    if (end === this.at) this.expected('a value');
    const token = this.text.slice(this.at, end);
    this.at = end;
    if (token.startsWith(':')) return this.keyword(token);
    if (token === 'nil') return null;
    if (token === 'true' || token === 'false') return token === 'true';
    if (!NUMBER.test(token)) return token;
    const number = Number(token.replace(/[MN]$/, ''));
    return Number.isInteger(number) && !Number.isSafeInteger(number) ? token : number;
  }

  /** Interns a keyword, which makes it faster to use as a property name. */
  private keyword(token: string): string {
    const known = this.keywords.get(token);
    if (known === undefined) this.keywords.set(token, token);
    return known ?? token;
  }

  /** Returns the end offset of the pattern's match at the current position. */
  private match(pattern: RegExp): number {
    pattern.lastIndex = this.at;
    return pattern.test(this.text) ? pattern.lastIndex : this.at;
  }
}

/** Converts a value to a string. Equal values give equal strings. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : contentKey(value);
}

function byText([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}
