import pc from 'picocolors';
import type { CourseFigure } from '../../../framework/pack/pack.ts';
import type { SeedRange } from '../../../framework/definitions/define/seed-range.ts';
import { failureLine } from '../../../framework/report/failed-check.ts';
import {
  suiteTotal,
  type SuiteFigures,
  type SuiteRow,
  type SuiteSummary,
  type SuiteTotal,
} from '../suite-rows.ts';
import {
  inItsColour,
  passNotes,
  seconds,
  spelled,
  wrap,
} from '../../../framework/report/text/run.ts';
import { assumptionTexts } from '../../../framework/report/text/survival.ts';

/** The measurements in a row: the simulation's, and the course's if it publishes any. */
interface Figures extends SuiteFigures {
  readonly course?: CourseFigure | undefined;
}

interface Column {
  readonly heading: string;
  /** Column width, including the gap before it. */
  readonly width: number;
  readonly cell: (figures: Figures) => string;
  /** The order in which columns are dropped on narrow terminals. Unranked columns always stay. */
  readonly rank?: 1 | 2;
}

const COLUMNS: readonly Column[] = [
  { heading: 'virtual s', width: 11, cell: ({ simMs }) => (simMs / 1000).toFixed(1) },
  { heading: 'RPCs', width: 8, cell: ({ calls }) => String(calls) },
  { heading: 'kB', width: 10, cell: ({ bytes }) => (bytes / 1000).toFixed(1), rank: 1 },
  { heading: 'wall s', width: 8, cell: ({ wallMs }) => (wallMs / 1000).toFixed(2) },
  { heading: 'Go s', width: 7, cell: ({ course }) => course?.seconds.toFixed(1) ?? '-' },
  { heading: 'Go RPCs', width: 9, cell: ({ course }) => String(course?.calls ?? '-'), rank: 2 },
];

/** Heading of the column for the verdict with Faultlab's stricter checks. */
const STRICTER = 'stricter';

/** Minimum width of the name column. Longer names may be printed on their own line. */
const MIN_NAME = 20;

export interface SuiteForm {
  /** Names of the tests that will run. */
  readonly tests: readonly string[];
  readonly range: SeedRange;
  /** Parameter overrides, as `key=value`. Default: none. */
  readonly set?: readonly string[] | undefined;
  /** Maximum line width, in columns. */
  readonly width: number;
}

/**
 * Formats the course's tests as a table, row by row as they finish. Each row shows the simulated
 * measurements (medians if there are several seeds) next to the course's. Each lab part ends with a
 * total.
 */
export class SuiteTable {
  private readonly rows: SuiteRow[] = [];
  private readonly range: SeedRange;
  private readonly set: readonly string[];
  private readonly isOneSeed: boolean;
  private readonly width: number;
  private readonly columns: readonly Column[];
  private readonly nameWidth: number;
  private readonly verdictWidth: number;
  /** Width of the `stricter` column, including its gap. 0 with `rules=course`, which hides it. */
  private readonly stricterWidth: number;

  constructor({ tests, range, set = [], width }: SuiteForm) {
    const seeds = range.last - range.first + 1;
    this.range = range;
    this.set = set;
    this.isOneSeed = seeds === 1;
    this.width = width;
    this.verdictWidth = Math.max('VIOLATION'.length, share(seeds, seeds).length);
    const hasStricter = !set.includes('rules=course');
    this.stricterWidth = hasStricter ? 2 + Math.max(STRICTER.length, this.verdictWidth) : 0;
    const longest = Math.max(MIN_NAME, ...tests.map((test) => test.length));
    const roomBeside = (columns: readonly Column[]): number =>
      columns.reduce(
        (room, column) => room - column.width,
        width - 3 - this.verdictWidth - this.stricterWidth,
      );
    let columns = COLUMNS;
    for (const rank of [1, 2]) {
      if (roomBeside(columns) < longest) columns = columns.filter((column) => column.rank !== rank);
    }
    this.columns = columns;
    this.nameWidth = Math.max(MIN_NAME, Math.min(longest, roomBeside(columns)));
  }

  /**
   * Returns the lines for the next test, preceded by the heading or the previous part's total if
   * due.
   */
  add(row: SuiteRow): string {
    const last = this.rows.at(-1);
    const before = last === undefined ? [this.heading()] : this.endOfPart(last.part, row.part);
    this.rows.push(row);
    return [...before, ...this.linesOf(row)].join('\n');
  }

  /** Returns the footer, with the totals and the overall verdict. */
  end(summary: SuiteSummary): string {
    const last = this.rows.at(-1);
    const isDivided = summary.parts.length > 1;
    return [
      ...(last === undefined ? [] : this.endOfPart(last.part)),
      ...(isDivided ? [this.total(summary), ''] : []),
      ...this.gapLines(),
      ...wrap(verdictLine(summary), '', this.width),
      ...(summary.isInterrupted ? [pc.yellow('interrupted; these results are incomplete')] : []),
    ].join('\n');
  }

