import { referenceLabel, type Figure } from '../../harness/define/figure.ts';
import { escaped } from '../export/xml.ts';
import { isChecked, type MeasuredCurve } from './measured.ts';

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
  '.chart .unchecked{stroke-dasharray:2 2.3}.chart .gap{stroke-width:1;opacity:.45}',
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
function legend(
  figure: Figure,
  curves: readonly MeasuredCurve[],
  hasOverlap: boolean,
): [string[], number] {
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
  if (curves.some(({ curve, points }) => points.some(({ x }) => !isChecked(figure, curve, x)))) {
    const label = `${referenceLabel(figure)} (not checked)`;
    kinds.push(entry(label, grey, (left, top) => ring(left + 11, top, 0, false)));
  }
  if (curves.length === 1) return [kinds, y + 14];
  [x, y] = [PLOT.left, y + LEGEND_ROW];
  const names = curves.map(({ curve }, i) =>
    entry(curve, COLOURS[i % COLOURS.length]!, (left, top) => line(left, top, dashOf(i))),
  );
  if (!hasOverlap) return [[...kinds, ...names], y + 14];
  const note = 'Where curves coincide, the lower one is drawn wider.';
  const noted = text(PLOT.left, y + LEGEND_ROW, note, ' class="axis"');
  return [[...kinds, ...names, noted], y + LEGEND_ROW + 14];
}

/** Curves that reuse a colour are dashed. */
const dashOf = (curve: number): string => (curve < COLOURS.length ? '' : ' stroke-dasharray="6 3"');
/** The growth of a mark's radius, in px, for each mark that is drawn on top of it. */
const GROWTH = 1.75;
/** Marks that are closer than this, in px, hide each other. */
const NEAR = 2.5;

const dot = (x: number, y: number, covers: number = 0): string =>
  `<circle class="dot" cx="${x}" cy="${y}" r="${2.75 + covers * GROWTH}"/>`;

function ring(x: number, y: number, covers: number = 0, isJudged: boolean = true): string {
  const classes = isJudged ? 'reference' : 'reference unchecked';
  return `<circle class="${classes}" cx="${x}" cy="${y}" r="${5.5 + covers * GROWTH}"/>`;
}

/** A point in px: its x, the y of its measured value, and the y of its reference value. */
interface Plotted {
  readonly x: number;
  readonly y: number;
  readonly referenceY: number;
  readonly isJudged: boolean;
}

/**
 * Draws curve `i`. Its lines and marks are wider where later curves are drawn on top of them, so
 * that every curve stays visible.
 */
function drawSeries(
  all: readonly (readonly Plotted[])[],
  i: number,
): { svg: string; isCovered: boolean } {
  const own = all[i]!;
  const coversOf = (key: 'y' | 'referenceY', ...points: Plotted[]): number =>
    all
      .slice(i + 1)
      .filter((other) =>
        points.every((a) => other.some((b) => Math.hypot(a.x - b.x, a[key] - b[key]) < NEAR)),
      ).length;
  const widened = own.slice(1).flatMap((to, k) => {
    const from = own[k]!;
    const width = 2 + 2 * GROWTH * coversOf('y', from, to);
    return width > 2
      ? [`<path d="M${from.x} ${from.y}L${to.x} ${to.y}" stroke-width="${width}"/>`]
      : [];
  });
  const marks = own.map((point) => {
    const { x, y, referenceY, isJudged } = point;
    // A thin line joins a measurement to a reference value that is far from it.
    const gap =
      Math.abs(y - referenceY) > 9 ? `<path class="gap" d="M${x} ${y}V${referenceY}"/>` : '';
    return (
      gap +
      ring(x, referenceY, coversOf('referenceY', point), isJudged) +
      dot(x, y, coversOf('y', point))
    );
  });
  const line = `<polyline points="${own.map(({ x, y }) => `${x},${y}`).join(' ')}"${dashOf(i)}/>`;
  const drawn = [line, ...widened, ...marks].join('');
  const svg = `<g class="series" style="color:${COLOURS[i % COLOURS.length]}">${drawn}</g>`;
  return { svg, isCovered: widened.length > 0 };
}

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
  const plotted = curves.map(({ curve, points: own }) =>
    own.map(({ x, measured, expected }): Plotted => {
      const isJudged = isChecked(figure, curve, x);
      return { x: atX(x), y: atY(measured), referenceY: atY(expected), isJudged };
    }),
  );
  const series = plotted.map((_, i) => drawSeries(plotted, i));
  const [keys, height] = legend(
    figure,
    curves,
    series.some(({ isCovered }) => isCovered),
  );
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
    ...series.map(({ svg }) => svg),
    ...keys,
    '</svg>',
    '',
  ].join('\n');
}
