/** Finds the places where Go code can repeat itself: loops and `goto` statements. */
import { closingBracket } from './source-text.ts';

/** A `for` statement. */
export interface Loop {
  /** The offset of the keyword `for`. */
  readonly start: number;
  /** The offset after the brace that opens the body. */
  readonly bodyStart: number;
  /** `counting` is a loop such as `for i := 0; i < n; i++`. An `open` loop may never end. */
  readonly kind: 'range' | 'counting' | 'open';
}

/** Text to insert into source code, and the offset at which to insert it. */
export type Insertion = readonly [offset: number, text: string];

/**
 * Matches text that ends with a slice, map, struct or interface type, so that a following brace
 * starts a literal. {@link loopAt} shortens `[...]` to `[` and `{...}` to `{` before it applies it.
 */
const COMPOSITE_TYPE = new RegExp(
  String.raw`((?:\bmap|[^\w[(])\[(?:[\w.*[]|(?<=chan) )+(?:(?<=struct|interface) ?\{)?` +
    String.raw`|\bstruct|\binterface)\s*$`,
);

/**
 * Lists the loops of a file. A loop whose header starts a function literal is left out.
 * @param code source code whose comments and literals are masked
 */
export function loopsIn(code: string): Loop[] {
  return [...code.matchAll(/\bfor\b/g)].flatMap(({ index }) => loopAt(code, index) ?? []);
}

/** Returns the insertions that run a statement before each `goto`, which may jump backwards. */
export function beforeEachJump(code: string, statement: string): Insertion[] {
  return [...code.matchAll(/\bgoto[ \t]+\w+/g)].flatMap(({ 0: jump, index }): Insertion[] => [
    [index, `{ ${statement} `],
    [index + jump.length, ' }'],
  ]);
}

/** Applies insertions. Those with the same offset keep their order. */
export function withInsertions(source: string, insertions: readonly Insertion[]): string {
  let result = '';
  let from = 0;
  for (const [offset, text] of insertions.toSorted(([a], [b]) => a - b)) {
    result += source.slice(from, offset) + text;
    from = offset;
  }
  return result + source.slice(from);
}

function loopAt(code: string, start: number): Loop | undefined {
  let header = '';
  for (let at = start + 'for'.length; at < code.length; at++) {
    const character = code.charAt(at);
    if (character === '{' && !COMPOSITE_TYPE.test(header)) {
      if (/\bfunc\b/.test(header)) return undefined;
      return { start, bodyStart: at + 1, kind: kindOf(header) };
    }
    if ('([{'.includes(character)) at = closingBracket(code, at);
    header += character;
  }
  return undefined;
}

function kindOf(header: string): Loop['kind'] {
  if (/\brange\b/.test(header)) return 'range';
  const [, condition = '', post = ''] = header.split(';');
  return /[<>]/.test(condition) && /\+\+|--|[-+]=/.test(post) ? 'counting' : 'open';
}