  /** Names what any of the tests has left out, and the assumptions that the settings break. */
  private gapLines(): string[] {
    const texts = this.rows.flatMap(({ scenario, allowed, brokenAssumptions, unchecked = [] }) => [
      ...passNotes({ allowed }).map((note) => `${scenario}: ${note}`),
      ...assumptionTexts({ brokenAssumptions }),
      ...unchecked.map((check) => `not checked: ${check}`),
    ]);
    return [...new Set(texts)].flatMap((text) => wrap(text, '', this.width).map(pc.yellow));
  }

  private heading(): string {
    const { prefix, first, last } = this.range;
    const seeds = this.isOneSeed
      ? `seed ${prefix}${first}`
      : `medians over seeds ${prefix}${first}..${last}`;
    const settings = this.set.length === 0 ? '' : ` with ${this.set.join(', ')}`;
    const title =
      `Official tests${settings}, ${seeds}. The Go figures are from the course's 2025 sample ` +
      'run.';
    const cells = this.columns.map(({ heading, width }) => heading.padStart(width)).join('');
    const verdict = (this.isOneSeed ? 'verdict' : 'passed').padEnd(this.verdictWidth);
    const stricter = this.stricterWidth === 0 ? '' : `  ${STRICTER}`.padEnd(this.stricterWidth);
    const columns = pc.dim(` ${'test'.padEnd(this.nameWidth)}  ${verdict}${stricter}${cells}`);
    return [...wrap(title, '', this.width), '', columns].join('\n');
  }

  /**
   * Formats a test's row. A failed test is followed by the reason and a command to reproduce it.
   */
  private linesOf(row: SuiteRow): string[] {
    const { test, verdict, stricter = row, failure = stricter.failure, remarks } = row;
    const isOver = verdict === 'nondeterministic' || this.stricterWidth === 0;
    const second = isOver ? '' : `  ${this.verdictOf(stricter, this.stricterWidth - 2)}`;
    const shown = `${this.verdictOf(row, this.verdictWidth)}${second}`;
    // A nondeterministic test has no meaningful measurements.
    const figures = verdict === 'nondeterministic' ? '' : this.cells(row);
    const lines = [`${this.named(test)}  ${shown}${figures}`.trimEnd()];
    if (failure !== undefined) {
      const { seed, reason, repro } = failure;
      const what = reason === undefined ? `unexpected ${failure.verdict}` : failureLine(failure);
      lines.push(...wrap(`seed ${seed}: ${what}`, '   ', this.width), `   ${repro}`);
    }
    const warnings = remarks.flatMap((text) => wrap(text, '   ', this.width));
    return [...lines, ...warnings.map((line) => pc.yellow(line))];
  }

  private verdictOf({ verdict, passed, seeds }: SuiteRow, width: number): string {
    const plain = this.isOneSeed ? spelled(verdict) : share(passed, seeds);
    return inItsColour(verdict, plain.padEnd(width));
  }

  /** Returns the total for `part`, or nothing if the next test belongs to the same part. */
  private endOfPart(part: string, next?: string): string[] {
    if (part === next) return [];
    const rows = this.rows.filter((row) => row.part === part);
    return [this.total(suiteTotal(part, rows)), ''];
  }

  private total(total: SuiteTotal): string {
    const { name, passed, tests, course } = total;
    const figures = this.cells({ ...total, course: course.tests === 0 ? undefined : course });
    const what = `${name}: ${passed} of ${tests} pass`;
    const gap = ' '.repeat(2 + this.verdictWidth + this.stricterWidth);
    return pc.bold(`${this.named(what)}${gap}${figures}`);
  }

  private named(name: string): string {
    if (name.length <= this.nameWidth) return ` ${name.padEnd(this.nameWidth)}`;
    return ` ${name}\n${' '.repeat(1 + this.nameWidth)}`;
  }

  private cells(figures: Figures): string {
    return this.columns.map(({ cell, width }) => cell(figures).padStart(width)).join('');
  }
}

/**
 * Formats the suite's overall result, with the duration of the course's Go suite for comparison.
 */
function verdictLine(summary: SuiteSummary): string {
  const { tests, passed, passedStricter, runs, simMs, elapsedMs, course } = summary;
  const done = runs === tests ? `${Math.round(simMs / 1000)} s of virtual time` : `${runs} runs`;
  const which = course.tests === tests ? '' : ` for ${course.tests} of them`;
  const go = course.tests === 0 ? '' : `; the Go suite: ${Math.round(course.seconds)} s${which}`;
  const strictly = passedStricter === passed ? '' : ` (${passedStricter} with stricter checks)`;
  return `${passed} of ${tests} tests pass${strictly}: ${done} in ${seconds(elapsedMs)}${go}`;
}

/** Formats a pass count, such as `199/200`. */
function share(passed: number, seeds: number): string {
  return `${passed}/${seeds}`;
}
