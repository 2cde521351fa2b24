/**
 * The form in which the parts of a failure's report are worded once. A terminal wraps a paragraph,
 * and a page turns its places into links.
 */
import pc from 'picocolors';
import { clean } from '../fold.ts';
import { wrap } from './words.ts';

/** Some text that names a line of code. */
export interface CodeLink {
  readonly text: string;
  readonly path: string;
  readonly line: number;
  /** The node and the time in µs at which the line has run. Default: they are unknown. */
  readonly node?: string | undefined;
  readonly timeUs?: number | undefined;
  /** The ID of the recorded step that a page opens. Default: the page chooses one of the line. */
  readonly step?: number | undefined;
}

export type Piece = string | CodeLink;

export interface Paragraph {
  readonly pieces: readonly Piece[];
  readonly style: keyof typeof STYLES;
  /** The level of indentation. Default: 0. */
  readonly depth?: number;
}

/** Matches a space, unless it separates a number from its unit. */
export const BETWEEN_WORDS: RegExp = / (?!m?s\b)/;

/** Matches the space after a function of a chain, or after a whole chain. */
const BETWEEN_FRAMES = /(?<=[>;]) /;

/** The colour of each style, and the spaces at which it is wrapped. Without those, it never is. */
const STYLES: Readonly<
  Record<
    'text' | 'fact' | 'finding' | 'note' | 'warning' | 'place' | 'frame' | 'task' | 'loops',
    readonly [colour: 'bold' | 'yellow' | 'dim' | 'cyan' | undefined, breakAt?: RegExp]
  >
> = {
  text: [undefined, / /],
  fact: [undefined, BETWEEN_WORDS],
  finding: ['bold', BETWEEN_WORDS],
  note: ['yellow', / /],
  warning: ['yellow'],
  place: [undefined],
  frame: ['dim'],
  task: ['cyan', BETWEEN_FRAMES],
  loops: [undefined, BETWEEN_FRAMES],
};

export function paragraph(style: Paragraph['style'], ...pieces: Piece[]): Paragraph {
  return { style, pieces };
}

export function indented(one: Paragraph, depth: number = 1): Paragraph {
  return { ...one, depth };
}

/** Returns a link whose text is `path:line`. */
export function linkTo(place: Omit<CodeLink, 'text'>): CodeLink {
  const { path, line, node, timeUs, step } = place;
  return { text: `${path}:${line}`, path, line, node, timeUs, step };
}

/** Links the places in a text that quotes frames of a stack, such as `get (kv.ts:3:9)`. */
export function withFrameLinks(text: string): Piece[] {
  return text.split(/(?<![^\s()])([^\s()]+\.\w+:\d+(?::\d+)?)/).map((part, i) => {
    if (i % 2 === 0) return part;
    const [, path, line] = /^(.*?\.\w+):(\d+)/.exec(part)!;
    return { text: part, path: path!, line: Number(line) };
  });
}

export function textOf({ pieces }: Paragraph): string {
  return pieces.map((piece) => (typeof piece === 'string' ? piece : piece.text)).join('');
}

/** Formats paragraphs for a terminal. */
export function paragraphLines(
  paragraphs: readonly Paragraph[],
  width?: number,
  margin: string = '   ',
): string[] {
  return paragraphs.flatMap((one) => {
    const [colour, breakAt] = STYLES[one.style];
    const [indent, text] = [margin + '  '.repeat(one.depth ?? 0), textOf(one)];
    const lines = breakAt ? wrap(text, indent, width, breakAt) : [indent + clean(text)];
    return colour === undefined ? lines : lines.map(pc[colour]);
  });
}
