/** Draws one quantity of a comparison against its first variable, with a line per other value. */
import type { Spread } from '../../harness/sweep/quantities.ts';
import { scaleOf } from '../figure/scale.ts';
import { dot, pointsOf, type Place } from '../figure/series.ts';
import { COLOURS, GREY, line, Sheet } from '../figure/sheet.ts';
import { escaped } from '../export/xml.ts';
import { sweepLine } from '../repro.ts';
import { spreadText } from '../text/measurements.ts';
import type { Comparison } from './comparison.ts';
import { rowName, type Row } from './row.ts';
import { LOGARITHMIC_FROM, variableAxis } from './variable-axis.ts';

/** Lines are shifted by this many px against each other, so that equal values stay visible. */
const SHIFT_PX = 5;

type Column = Comparison['columns'][number];

/** Returns the ID of the element of a page that has a row's command. */
export function commandId({ comparison, number, header }: Row): string {
  return `row-${comparison}-${header.seeds.replaceAll(/\W/g, '-')}-${number}`;
}

/** Renders a chart as a file, which says what it shows and needs neither a page nor a browser. */
export function comparisonFile(comparison: Comparison, column: Column): string {
  const sheet = new Sheet(640);
  sheet.paragraph(comparison.title, 'title');
  drawChart(sheet, comparison, column, (_, mark) => mark);
  sheet.paragraph(
    `Median and range of seeds ${comparison.rows[0]!.header.seeds}, simulated by Faultlab`,
    'axis',
  );
  // Programs for slides do not know the variables of CSS.
  return sheet.toSvg(column.heading, false).replaceAll(/var\(--[\w-]+,(#\w+)\)/g, '$1');
}

/** Renders the chart of one column for a page. Each point links to its row's command. */
export function comparisonSvg(comparison: Comparison, column: Column, width: number): string {
  const sheet = new Sheet(width);
  drawChart(sheet, comparison, column, (row, mark) => {
    const value = spreadText(row.spreads.get(column.key)!);
    const tip = `${rowName(row)}: ${value}\n${sweepLine(row.header)}`;
    return `<a href="#${commandId(row)}" tabindex="-1"><title>${escaped(tip)}</title>${mark}</a>`;
  });
  return sheet.toSvg(`${column.heading} by ${comparison.variables.join(' and ')}`, false);
}

/** Returns the element of a row's point, given its shapes. */
type WrapMark = (row: Row, mark: string) => string;

function drawChart(
  sheet: Sheet,
  { rows, variables }: Comparison,
  { key, heading }: Column,
  wrapMark: WrapMark,
): void {
  const values = [...new Set(rows.map(firstValue))];
  const xs = variableAxis(variables[0]!, values, sheet.plotWidth);
  const spreads = rows.flatMap((row) => row.spreads.get(key) ?? []);
  const ys = {
    ...scaleOf(
      spreads.flatMap(({ min, max }) => [min, max]),
      LOGARITHMIC_FROM,
      6,
    ),
    title: heading,
  };
  const lines = [...Map.groupBy(rows, (row) => rowName({ values: row.values.slice(1) }))];
  // A plot has at most as many lines as there are colours.
  for (let first = 0; first < lines.length; first += COLOURS.length) {
    const shown = lines.slice(first, first + COLOURS.length);
    sheet.plot(xs, ys, 190, (placeOf) => {
      for (const [i, [, own]] of shown.entries()) {
        const shift = SHIFT_PX * (i - (shown.length - 1) / 2);
        const at = (row: Row, value: number): Place => {
          const { x, y } = placeOf(values.indexOf(firstValue(row)), value);
          return { x: x + shift, y };
        };
        sheet.series(COLOURS[i]!, drawLine(own, key, at, xs.isNumeric, wrapMark));
      }
    });
    if (lines.length > 1)
      sheet.legend(shown.map(([label], i) => ({ label, colour: COLOURS[i]!, sample: line })));
  }
  for (const text of xs.key) sheet.paragraph(text, 'axis');
  if (spreads.some(({ isAtLeast }) => isAtLeast))
    sheet.legend([{ label: 'lower bound', colour: GREY, sample: triangle }]);
  const failing = rows.filter(({ summary }) => summary.failures > 0).map(rowName);
  if (failing.length > 0)
    sheet.paragraph(`Failed runs are not drawn: ${failing.join(', ')}`, 'axis');
}

function firstValue({ values }: Row): string {
  return values[0]![1];
}

/** Draws a mark at each median and a bar over each range. Only numbers are joined by a line. */
function drawLine(
  rows: readonly Row[],
  key: string,
  at: (row: Row, value: number) => Place,
  isJoined: boolean,
  wrapMark: WrapMark,
): string {
  const points = rows.flatMap((row): [Row, Spread][] =>
    row.spreads.has(key) ? [[row, row.spreads.get(key)!]] : [],
  );
  const marks = points.map(([row, { min, median, max, isAtLeast }]) => {
    const [low, middle, high] = [at(row, min), at(row, median), at(row, max)];
    const bar = `<path stroke-width="1" d="M${low.x - 3} ${low.y}h6h-3V${high.y}h-3h6"/>`;
    return wrapMark(row, bar + (isAtLeast ? triangle(middle) : dot(middle, 4.5)));
  });
  const medians = points.map(([row, { median }]) => at(row, median)).toSorted((a, b) => a.x - b.x);
  return (isJoined ? `<polyline points="${pointsOf(medians)}"/>` : '') + marks.join('');
}

function triangle({ x, y }: Place): string {
  return `<path class="dot" d="M${x} ${y - 7}l6 11h-12z"/>`;
}
