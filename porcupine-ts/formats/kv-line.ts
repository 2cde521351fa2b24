import type { VersionedKvOperation, VersionedPutOutput } from '../exact/versioned-kv/operation.ts';
import { contentKey } from '../model/content-key.ts';
import type { NumberedLine } from './lines.ts';

/** The fields of a history line for a completed get or put. */
export interface KvLine {
  readonly line: number;
  readonly id: string | number;
  readonly clientId: string | number;
  readonly call: number;
  readonly return: number;
  readonly isGet: boolean;
  readonly key: string;
  /** The value that the get read or the put would write. */
  readonly value: string;
  readonly version: number;
  readonly err: VersionedPutOutput['err'];
}

/** Converts a {@link KvLine} to an operation. */
export function operationOf(kvLine: KvLine): VersionedKvOperation {
  const { line, id, clientId, call, isGet, key, value, version, err } = kvLine;
  const end = kvLine.return;
  const metadata = { line, id };
  if (!isGet) {
    const input = { op: 'put', key, value, version } as const;
    return { clientId, input, call, output: { err }, return: end, metadata };
  }
  const output = { value, version, err: err as 'OK' };
  return { clientId, input: { op: 'get', key }, call, output, return: end, metadata };
}

/** Matches one JSON token. A string followed by a colon is a field name. */
const TOKEN = /"[^"]*"(\s*:)?|-?\d[\d.eE+-]*|./g;
/**
 * The JSON strings that determine what kind of line this is: its status and its operation. When the
 * parser builds a regular expression from an example line, it keeps these strings literally, and
 * turns every other string value into a capture group.
 */
const KINDS = ['"ok"', '"get"', '"put"'];
/**
 * Matches and captures a JSON string without escapes. V8 stores a long capture as a slice of the
 * file's text instead of copying it, which saves memory.
 */
const TEXT = '"([^"\\\\\\u0000-\\u001f]*)"';
const COUNT = '(0|[1-9]\\d{0,14})';
const ERROR = /^"(?:OK|Err\w+)"$/;

/**
 * For each field of a history line, the number of the regular expression group that captures it.
 */
interface Places {
  readonly id: number;
  readonly client: number;
  readonly invoked: number;
  readonly completed: number;
  readonly input: { readonly key: number; readonly value: number; readonly version: number };
  readonly output: { readonly err: number; readonly value: number; readonly version: number };
}

/**
 * A regular expression for the history lines that have the same fields in the same order, and
 * differ only in their strings and numbers. Matching it is three times as fast as parsing JSON.
 */
class LineShape {
  private readonly pattern: RegExp;
  private readonly places: Places;
  private readonly isGet: boolean;
  private readonly isIdText: boolean;
  private readonly isClientText: boolean;

  /**
   * Builds a regular expression that matches all lines with the same layout as an example line.
   * @param text - the example line, which must not contain escape sequences. The second argument is
   * the operation that was parsed from it.
   */
  constructor(text: string, { clientId, input, metadata }: VersionedKvOperation) {
    this.isGet = input.op === 'get';
    this.isIdText = typeof (metadata as { readonly id: unknown }).id === 'string';
    this.isClientText = typeof clientId === 'string';
    const error = this.isGet ? '"(OK|ErrNoKey)"' : '"(OK|ErrNoKey|ErrVersion|ErrMaybe)"';
    let [pattern, places, count] = ['', '', 0];
    for (const [token, colon] of text.matchAll(TOKEN)) {
      const isValue = /["\d]/.test(token) && colon === undefined && !KINDS.includes(token);
      if (!isValue) pattern += RegExp.escape(token);
      else if (ERROR.test(token)) pattern += error;
      else pattern += token.startsWith('"') ? TEXT : COUNT;
      places += isValue ? String(++count) : token;
    }
    this.pattern = new RegExp(`^${pattern}$`);
    this.places = JSON.parse(places) as Places;
  }

  read({ text, number }: NumberedLine): KvLine | undefined {
    const found = this.pattern.exec(text);
    if (found === null) return undefined;
    const { id, client, invoked, completed, input, output } = this.places;
    const { isGet } = this;
    const { value, version } = isGet ? output : input;
    const [call, end] = [Number(found[invoked]), Number(found[completed])];
    // The return is before the call. Decline the line, so that the full JSON parser reads it and
    // reports the error.
    if (end < call) return undefined;
    return {
      line: number,
      id: this.isIdText ? found[id]! : Number(found[id]),
      clientId: this.isClientText ? found[client]! : Number(found[client]),
      call,
      return: end,
      isGet,
      key: found[input.key]!,
      value: found[value]!,
      version: Number(found[version]),
      err: found[output.err] as KvLine['err'],
    };
  }
}

/**
 * For speed, the parser builds a regular expression for each line layout that it sees in a file.
 * These two constants limit how many example lines it uses for that, and how long each may be.
 */
const MAX_EXAMPLES = 16;
const EXAMPLE_LENGTH_MAX = 1000;

/**
 * Regular expressions for the line layouts (shapes) seen in one file. Most files have only a few.
 */
export class LineShapes {
  private readonly shapes: LineShape[] = [];
  private examples = 0;

  /**
   * Parses a line with one of the regular expressions that were built from earlier lines. Returns
   * undefined if none of them matches.
   */
  read(line: NumberedLine): KvLine | undefined {
    for (const shape of this.shapes) {
      const found = shape.read(line);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /**
   * Builds a regular expression from a line that the full JSON parser has read, so that later lines
   * with the same layout parse faster. The expression is saved only if applying it to that line
   * gives the same operation.
   */
  learn(line: NumberedLine, operation: VersionedKvOperation): KvLine | undefined {
    if (this.examples === MAX_EXAMPLES || operation.output === undefined) return undefined;
    this.examples++;
    const { text } = line;
    // An empty error next to the output may be set in a later line with the same layout.
    if (text.length > EXAMPLE_LENGTH_MAX || /\\|"call"|"error"|"err".*"err"/i.test(text))
      return undefined;
    const shape = new LineShape(text, operation);
    const found = shape.read(line);
    if (found === undefined || contentKey(operationOf(found)) !== contentKey(operation)) {
      return undefined;
    }
    this.shapes.push(shape);
    return found;
  }
}
