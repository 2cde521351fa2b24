import { referenceLabel, type Figure } from '../../harness/define/figure.ts';
import { escaped } from '../export/xml.ts';
import { isChecked, type MeasuredCurve } from './measured.ts';

const WIDTH = 600;
const PLOT = { left: 58, right: 580, top: 58, bottom: 318 };
/** The space between the y axis and the lowest x value, so that no point lies on the axis. */
const INSET = 14;
const LEGEND_ROW = 21;
/** The grid of small plots: its number of columns, and the size of a cell. */
const SMALL = { columns: 3, width: 178, height: 150 };
/** The estimated width of a character in px. It is generous, because text cannot be measured. */
const CHAR_WIDTH = 7.4;

/** The hues of `page/tokens.ts`, with fallbacks for a chart that is not inside one of our pages. */
const COLOURS = [
  'var(--hue-blue,#0072b2)',
  'var(--hue-vermilion,#c8480a)',
  'var(--hue-green,#007a5a)',
  'var(--hue-purple,#a8487f)',
  'var(--hue-orange,#b86e00)',
  'var(--hue-sky,#2a8fc7)',
];

/** The maximum number of curves in one plot. With more, each curve gets a small plot of its own. */
const MAX_CURVES = COLOURS.length;

/**
 * Every rule starts with `.chart`, because the style of an inline SVG applies to the whole page.
 */
const STYLE = [
  '.chart text{font:13px system-ui,sans-serif;fill:var(--text,#1a1e23)}',
  '.chart .title{font-weight:600}.chart .axis{fill:var(--dim,#58616c)}',
  '.chart .paper{fill:var(--card,#fff)}.chart .grid{stroke:var(--line,#d9dee4)}',
  '.chart .series{fill:none;stroke:currentColor;stroke-width:2}',
  '.chart .reference{stroke-width:1.25}.chart .dot{fill:currentColor;stroke:none}',
  '.chart .small .reference{stroke-width:1}.chart .small polyline{stroke-width:1.5}',
  '.chart .other{fill:none;stroke:var(--line,#d9dee4)}',
  '.chart .unchecked{stroke-dasharray:2 2.3}.chart .gap{stroke-width:1;opacity:.45}',
].join('');

/** An axis: its ticks, and the position of a value from 0 to 1. */
interface Scale {
  readonly ticks: readonly number[];
  readonly isLogarithmic: boolean;
  shareOf(value: number): number;
}

/**
 * Returns a linear scale that starts at 0. Returns a logarithmic scale instead if the largest value
 * is at least `logarithmicFrom` times the smallest.
 */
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
  { bottom, hasOverlap }: Drawing,
): [string[], number] {
  let [x, y] = [PLOT.left, bottom + 66];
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
  const line = (left: number, top: number): string => `<path d="M${left} ${top}h22"/>`;
  const grey = 'var(--dim,#58616c)';
  const kinds = [
    entry('measured', grey, (left, top) => line(left, top) + dot(left + 11, top)),
    entry(referenceLabel(figure), grey, (left, top) => ring(left + 11, top)),
  ];
  if (curves.some(({ curve, points }) => points.some(({ x }) => !isChecked(figure, curve, x)))) {
    const label = `${referenceLabel(figure)} (not checked)`;
    kinds.push(entry(label, grey, (left, top) => ring(left + 11, top, RING, false)));
  }
  if (curves.length === 1 || curves.length > MAX_CURVES) return [kinds, y + 14];
  [x, y] = [PLOT.left, y + LEGEND_ROW];
  const names = curves.map(({ curve }, i) => entry(curve, COLOURS[i]!, line));
  if (!hasOverlap) return [[...kinds, ...names], y + 14];
  const note = 'Where curves coincide, the lower one is drawn wider.';
  const noted = text(PLOT.left, y + LEGEND_ROW, note, ' class="axis"');
  return [[...kinds, ...names, noted], y + LEGEND_ROW + 14];
}

/** The radii of a measurement's dot and of a reference value's ring, in px. */
const DOT = 2.75;
const RING = 5.5;
/** The growth of a mark's radius, in px, for each mark that is drawn on top of it. */
const GROWTH = 1.75;
/** Marks that are closer than this, in px, hide each other. */
const NEAR = 2.5;

const dot = (x: number, y: number, radius: number = DOT): string =>
  `<circle class="dot" cx="${x}" cy="${y}" r="${radius}"/>`;

function ring(x: number, y: number, radius: number = RING, isJudged: boolean = true): string {
  const classes = isJudged ? 'reference' : 'reference unchecked';
  return `<circle class="${classes}" cx="${x}" cy="${y}" r="${radius}"/>`;
}

/** A point in px: its x, the y of its measured value, and the y of its reference value. */
interface Plotted {
  readonly x: number;
  readonly y: number;
  readonly referenceY: number;
  readonly isJudged: boolean;
}

