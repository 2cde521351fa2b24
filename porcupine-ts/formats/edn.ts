import { HistoryError } from '../history/history-error.ts';
import { contentKey } from '../model/content-key.ts';
import { excerpt } from '../model/excerpt.ts';
import { parseInteger } from './exact-numbers.ts';
import { MAX_DEPTH } from './limits.ts';

/** Returned by {@link EdnReader.read} at the end of the input. */
export const END: unique symbol = Symbol('end');

/** Matches whitespace, commas and comments. */
const GAP = /[\s,]*(?:;[^\n]*[\s,]*)*/y;
/** Matches a number, keyword, symbol, character or tag. */
const TOKEN = /\\[^]\w*|[^\s,()[\]{}";\\]+/y;
/**
 * Characters that often start an EDN token and never start whitespace or a comment. If the next
 * character is one of these, the reader skips the slower regular expression for whitespace.
 */
const INSIDE: ReadonlySet<string | undefined> = new Set(':{}[]()"0123456789n');
const STRING = /"[^"\\]*(?:\\[^][^"\\]*)*"/y;
const INTEGER = /^[+-]?\d+[MN]?$/;
const FLOAT = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/;
/** Matches the next string or brace of a JSON object. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;
/**
 * Matches a string that looks like a value of another type, such as "1", ":a" or "true". EDN map
 * keys are converted to strings, so such a string key keeps its quotes. Otherwise the keys "1" and
 * 1 would collide.
 */
const AMBIGUOUS_KEY = /^(?:[-\d:[{"\\]|(?:true|false|null)$)/;
const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };
const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}', '#{': '}' };

/**
 * Reads a sequence of values in EDN, Clojure's data notation.
 *
 * Values become plain data. Vectors, lists and sets become arrays, with sets in a fixed order. Maps
 * become objects with stringified keys, in which a string such as `"1"` keeps its quotes so that it
 * differs from the key `1`. Keywords keep their colon (`:read`), tags are dropped, and integers
 * beyond 2^53 become strings of their digits.
 */
export class EdnReader {
  private readonly text: string;
  private at: number;
  private line: number;
  /** The offset in the text up to which newlines have been counted, for line numbers. */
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

  /** True if all text has been read, including any whitespace at the end. */
  get isAtEnd(): boolean {
    return this.at >= this.text.length;
  }

  /**
   * Skips whitespace, comments and discarded values (`#_`). Returns the next character, or
   * undefined at the end.
   */
  peek(depth: number = 0): string | undefined {
    // Handle a single space without the regular expression, because most tokens are separated by
    // one space or none.
    if (this.text[this.at] === ' ') this.at++;
    if (INSIDE.has(this.text[this.at])) return this.text[this.at];
    for (this.at = this.match(GAP); this.text.startsWith('#_', this.at);) {
      this.at += 2;
      this.value(depth + 1);
      this.at = this.match(GAP);
    }
    return this.text[this.at];
  }

  /** Returns the unparsed text of the JSON object that starts at the current position. */
  readJsonObjectSource(): string {
    const start = this.at;
    JSON_TOKEN.lastIndex = start;
    for (let depth = 0; JSON_TOKEN.test(this.text);) {
      const last = this.text[JSON_TOKEN.lastIndex - 1];
      if (last === '{') depth++;
      else if (last === '}' && --depth === 0) {
        this.at = JSON_TOKEN.lastIndex;
        return this.text.slice(start, this.at);
      }
    }
    return this.expected('a closing brace for this object');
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
    const first = this.peek(depth);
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
    for (let next = this.peek(depth); next !== closing; next = this.peek(depth)) {
      if (next === undefined) this.expected(`"${closing}"`);
      items.push(this.value(depth + 1));
    }
    this.at++;
    // An array that has grown by `push` has room for at least 17 items. A copy has no spare room.
    return items.slice();
  }

  /** @param namespace - the prefix of the keyword keys in a map like `#:user{:id 1}` */
  private map(depth: number, namespace?: string): Readonly<Record<string, unknown>> {
    this.at++;
    const fields: Record<string, unknown> = {};
    for (let next = this.peek(depth); next !== '}'; next = this.peek(depth)) {
      if (next === undefined) this.expected('"}"');
      let name = textOf(this.value(depth + 1));
      if (next === '"' && AMBIGUOUS_KEY.test(name)) name = JSON.stringify(name);
      else if (namespace !== undefined && next === ':' && !name.includes('/')) {
        name = `${namespace}/${name.slice(1)}`;
      }
      if (this.peek(depth) === '}') this.expected(`a value for the key ${excerpt(name)}`);
      if (Object.hasOwn(fields, name)) {
        const problem = `a map has the key ${excerpt(name)} twice`;
        throw new HistoryError(problem, { line: this.lineHere() });
      }
      const value = this.value(depth + 1);
      // Assigning to `__proto__` would change the prototype, so define that property explicitly.
      if (name === '__proto__') Object.defineProperty(fields, name, { value, enumerable: true });
      else fields[name] = value;
    }
    this.at++;
    return fields;
  }

  /** Reads a form that starts with `#`: a set, a namespaced map, a tagged value or `##NaN`. */
  private dispatched(depth: number): unknown {
    if (this.text[this.at + 1] === '{') {
      const items = this.items('#{', depth);
      return items
        .map((item) => [contentKey(item), item] as const)
        .sort(byText)
        .map(([, item]) => item);
    }
    const tag = String(this.token());
    if (tag.startsWith('##')) return tag;
    if (tag.startsWith('#:') && this.peek(depth) === '{') return this.map(depth, tag.slice(1));
    return this.value(depth + 1);
  }

  private string(): string {
    const end = this.match(STRING);
    if (end === this.at) this.expected('a closing quote for this string');
    const written = this.text.slice(this.at + 1, end - 1);
    this.at = end;
    if (!written.includes('\\')) return written;
    return written.replace(/\\(?:u([\da-fA-F]{4})|([bfnrt"\\/]))/g, (_, hex?: string, code = '') =>
      hex === undefined ? (ESCAPES[code] ?? code) : String.fromCharCode(parseInt(hex, 16)),
    );
  }

  private token(): unknown {
    const small = this.smallInteger();
    if (small !== undefined) return small;
    const end = this.match(TOKEN);
    if (end === this.at) this.expected('a value');
    const token = this.text.slice(this.at, end);
    this.at = end;
    if (token.startsWith(':')) return this.keyword(token);
    if (token === 'nil') return null;
    if (token === 'true' || token === 'false') return token === 'true';
    if (INTEGER.test(token)) return parseInteger(token.replace(/[MN]$/, ''));
    if (!FLOAT.test(token)) return token;
    // In EDN, the suffix `M` marks an exact decimal. Return it as a string if a double would round
    // it.
    return token.endsWith('M') && token.length > 17 ? token : Number(token.replace(/M$/, ''));
  }

  /**
   * Parses an integer of up to 15 digits that is followed by a space, `,` or `]`. Returns undefined
   * for any other token. This is a fast path, because such integers are the most common tokens.
   */
  private smallInteger(): number | undefined {
    const { text, at } = this;
    let value = 0;
    for (let end = at; end <= at + 15; end++) {
      const code = text.charCodeAt(end);
      if (code >= 48 && code <= 57) value = 10 * value + code - 48;
      else if (end > at && (code === 32 || code === 44 || code === 93)) {
        this.at = end;
        return value;
      } else break;
    }
    return undefined;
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
