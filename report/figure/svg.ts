import { referenceLabel, type Figure } from '../../harness/define/figure.ts';
import { escaped } from '../export/xml.ts';
import type { MeasuredCurve } from './measured.ts';

const WIDTH = 600;
const PLOT = { left: 58, right: 580, top: 58, bottom: 318 };
/** The space between the y axis and the lowest x value, so that no point lies on the axis. */
const INSET = 14;
const LEGEND_ROW = 21;
/** A generous estimate of the width of a character, because text cannot be measured here. */
const CHAR_WIDTH = 7.4;

/** The hues of `page/tokens.ts`, with fallbacks for a chart that is not inside one of our pages. */
const COLOURS = [
  'var(--hue-blue,#0072b2)',
  'var(--hue-vermilion,#c8480a)',
  'var(--hue-green,#007a5a)',
  'var(--hue-purple,#a8487f)',
  'var(--hue-orange,#b86e00)',
  'var(--hue-sky,#2a8fc7)',
  'var(--hue-yellow,#8f7d00)',
  'var(--hue-grey,#6a737d)',
];

/**
 * Every rule starts with `.chart`, because the style of an inline SVG applies to the whole page.
 */
const STYLE = [
  '.chart text{font:13px system-ui,sans-serif;fill:var(--text,#1a1e23)}',
  '.chart .title{font-weight:600}.chart .axis{fill:var(--dim,#58616c)}',
  '.chart .paper{fill:var(--card,#fff)}.chart .grid{stroke:var(--line,#d9dee4)}',
  '.chart .series{fill:none;stroke:currentColor;stroke-width:2}',
  '.chart .reference{stroke-width:1.25}.chart .dot{fill:currentColor;stroke:none}',
].join('');

/** An axis: its ticks, and the position of a value from 0 to 1. */
interface Scale {
  readonly ticks: readonly number[];
  readonly isLogarithmic: boolean;
  shareOf(value: number): number;
}

/** Returns a scale from 0, or a logarithmic one if small values would be indistinguishable. */
function scaleOf(values: readonly number[], logarithmicFrom: number): Scale {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (min > 0 && max / min >= logarithmicFrom) {
    const [low, high] = [Math.floor(Math.log10(min)), Math.ceil(Math.log10(max))];
    const ticks = Array.from({ length: high - low + 1 }, (_, i) => Number(`1e${low + i}`));
    const shareOf = (value: number): number => (Math.log10(value) - low) / (high - low);
    return { ticks, isLogarithmic: true, shareOf };
  }
  const top = max > 0 ? max : 1;
  const power = Number(`1e${Math.floor(Math.log10(top / 7))}`);
  const nice = [1, 2, 5, 10].map((digit) => digit * power).find((size) => top / size <= 7)!;
  const step = values.every(Number.isInteger) ? Math.max(1, nice) : nice;
  const count = Math.ceil(top / step - 1e-9);
  const ticks = Array.from({ length: count + 1 }, (_, i) => Number((i * step).toPrecision(12)));
  return { ticks, isLogarithmic: false, shareOf: (value) => value / (count * step) };
}

function tickText(value: number, { ticks }: Scale): string {
  if (value >= 1_000_000) return `${value / 1_000_000}M`;
  return value >= 1000 && ticks.at(-1)! >= 10_000 ? `${value / 1000}k` : String(value);
}

function text(x: number, y: number, content: string, attributes: string = ''): string {
  return `<text x="${x}" y="${y}"${attributes}>${escaped(content)}</text>`;
}

