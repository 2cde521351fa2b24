import { referenceLabel, type Figure } from '../../harness/define/figure.ts';
import { escaped } from '../export/xml.ts';
import { DARK_TOKENS } from '../page/tokens.ts';
import { isChecked, type MeasuredCurve } from './measured.ts';
import { scaleOf, tickText, type Scale } from './scale.ts';
import { dot, drawCurve, drawDenseCurve, ring, type Place, type Plotted } from './series.ts';

/** The margins of a chart's text, and of its plots, in px. */
const MARGIN = { text: 12, left: 50, right: 22 };
/** The space between the y axis and the lowest x value, so that no point lies on the axis. */
const INSET = 10;
const LINE = 20;
/** The estimated width of a character in px. It is generous, because text cannot be measured. */
const CHAR_WIDTH = 7.2;
/** The minimum distance between the ticks of the x axis, in px. */
const TICK_PX = 58;

/** The hues of `page/tokens.ts`, with fallbacks for a chart that is not inside one of our pages. */
const COLOURS = [
  'var(--hue-blue,#0072b2)',
  'var(--hue-vermilion,#c8480a)',
  'var(--hue-green,#007a5a)',
  'var(--hue-purple,#a8487f)',
  'var(--hue-yellow,#8f7d00)',
  'var(--hue-grey,#6a737d)',
];
const GREY = 'var(--dim,#58616c)';

/**
 * Every rule starts with `.chart`, because the style of an inline SVG applies to the whole page.
 */
const STYLE = [
  '.chart text{font:13px system-ui,sans-serif;fill:var(--text,#1a1e23)}',
  '.chart .title{font-weight:600}.chart .axis{fill:var(--dim,#58616c)}',
  '.chart .paper{fill:var(--card,#fff)}.chart .grid{stroke:var(--line,#d9dee4)}',
  '.chart .series{fill:none;stroke:currentColor;stroke-width:2;stroke-linejoin:round}',
  '.chart .reference{stroke-width:1.25}.chart .dot{fill:currentColor;stroke:none}',
  '.chart .dashed{stroke-width:1.25;stroke-dasharray:4 3}',
  '.chart .unchecked{stroke-dasharray:2 2.3}.chart .gap{stroke-width:1;opacity:.45}',
].join('');

