import type { Gap } from '../time/short-time.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText, ticksOf } from '../time/ticks.ts';
import { lengthOf, toX, type TimeWindow } from '../time/time-window.ts';
import type { Palette } from './palette.ts';

/** The height of the time axis, in px. */
export const AXIS_PX = 24;

/** The minimum distance between labelled ticks, in px. */
const LABEL_PX = 104;

/** The minimum width, in px, at which a compressed idle period is marked on the time axis. */
const GAP_PX = 4;

/**
 * Draws the time axis with its ticks and labels.
 * @param flags highlighted labels, such as the cursor's time. A label is left out if it would
 *   overlap an earlier one
 */
export function drawAxis(
  context: CanvasRenderingContext2D,
  window: TimeWindow,
  width: number,
  palette: Palette,
  label: (us: number, stepUs: number) => string = clockText,
  flags: readonly Flag[] = [],
): void {
  context.fillStyle = palette.card;
  context.fillRect(0, 0, width, AXIS_PX);
  context.fillStyle = palette.line;
  context.fillRect(0, AXIS_PX - 1, width, 1);
  const { stepUs, majors, minors, afterGaps } = ticksOf(window, width, LABEL_PX);
  const x = (us: number): number => toX(us, window, width);
  const taken: LabelExtent[] = [];
  const reserve = ({ from, until }: LabelExtent): boolean => {
    if (taken.some((other) => from < other.until + 8 && until > other.from - 8)) return false;
    taken.push({ from, until });
    return true;
  };
  const shownFlags = flags.filter((flag) => reserve(boxOf(context, flag, palette)));
  const texts = new Set<string>();
  const write = (text: string, from: number): void => {
    const until = from + context.measureText(text).width;
    if (from >= 0 && until <= width && reserve({ from, until }))
      context.fillText(text, from, AXIS_PX / 2 - 1);
  };
  context.font = `11px ${palette.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  for (const gap of gapsIn(window, width)) drawGap(context, gap.x, gap.end, AXIS_PX - 1, palette);
  context.strokeStyle = palette.line;
  context.lineWidth = 1;
  context.beginPath();
  for (const us of minors) tick(context, x(us), AXIS_PX - 4, AXIS_PX);
  for (const us of majors) tick(context, x(us), AXIS_PX - 9, AXIS_PX);
  context.stroke();
  context.fillStyle = palette.dim;
  const drawLabel = (us: number, byUs: number): void => {
    const text = label(us, byUs);
    if (!texts.has(text)) write(text, x(us) + 4);
    texts.add(text);
  };
  // The axis may compress idle periods. Label the end of each such period first, because the time
  // at which activity resumes is more informative than a regular tick's round number.
  const step = afterGaps.length > 0 ? Math.min(stepUs, 1000) : stepUs;
  for (const us of [...afterGaps, ...majors]) drawLabel(us, step);
  for (const flag of shownFlags) drawFlag(context, flag, palette);
}

/** The horizontal extent of a label, in px. */
interface LabelExtent {
  readonly from: number;
  readonly until: number;
}

/** Draws an idle period that the time axis compresses, as a grey band between dashed lines. */
function drawGap(
  context: CanvasRenderingContext2D,
  x: number,
  end: number,
  height: number,
  palette: Palette,
): void {
  context.fillStyle = palette.page;
  context.fillRect(x, 0, end - x, height);
  context.strokeStyle = palette.line;
  context.setLineDash([2, 3]);
  context.beginPath();
  for (const edge of [x, end]) tick(context, edge, 0, height);
  context.stroke();
  context.setLineDash([]);
}

/**
 * Returns the compressed idle periods that are on screen, with the x coordinates of their edges.
 */
function gapsIn(
  window: TimeWindow,
  width: number,
): { readonly x: number; readonly end: number; readonly gap: Gap }[] {
  const { short } = window;
  if (short === undefined || (short.keptUs / lengthOf(window)) * width < GAP_PX) return [];
  return short.during(window).map((gap) => {
    return { x: toX(gap.fromUs, window, width), end: toX(gap.untilUs, window, width), gap };
  });
}

/** Draws the vertical grid lines and the bands for compressed idle periods across the diagram. */
export function drawGrid(
  context: CanvasRenderingContext2D,
  window: TimeWindow,
  { width, height }: { readonly width: number; readonly height: number },
  palette: Palette,
): void {
  context.strokeStyle = palette.grid;
  context.lineWidth = 1;
  context.beginPath();
  for (const us of ticksOf(window, width, LABEL_PX).majors) {
    tick(context, toX(us, window, width), 0, height);
  }
  context.stroke();
  for (const { x, end } of gapsIn(window, width)) drawGap(context, x, end, height, palette);
}

/**
 * Writes the length of each compressed idle period into its band, if it fits. The lengths are below
 * the axis, so that they are not mistaken for points in time.
 */
export function drawGapLengths(
  context: CanvasRenderingContext2D,
  window: TimeWindow,
  width: number,
  palette: Palette,
): void {
  context.font = `italic 10px ${palette.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  for (const { x, end, gap } of gapsIn(window, width)) {
    const text = `idle ${lengthText(gap.untilUs - gap.fromUs)}`;
    const textPx = context.measureText(text).width;
    const from = (Math.max(0, x) + Math.min(width, end) - textPx) / 2;
    if (from < Math.max(0, x) + 2) continue;
    context.fillStyle = palette.page;
    context.fillRect(from - 2, AXIS_PX + 4, textPx + 4, 14);
    context.fillStyle = palette.dim;
    context.fillText(text, from, AXIS_PX + 11.5);
  }
}

/** A highlighted label on the time axis, such as the cursor's time. `width` is the axis's width. */
export interface Flag {
  readonly x: number;
  readonly width: number;
  readonly text: string;
  readonly fill: string;
}

/** Draws a highlighted label, such as the cursor's time, on the time axis. */
function drawFlag(context: CanvasRenderingContext2D, flag: Flag, palette: Palette): void {
  const { from, until } = boxOf(context, flag, palette);
  if (until === from) return;
  context.fillStyle = flag.fill;
  context.beginPath();
  context.roundRect(from, 2, until - from, AXIS_PX - 6, 4);
  context.fill();
  context.fillStyle = palette.card;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  context.fillText(flag.text, from + 6, AXIS_PX / 2 - 0.5);
}

/**
 * Returns the horizontal extent of a highlighted axis label. It is empty if the label is off
 * screen.
 */
function boxOf(
  context: CanvasRenderingContext2D,
  { x, width, text }: Flag,
  { sans }: Palette,
): LabelExtent {
  if (!(x >= -1 && x <= width + 1)) return { from: -Infinity, until: -Infinity };
  context.font = `600 11px ${sans}`;
  const box = context.measureText(text).width + 12;
  const from = Math.min(Math.max(0, x - box / 2), width - box);
  return { from, until: from + box };
}

function tick(context: CanvasRenderingContext2D, x: number, from: number, until: number): void {
  const crisp = Math.round(x) + 0.5;
  context.moveTo(crisp, from);
  context.lineTo(crisp, until);
}