/** Draws the legend in rows below the plot. Returns its elements and its lower edge. */
function legend(figure: Figure, curves: readonly MeasuredCurve[]): [string[], number] {
  let [x, y] = [PLOT.left, PLOT.bottom + 66];
  const entry = (
    label: string,
    colour: string,
    sample: (x: number, y: number) => string,
  ): string => {
    const width = 46 + label.length * CHAR_WIDTH;
    if (x > PLOT.left && x + width > WIDTH) [x, y] = [PLOT.left, y + LEGEND_ROW];
    const drawn = `<g class="series" style="color:${colour}">${sample(x, y - 4)}</g>`;
    const labelled = drawn + text(x + 28, y, label);
    x = Math.round(x + width);
    return labelled;
  };
  const line = (left: number, top: number, dash: string = ''): string =>
    `<path d="M${left} ${top}h22"${dash}/>`;
  const grey = 'var(--dim,#58616c)';
  const kinds = [
    entry('measured', grey, (left, top) => line(left, top) + dot(left + 11, top)),
    entry(referenceLabel(figure), grey, (left, top) => ring(left + 11, top)),
  ];
  if (curves.length === 1) return [kinds, y + 14];
  [x, y] = [PLOT.left, y + LEGEND_ROW];
  const names = curves.map(({ curve }, i) =>
    entry(curve, COLOURS[i % COLOURS.length]!, (left, top) => line(left, top, dashOf(i))),
  );
  return [[...kinds, ...names], y + 14];
}

/** Curves that reuse a colour are dashed. */
const dashOf = (curve: number): string => (curve < COLOURS.length ? '' : ' stroke-dasharray="6 3"');
const dot = (x: number, y: number): string => `<circle class="dot" cx="${x}" cy="${y}" r="2.75"/>`;
const ring = (x: number, y: number): string =>
  `<circle class="reference" cx="${x}" cy="${y}" r="5.5"/>`;

/** Renders a figure as SVG, with the measurements as lines and the reference values as rings. */
export function figureSvg(figure: Figure, curves: readonly MeasuredCurve[]): string {
  const points = curves.flatMap((curve) => curve.points);
  const xs = scaleOf(
    points.map(({ x }) => x),
    figure.vary === undefined ? Infinity : 100,
  );
  const ys = scaleOf(
    points.flatMap(({ measured, expected }) => [measured, expected]),
    150,
  );
  const rounded = (value: number): number => Math.round(value * 10) / 10;
  const atX = (x: number): number =>
    rounded(PLOT.left + INSET + xs.shareOf(x) * (PLOT.right - PLOT.left - INSET));
  const atY = (y: number): number =>
    rounded(PLOT.bottom - ys.shareOf(y) * (PLOT.bottom - PLOT.top));
  const titleOf = (name: string, { isLogarithmic }: Scale): string =>
    isLogarithmic ? `${name} (log scale)` : name;
  const series = curves.map(({ points: own }, i) => {
    const line = own.map(({ x, measured }) => `${atX(x)},${atY(measured)}`).join(' ');
    const marks = own.map(
      ({ x, measured, expected }) => ring(atX(x), atY(expected)) + dot(atX(x), atY(measured)),
    );
    const colour = COLOURS[i % COLOURS.length]!;
    const drawn = `<polyline points="${line}"${dashOf(i)}/>${marks.join('')}`;
    return `<g class="series" style="color:${colour}">${drawn}</g>`;
  });
  const [keys, height] = legend(figure, curves);
  // A long title is squeezed to fit.
  const squeeze =
    figure.title.length * CHAR_WIDTH > WIDTH - 28
      ? ` textLength="${WIDTH - 28}" lengthAdjust="spacingAndGlyphs"`
      : '';
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" class="chart" role="img" width="${WIDTH}" ` +
      `height="${height}" viewBox="0 0 ${WIDTH} ${height}">`,
    `<title>${escaped(figure.title)}</title>`,
    `<style>${STYLE}</style>`,
    `<rect class="paper" width="${WIDTH}" height="${height}" rx="8"/>`,
    text(14, 22, figure.title, ` class="title"${squeeze}`),
    text(14, 42, titleOf(figure.axes.y, ys), ' class="axis"'),
    ...ys.ticks.map((y) => `<path class="grid" d="M${PLOT.left} ${atY(y)}H${PLOT.right}"/>`),
    ...ys.ticks.map((y) => text(PLOT.left - 8, atY(y) + 4, tickText(y, ys), ' text-anchor="end"')),
    ...xs.ticks.map((x) =>
      text(atX(x), PLOT.bottom + 21, tickText(x, xs), ' text-anchor="middle"'),
    ),
    text(
      (PLOT.left + PLOT.right) / 2,
      PLOT.bottom + 41,
      titleOf(figure.axes.x, xs),
      ' class="axis" text-anchor="middle"',
    ),
    ...series,
    ...keys,
    '</svg>',
    '',
  ].join('\n');
}