/** A chart in a file of its own has no page that could set its colours. */
const DARK_COLOURS = DARK_TOKENS.match(/--(?:text|dim|card|line|hue-\w+): #\w+;/g)!.join('');
const DARK_STYLE = `@media (prefers-color-scheme:dark){:root{${DARK_COLOURS}}}`;

/** A curve with more points than this has no room for a ring at each reference value. */
const MAX_RINGS = 12;

/** Returns true if the figure's reference values are drawn as dashed lines instead of rings. */
function isDense({ kind, vary, curves }: Figure): boolean {
  if (kind === 'recorded') return false;
  return vary === undefined || curves.some(({ points }) => points.length > MAX_RINGS);
}

/** One plot of a chart. */
interface Panel {
  readonly title: string | undefined;
  readonly curves: readonly MeasuredCurve[];
}

/** An entry of a legend. `sample` draws its symbol around a place. */
interface LegendEntry {
  readonly label: string;
  readonly colour: string;
  readonly sample: (at: Place) => string;
}

/** The elements of a chart, which are added from top to bottom. */
class Sheet {
  readonly elements: string[] = [];
  readonly width: number;
  /** The lower edge of what has been added so far. */
  bottom = 4;

  constructor(width: number) {
    this.width = width;
  }

  text(x: number, y: number, content: string, attributes: string = ''): void {
    this.elements.push(`<text x="${x}" y="${y}"${attributes}>${escaped(content)}</text>`);
  }

  /** Adds text, and breaks it into lines that fit. */
  paragraph(content: string, className: string, isCentred: boolean = false): void {
    const room = Math.floor((this.width - 2 * MARGIN.text) / CHAR_WIDTH);
    const x = isCentred ? this.width / 2 : MARGIN.text;
    const attributes = ` class="${className}"${isCentred ? ' text-anchor="middle"' : ''}`;
    for (const line of content.match(new RegExp(`\\S.{0,${room - 1}}(?= |$)|\\S+`, 'g')) ?? []) {
      this.text(x, (this.bottom += LINE), line, attributes);
    }
  }

  series(colour: string, svg: string): void {
    this.elements.push(`<g class="series" style="color:${colour}">${svg}</g>`);
  }

  legend(entries: readonly LegendEntry[]): void {
    let x = Infinity;
    for (const { label, colour, sample } of entries) {
      const width = Math.round(28 + label.length * CHAR_WIDTH);
      if (x + width > this.width - MARGIN.text)
        [x, this.bottom] = [MARGIN.text, this.bottom + LINE];
      this.series(colour, sample({ x: x + 11, y: this.bottom - 4 }));
      this.text(x + 28, this.bottom, label);
      x += width + 20;
    }
  }
}

function line({ x, y }: Place, className: string = 'solid'): string {
  return `<path class="${className}" d="M${x - 11} ${y}h22"/>`;
}

/** Returns the figure's panels. A panel with more curves than there are colours is split. */
function panelsOf({ panels }: Figure, curves: readonly MeasuredCurve[]): Panel[] {
  const listed = (panels ?? []).map(({ title, curves: names }) => {
    return { title, curves: names.flatMap((name) => curves.filter(({ curve }) => curve === name)) };
  });
  const others = curves.filter((curve) => !listed.some((panel) => panel.curves.includes(curve)));
  return [...listed, { title: undefined, curves: others }].flatMap(({ title, curves: all }) =>
    Array.from({ length: Math.ceil(all.length / COLOURS.length) }, (_, i) => {
      return { title, curves: all.slice(i * COLOURS.length, (i + 1) * COLOURS.length) };
    }),
  );
}

/**
 * Returns the scales of a plot. A distribution is drawn cumulatively, with the measured quantity on
 * the x axis and the percentage of the runs on the y axis.
 */
function scalesOf(figure: Figure, { curves }: Panel, width: number): [xs: Scale, ys: Scale] {
  const points = curves.flatMap((curve) => curve.points);
  const values = points.flatMap(({ measured, expected }) => [measured, expected]);
  const steps = Math.min(7, Math.floor(width / TICK_PX));
  if (figure.vary === undefined) return [scaleOf(values, 150, steps), scaleOf([100], Infinity, 5)];
  const parameters = points.map(({ x }) => x);
  const [only, ...others] = new Set(parameters);
  const centred = { ticks: [only!], isLogarithmic: false, shareOf: () => 0.5 };
  return [others.length === 0 ? centred : scaleOf(parameters, 100, steps), scaleOf(values, 150, 7)];
}

/** Draws a plot with its axes. Returns true if one of its curves covers another. */
function drawPlot(sheet: Sheet, figure: Figure, panel: Panel, height: number): boolean {
  const isDistribution = figure.vary === undefined;
  const [left, right] = [MARGIN.left, sheet.width - MARGIN.right];
  const [xs, ys] = scalesOf(figure, panel, right - left);
  const titleOf = (name: string, { isLogarithmic }: Scale): string =>
    isLogarithmic ? `${name}, log scale` : name;
  const { x: parameter, y: quantity } = figure.axes;
  sheet.paragraph(titleOf(isDistribution ? `cumulative ${parameter}` : quantity, ys), 'axis');
  const bottom = sheet.bottom + 18 + height;
  const rounded = (value: number): number => Math.round(value * 10) / 10;
  const atX = (x: number): number => rounded(left + INSET + xs.shareOf(x) * (right - left - INSET));
  const atY = (y: number): number => rounded(bottom - ys.shareOf(y) * height);
  for (const y of ys.ticks) {
    sheet.elements.push(`<path class="grid" d="M${left} ${atY(y)}H${right}"/>`);
    sheet.text(left - 7, rounded(atY(y) + 4), tickText(y, ys), ' text-anchor="end"');
  }
  for (const x of xs.ticks) {
    sheet.elements.push(`<path class="grid" d="M${atX(x)} ${bottom}v5"/>`);
    sheet.text(atX(x), bottom + 21, tickText(x, xs), ' text-anchor="middle"');
  }
  const placeOf = (x: number, value: number): Place =>
    isDistribution ? { x: atX(value), y: atY(x) } : { x: atX(x), y: atY(value) };
  const plotted = panel.curves.map(({ curve, points }) =>
    points.map(({ x, measured, expected }): Plotted => {
      const places = { measured: placeOf(x, measured), reference: placeOf(x, expected) };
      return { ...places, isChecked: isChecked(figure, curve, x) };
    }),
  );
  const drawn = plotted.map((points, i) =>
    isDense(figure)
      ? { svg: drawDenseCurve(points), isCovered: false }
      : drawCurve(points, plotted.slice(i + 1), figure.kind !== 'recorded'),
  );
  for (const [i, { svg }] of drawn.entries()) sheet.series(COLOURS[i]!, svg);
  sheet.bottom = bottom + 21;
  sheet.paragraph(titleOf(isDistribution ? quantity : parameter, xs), 'axis', true);
  sheet.bottom += 6;
  return drawn.some(({ isCovered }) => isCovered);
}

/** Returns the entries of the legend that tell measurements from reference values. */
function kindsOfMark(figure: Figure, curves: readonly MeasuredCurve[]): LegendEntry[] {
  const reference = referenceLabel(figure);
  const entry = (label: string, sample: LegendEntry['sample']): LegendEntry => {
    return { label, colour: GREY, sample };
  };
  if (isDense(figure)) {
    const dashed = entry(reference, (at) => line(at, 'dashed'));
    return [entry('measured', line), dashed, entry('checked point', dot)];
  }
  const hasUnchecked = curves.some(({ curve, points }) =>
    points.some(({ x }) => !isChecked(figure, curve, x)),
  );
  return [
    entry('measured', (at) => line(at) + dot(at)),
    entry(reference, ring),
    ...(hasUnchecked ? [entry(`${reference} (not checked)`, (at) => ring(at, false))] : []),
  ];
}

/**
 * Renders a figure as SVG.
 * @param inlineWidth the width in px of a chart that is part of one of our pages. That page shows
 *   the title and sets the colours. Default: the chart is a file of its own.
 */
export function figureSvg(
  figure: Figure,
  curves: readonly MeasuredCurve[],
  inlineWidth?: number,
): string {
  const sheet = new Sheet(inlineWidth ?? 600);
  const { width } = sheet;
  if (inlineWidth === undefined) sheet.paragraph(figure.title, 'title');
  const panels = panelsOf(figure, curves);
  let hasOverlap = false;
  for (const [i, panel] of panels.entries()) {
    if (i > 0) sheet.bottom += 16;
    if (panel.title !== undefined) sheet.paragraph(panel.title, 'title');
    if (drawPlot(sheet, figure, panel, panels.length > 2 ? 150 : 210)) hasOverlap = true;
    if (curves.length === 1) continue;
    sheet.legend(
      panel.curves.map(({ curve }, n) => ({ label: curve, colour: COLOURS[n]!, sample: line })),
    );
  }
  if (curves.length > 1) sheet.bottom += 6;
  if (figure.kind !== 'recorded') sheet.legend(kindsOfMark(figure, curves));
  if (hasOverlap) sheet.paragraph('Where curves coincide, the lower one is drawn wider.', 'axis');
  const height = sheet.bottom + 14;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" class="chart" role="img" width="${width}" ` +
      `height="${height}" viewBox="0 0 ${width} ${height}">`,
    `<title>${escaped(figure.title)}</title>`,
    `<style>${STYLE}${inlineWidth === undefined ? DARK_STYLE : ''}</style>`,
    `<rect class="paper" width="${width}" height="${height}" rx="8"/>`,
    ...sheet.elements,
    '</svg>',
    '',
  ].join('\n');
}