function pointsOf(points: readonly Plotted[]): string {
  return points.map(({ x, y }) => `${x},${y}`).join(' ');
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
      ring(x, referenceY, RING + GROWTH * coversOf('referenceY', point), isJudged) +
      dot(x, y, DOT + GROWTH * coversOf('y', point))
    );
  });
  const line = `<polyline points="${pointsOf(own)}"/>`;
  const drawn = [line, ...widened, ...marks].join('');
  const svg = `<g class="series" style="color:${COLOURS[i]}">${drawn}</g>`;
  return { svg, isCovered: widened.length > 0 };
}

/** The scales of a figure's axes. */
interface Axes {
  readonly xs: Scale;
  readonly ys: Scale;
}

/** The elements of the plot area, its lower edge, and whether one curve covers another. */
interface Drawing {
  readonly elements: readonly string[];
  readonly bottom: number;
  readonly hasOverlap: boolean;
}

/** The functions that convert values to px in a plot. */
interface Projection {
  atX(x: number): number;
  atY(y: number): number;
}

function projectionOf({ xs, ys }: Axes, { left, right, top, bottom }: typeof PLOT): Projection {
  const rounded = (value: number): number => Math.round(value * 10) / 10;
  return {
    atX: (x) => rounded(left + INSET + xs.shareOf(x) * (right - left - INSET)),
    atY: (y) => rounded(bottom - ys.shareOf(y) * (bottom - top)),
  };
}

function plot(figure: Figure, { curve, points }: MeasuredCurve, to: Projection): Plotted[] {
  return points.map(({ x, measured, expected }) => {
    const isJudged = isChecked(figure, curve, x);
    return { x: to.atX(x), y: to.atY(measured), referenceY: to.atY(expected), isJudged };
  });
}

/** Draws a plot's grid and its ticks. A small plot labels only every other tick. */
function drawGrid(axes: Axes, area: typeof PLOT, isSmall: boolean): string[] {
  const { xs, ys } = axes;
  const to = projectionOf(axes, area);
  const labelled = ({ ticks }: Scale): number[] => ticks.filter((_, i) => !isSmall || i % 2 === 0);
  return [
    ...labelled(ys).map((y) => `<path class="grid" d="M${area.left} ${to.atY(y)}H${area.right}"/>`),
    ...(area.left === PLOT.left ? labelled(ys) : []).map((y) =>
      text(area.left - 8, to.atY(y) + 4, tickText(y, ys), ' text-anchor="end"'),
    ),
    ...labelled(xs).map((x) =>
      text(to.atX(x), area.bottom + 21, tickText(x, xs), ' text-anchor="middle"'),
    ),
  ];
}

/** Draws all curves in one plot. */
function drawTogether(figure: Figure, curves: readonly MeasuredCurve[], axes: Axes): Drawing {
  const plotted = curves.map((curve) => plot(figure, curve, projectionOf(axes, PLOT)));
  const series = plotted.map((_, i) => drawSeries(plotted, i));
  return {
    elements: [...drawGrid(axes, PLOT, false), ...series.map(({ svg }) => svg)],
    bottom: PLOT.bottom,
    hasOverlap: series.some(({ isCovered }) => isCovered),
  };
}

/** Draws one small plot per curve, with the other curves in grey for comparison. */
function drawApart(figure: Figure, curves: readonly MeasuredCurve[], axes: Axes): Drawing {
  const areas = curves.map((_, i) => {
    const left = PLOT.left + (i % SMALL.columns) * SMALL.width;
    const top = PLOT.top + 18 + Math.floor(i / SMALL.columns) * SMALL.height;
    return { left, right: left + SMALL.width - 16, top, bottom: top + SMALL.height - 52 };
  });
  const elements = areas.flatMap((area, i) => {
    const plotted = curves.map((curve) => plot(figure, curve, projectionOf(axes, area)));
    const marks = plotted[i]!.map(
      ({ x, y, referenceY, isJudged }) => ring(x, referenceY, 3.5, isJudged) + dot(x, y, 1.5),
    );
    const own = `<polyline points="${pointsOf(plotted[i]!)}"/>${marks.join('')}`;
    return [
      text(area.left, area.top - 8, curves[i]!.curve, ' class="title"'),
      ...drawGrid(axes, area, true),
      ...plotted.map((other) => `<polyline class="other" points="${pointsOf(other)}"/>`),
      `<g class="series small" style="color:${COLOURS[0]}">${own}</g>`,
    ];
  });
  return { elements, bottom: areas.at(-1)!.bottom, hasOverlap: false };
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
  const titleOf = (name: string, { isLogarithmic }: Scale): string =>
    isLogarithmic ? `${name}, log scale` : name;
  const draw = curves.length > MAX_CURVES ? drawApart : drawTogether;
  const drawing = draw(figure, curves, { xs, ys });
  const [keys, height] = legend(figure, curves, drawing);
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
    text(
      (PLOT.left + PLOT.right) / 2,
      drawing.bottom + 41,
      titleOf(figure.axes.x, xs),
      ' class="axis" text-anchor="middle"',
    ),
    ...drawing.elements,
    ...keys,
    '</svg>',
    '',
  ].join('\n');
}
