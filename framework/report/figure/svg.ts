import { referenceLabel, type Figure } from '../../pack/figure.ts';
import { isChecked, type MeasuredCurve } from './measured.ts';
import { scaleOf, type Scale } from './scale.ts';
import { dot, drawCurve, drawDenseCurve, ring, type Place, type Plotted } from './series.ts';
import { COLOURS, GREY, line, Sheet, TICK_PX, type LegendEntry } from './sheet.ts';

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
  const [xs, ys] = scalesOf(figure, panel, sheet.plotWidth);
  const { x: parameter, y: quantity } = figure.axes;
  return sheet.plot(
    { ...xs, title: isDistribution ? quantity : parameter },
    { ...ys, title: isDistribution ? `cumulative ${parameter}` : quantity },
    height,
    (at) => drawCurves(sheet, figure, panel, isDistribution ? (x, value) => at(value, x) : at),
  );
}

function drawCurves(
  sheet: Sheet,
  figure: Figure,
  panel: Panel,
  placeOf: (x: number, value: number) => Place,
): boolean {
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
  return sheet.toSvg(figure.title, inlineWidth === undefined);
}
