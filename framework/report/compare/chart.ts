/** Draws one quantity of a comparison against its first variable, with a line per other value. */
import { durationMs } from '../../harness/experiment/settings.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { Spread } from '../../harness/measure/quantities.ts';
import { scaleOf } from '../figure/scale.ts';
import { dot, pointsOf, type Place } from '../figure/series.ts';
import { CHAR_WIDTH, COLOURS, GREY, line, Sheet, type Axis } from '../figure/sheet.ts';
import { rowName, type Comparison, type Row } from './comparison.ts';

/** Lines are shifted by this many px against each other, so that equal values stay visible. */
const SHIFT_PX = 5;

/** A range that spans this factor gets a logarithmic scale. */
const LOGARITHMIC_FROM = 100;

/** Renders the chart of one column as SVG for a page. */
export function comparisonSvg(
  { rows, variables }: Comparison,
  { key, heading }: Comparison['columns'][number],
  width: number,
): string {
  const sheet = new Sheet(width);
  const values = [...new Set(rows.map(firstValue))];
  const { isNumeric, ...xs } = axisOf(variables[0]!, values, sheet.plotWidth);
  const spreads = rows.flatMap((row) => row.spreads.get(key) ?? []);
  const ys = {
    ...scaleOf(
      spreads.flatMap(({ min, max }) => [min, max]),
      LOGARITHMIC_FROM,
      6,
    ),
    title: heading,
  };
  const lines = [...groupBy(rows, (row) => rowName({ values: row.values.slice(1) }))];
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
        sheet.series(COLOURS[i]!, drawLine(own, key, at, isNumeric));
      }
    });
    if (lines.length > 1)
      sheet.legend(shown.map(([label], i) => ({ label, colour: COLOURS[i]!, sample: line })));
  }
  if (spreads.some(({ isAtLeast }) => isAtLeast))
    sheet.legend([{ label: 'lower bound', colour: GREY, sample: triangle }]);
  const failing = rows.filter(({ summary }) => summary.failures > 0).map(rowName);
  if (failing.length > 0)
    sheet.paragraph(`Failed runs are not drawn: ${failing.join(', ')}`, 'axis');
  return sheet.toSvg(`${heading} by ${variables.join(' and ')}`, false);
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
): string {
  const points = rows.flatMap((row): [Row, Spread][] =>
    row.spreads.has(key) ? [[row, row.spreads.get(key)!]] : [],
  );
  const marks = points.map(([row, { min, median, max, isAtLeast }]) => {
    const [low, middle, high] = [at(row, min), at(row, median), at(row, max)];
    const bar = `<path stroke-width="1" d="M${low.x - 3} ${low.y}h6h-3V${high.y}h-3h6"/>`;
    return bar + (isAtLeast ? triangle(middle) : dot(middle, 3.5));
  });
  const medians = points.map(([row, { median }]) => at(row, median)).toSorted((a, b) => a.x - b.x);
  return (isJoined ? `<polyline points="${pointsOf(medians)}"/>` : '') + marks.join('');
}

function triangle({ x, y }: Place): string {
  return `<path class="dot" d="M${x} ${y - 7}l6 11h-12z"/>`;
}

/** Returns an axis for the indexes of `values`. Numbers are placed to scale, and names evenly. */
function axisOf(
  title: string,
  values: readonly string[],
  width: number,
): Axis & { readonly isNumeric: boolean } {
  const numbers = values.map(numberOf);
  const isNumeric = numbers.every(Number.isFinite) && new Set(numbers).size === values.length;
  const least = Math.min(...numbers);
  const isLogarithmic = isNumeric && least > 0 && Math.max(...numbers) >= LOGARITHMIC_FROM * least;
  const places = isLogarithmic ? numbers.map(Math.log10) : isNumeric ? numbers : [...values.keys()];
  const [low, high] = [Math.min(...places), Math.max(...places)];
  const room = Math.max(isNumeric ? 12 : 6, Math.floor(width / values.length / CHAR_WIDTH) - 1);
  const labels = values.map((value) => (value.length > room ? `…${value.slice(1 - room)}` : value));
  const labelShare = (CHAR_WIDTH * Math.max(...labels.map(({ length }) => length))) / width;
  const margin = isNumeric ? Math.max(0.03, labelShare / 3) : 0.5 / values.length;
  const shareOf = (i: number): number =>
    high === low ? 0.5 : margin + ((1 - 2 * margin) * (places[i]! - low)) / (high - low);
  const ticks: number[] = [];
  for (const i of values.keys()) {
    if (ticks.every((other) => Math.abs(shareOf(i) - shareOf(other)) > labelShare)) ticks.push(i);
  }
  return { title, ticks, isLogarithmic, isNumeric, shareOf, label: (i) => labels[i]! };
}

/** Reads a number, a percentage, a duration or the middle of a range. NaN for anything else. */
function numberOf(value: string): number {
  const ends = value
    .split('..')
    .map((end) => durationMs(end) ?? Number(end.replace(/%$/, '') || NaN));
  return (ends[0]! + ends.at(-1)!) / 2;
}
