import { eastAsianWidth } from 'get-east-asian-width';

/** Characters that can disturb a terminal: control and format characters, and lone surrogates. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/** Combining marks, which take no column of their own. */
const COMBINING = /[\p{Mn}\p{Me}]/u;

/** The indentation of continuation lines. */
const INDENT = '  ';
const MORE = '...';

function escaped(hex: string): string {
  return hex.length > 4 ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
}

/** Escapes newlines and control characters, using escapes that a shell understands. */
export function clean(text: string): string {
  return text.replace(UNPRINTABLE, (character) =>
    character === '\n' ? '\\n' : escaped(character.codePointAt(0)!.toString(16)),
  );
}

/** Escapes control characters but keeps newlines. */
export function visible(text: string): string {
  return text.split('\n').map(clean).join('\n');
}

function columnsOf(letter: string): number {
  return COMBINING.test(letter) ? 0 : eastAsianWidth(letter.codePointAt(0)!);
}

/** Returns the display width in columns of a string without control characters. */
export function widthOf(text: string): number {
  let width = 0;
  for (const letter of text) width += columnsOf(letter);
  return width;
}

/** Pads a string on the right to a display width. */
export function padded(text: string, width: number, filler: string = ' '): string {
  return text + filler.repeat(Math.max(0, width - widthOf(text)));
}

/** Returns the longest prefix of a string that fits into a display width. */
export function cut(text: string, width: number): string {
  let used = 0;
  let end = 0;
  for (const letter of text) {
    used += columnsOf(letter);
    if (used > width) return text.slice(0, end);
    end += letter.length;
  }
  return text;
}

/**
 * Returns the index at which to break a line, given the prefix `head` that fits. It breaks between
 * words, unless that leaves the line half empty and the word does not fit on the next line either.
 */
function breakOf(text: string, head: string, nextRoom: number): number {
  if (text[head.length] === ' ') return head.length;
  const gap = head.lastIndexOf(' ');
  const [word = ''] = text.slice(gap + 1, gap + 2 + nextRoom).split(' ', 1);
  return gap > 0 && (gap > head.length / 2 || widthOf(word) <= nextRoom) ? gap : head.length;
}

/**
 * Wraps text to at most `width` columns (8 or more), preferring breaks between words.
 * @param maxLines longer text is truncated with `...`. Default: no limit
 */
export function fold(text: string, width: number, maxLines: number = Infinity): string[] {
  const lines: string[] = [];
  let rest = clean(text).trimEnd();
  do {
    const indent = lines.length === 0 ? '' : INDENT;
    const room = width - indent.length;
    const head = cut(rest, room);
    if (head.length === rest.length) {
      lines.push(indent + rest);
      break;
    }
    if (lines.length + 1 >= maxLines) {
      lines.push(indent + cut(rest, room - MORE.length) + MORE);
      break;
    }
    const end = breakOf(rest, head, width - INDENT.length);
    lines.push(indent + rest.slice(0, end).trimEnd());
    rest = rest.slice(end).trimStart();
  } while (rest !== '');
  return lines;
}

/** Like {@link cut}, but ends a text that was too long with `…`. */
export function ellipsized(text: string, width: number): string {
  return widthOf(text) <= width ? text : `${cut(text, Math.max(0, width - 1))}…`;
}

/** Splits a line that is too long at its last space that fits. */
export function splitLine(text: string, room: number): [start: string, rest?: string] {
  const start = ellipsized(text, room);
  const space = start.lastIndexOf(' ');
  return start === text || space < room / 2
    ? [start]
    : [text.slice(0, space).trimEnd(), text.slice(space + 1)];
}
