/** Draws the one screen of `grade --watch`. */
import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import { visible, widthOf } from '../../../../../framework/report/fold.ts';
import { textWidth } from '../../../../../framework/report/text/node-width.ts';
import type { WatchScreen } from '../../../../watch/watch-rounds.ts';
import { typeErrorLines } from './type-errors.ts';

/** The sections of the screen, from top to bottom. */
export interface ScreenContent {
  readonly table: readonly string[];
  readonly typeErrors: readonly string[];
  /** The failure and its explanation. Only this section is shortened to fit the terminal. */
  readonly body: readonly string[];
  readonly advice: readonly string[];
  readonly status: string;
}

const EMPTY: ScreenContent = { table: [], typeErrors: [], body: [], advice: [], status: '' };

const HOME = '\u001b[H';
/** Erases in two steps, because some terminals copy a wholly erased screen to their history. */
const ERASE = `${HOME}\u001b[2K\n\u001b[J${HOME}`;

/** The body keeps this many lines even if the terminal then scrolls. */
const MIN_BODY_LINES = 4;

export class CourseScreen implements WatchScreen {
  private content = EMPTY;

  constructor() {
    // Scroll the terminal's contents away instead of overwriting them.
    process.stdout.write('\n'.repeat(terminalRows()));
    process.stdout.on('resize', () => this.show({}));
  }

  /** The number of lines that the other sections leave for the body. */
  get bodyLines(): number {
    return Math.max(MIN_BODY_LINES, terminalRows() - 1 - rowsOf(this.layout([])));
  }

  /** Replaces some sections, and draws the screen again. */
  show(changes: Partial<ScreenContent>): void {
    this.content = { ...this.content, ...changes };
    const { bodyLines } = this;
    const body = [...this.content.body];
    while (rowsOf(body) > bodyLines) body.splice(-2, 2, pc.dim('   ...'));
    const lines = this.layout(body).map((line) => `${line}\n`);
    process.stdout.write(ERASE + lines.join(''));
  }

  restart(): void {
    this.show({ ...EMPTY, status: 'Loading your code' });
  }

  error(message: string): void {
    this.show({ ...EMPTY, body: visible(message).split('\n') });
  }

  wait(): void {
    this.show({ status: 'Waiting for a change (press Ctrl-C to stop)' });
  }

  private layout(body: readonly string[]): string[] {
    const { table, typeErrors, advice, status } = this.content;
    const types = typeErrorLines(typeErrors, textWidth());
    return [...table, '', ...types, ...body, '', ...advice, pc.dim(status)];
  }
}

/** A terminal of unknown size reports 0 rows and columns. */
function terminalRows(): number {
  return process.stdout.rows || 40;
}

/** Returns the number of rows that lines take after the terminal has wrapped them. */
function rowsOf(lines: readonly string[]): number {
  const columns = process.stdout.columns || 100;
  const widths = lines.map((line) => widthOf(stripVTControlCharacters(line)));
  return widths.reduce((rows, width) => rows + Math.max(1, Math.ceil(width / columns)), 0);
}
