import pc from 'picocolors';
import {
  titleOfCheck,
  type CheckTitles,
} from '../../../framework/definitions/define/check-titles.ts';
import { seconds, wrap } from '../../../framework/report/text/run.ts';
import type { Kill, MatrixRow, MatrixSummary, OfficialKill, Share } from './kill-matrix.ts';
import { seedCountText, officialText, viewText } from './words.ts';
import { courseText } from '../../../scenarios/suite.ts';

/** Below this width in columns, each scenario's name is printed on its own line. */
const WIDE = 110;

const VIEW_WIDTH = 8;
const FIGURES_WIDTH = 34;
const GAP = '  ';

/** Formats the matrix for a terminal, with one block per bug. */
export class MatrixTable {
  private readonly width: number;
  private readonly maxSeeds: number;
  private readonly nameWidth: number;
  private readonly titlesOf: (scenario: string) => CheckTitles | undefined;
  private hasHeading = false;

  /**
   * @param width maximum line width, in columns
   * @param maxSeeds maximum number of seeds per range
   * @param scenarios all scenario names that will be printed, to size their column
   * @param titlesOf returns the titles of a scenario's checks
   */
  constructor(
    width: number,
    maxSeeds: number,
    scenarios: readonly string[],
    titlesOf: (scenario: string) => CheckTitles | undefined = () => undefined,
  ) {
    this.titlesOf = titlesOf;
    this.width = width;
    this.maxSeeds = maxSeeds;
    this.nameWidth = Math.max(0, ...scenarios.map((name) => name.length));
  }

  add(row: MatrixRow): string {
    const { specimen: bug, title, killed, kills, official, course } = row;
    const verdict = killed ? pc.green('caught') : pc.red('MISSED');
    const lines = [`${pc.bold(bug.padEnd(5))} ${verdict}  ${title}`];
    for (const [i, kill] of kills.entries()) {
      lines.push(...this.killLines(kill, kills[i - 1]?.scenario === kill.scenario));
    }
    if (official !== undefined) lines.push(...this.indented(officialLine(official)));
    if (course !== undefined) lines.push(...this.indented(courseText(course)));
    const heading = this.hasHeading ? [] : this.heading();
    this.hasHeading = true;
    return [...heading, ...lines].join('\n');
  }

  /** Formats the summary that follows the last bug. */
  end(summary: MatrixSummary): string {
    const lines = headline(summary).flatMap((text) => wrap(text, '', this.width));
    if (summary.isInterrupted) {
      lines.push(pc.yellow('Interrupted. These results cover only the bugs above.'));
    }
    return ['', ...lines].join('\n');
  }

  private get isWide(): boolean {
    return this.width >= WIDE;
  }

  /** The width of everything left of the numbers, in columns. */
  private get margin(): number {
    return this.isWide ? 2 + this.nameWidth + GAP.length : 4;
  }

  private heading(): string[] {
    const names = ['seeds', 'worst', 's', 'worst', 'found'];
    const columns = `${'views'.padEnd(VIEW_WIDTH)}${cells(names)}${GAP}failed check`;
    const title =
      'Seeds and seconds until the first failure (median and worst over the seed ranges)';
    return [...wrap(title, '', this.width), pc.dim(' '.repeat(this.margin) + columns)];
  }

  private killLines(kill: Kill, isSameScenario: boolean): string[] {
    const { scenario, seeds, wallMs, found, ranges, checks, falseAlarms } = kill;
    const figures = cells([
      seedCountText(seeds.median, this.maxSeeds),
      seedCountText(seeds.worst, this.maxSeeds),
      (wallMs.median / 1000).toFixed(2),
      (wallMs.worst / 1000).toFixed(2),
      `${found}/${ranges}`,
    ]);
    const left = this.isWide
      ? `  ${(isSameScenario ? '' : scenario).padEnd(this.nameWidth)}${GAP}`
      : '    ';
    const begin = `${left}${viewText(kill.view).padEnd(VIEW_WIDTH)}${figures}${GAP}`;
    const alarms = falseAlarms === 0 ? '' : ` (false alarms: ${falseAlarms})`;
    const titles = checks.map((check) => titleOfCheck(check, this.titlesOf(scenario)));
    const checkNames = `${titles.join('; ') || '-'}${alarms}`;
    const [first = '', ...rest] = wrap(checkNames, ' '.repeat(begin.length), this.width);
    const name = this.isWide || isSameScenario ? [] : [`  ${scenario}`];
    return [...name, begin + first.trimStart(), ...rest];
  }

  private indented(text: string): string[] {
    return wrap(text, '    ', this.width).map((line, i) => (i === 0 ? line.slice(2) : line));
  }
}

/** Right-aligns the five numeric cells of a row. */
function cells(texts: readonly string[]): string {
  const widths = [6, 6, 8, 8, FIGURES_WIDTH - 28];
  return texts.map((text, i) => text.padStart(widths[i] ?? 0)).join('');
}

function officialLine(official: OfficialKill): string {
  return `official tests: ${officialText(official)}`;
}

/** Returns the lines of the matrix's summary. */
export function headline(summary: MatrixSummary): string[] {
  const { specimens: bugs, killed, alive, seeds, wallMs, outside, official, elapsedMs } = summary;
  const worst = `worst ${seeds.worst ?? 'more than were tried'}`;
  const inSeconds = [wallMs.median, wallMs.worst].map((ms) => (ms / 1000).toFixed(2));
  const missed = alive.length === 0 ? '' : `; missed: ${alive.join(', ')}`;
  const lines = [`${killed} of ${bugs} bugs caught${missed} (${seconds(elapsedMs)})`];
  if (killed > 0) {
    lines.push(
      `seeds needed: median ${seeds.median ?? 'more than were tried'}, ${worst}; time ` +
        `needed: median ${inSeconds.join(' s, worst ')} s`,
    );
  }
  if (outside.of > 0) lines.push(`caught by black-box checks alone: ${shareText(outside)}`);
  if (official !== undefined)
    lines.push(`caught by the official tests alone: ${shareText(official)}`);
  lines.push(`false alarms: ${summary.falseAlarms}`);
  return lines;
}

function shareText({ killed, of }: Share): string {
  return `${killed} of ${of}`;
}
