import { QUIET } from '../model/run-data.ts';
import { lowerBound } from '../../../framework/common/lists.ts';
import type { Tone } from '../../../framework/pack/view.ts';
import type { FieldInterval } from '../model/states.ts';
import { fitted, topOf, usAt, xOf } from '../canvas/frame.ts';
import { reserveText, type DiagramFrame } from './diagram-frame.ts';
import { STRIP_PX } from './lane-rows.ts';
import type { Row } from './row.ts';

type LaneRow = Extract<Row, { kind: 'lane' }>;

/** Draws the horizontal line that represents a node in the space-time diagram. */
export function drawLine({ context, palette, width, laneY }: DiagramFrame, lane: number): void {
  const y = Math.round(laneY[lane] as number) + 0.5;
  context.strokeStyle = palette.line;
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(0, y);
  context.lineTo(width, y);
  context.stroke();
}

/** Draws a node's coloured role strip. Call it after the messages, so that they do not cover it. */
export function drawLane(diagram: DiagramFrame, row: LaneRow): void {
  const strip = diagram.model.strips[row.lane]!;
  if (row.stripHeight > 0) drawStrip(diagram, strip, topOf(diagram, row) + 4);
}

function drawStrip(diagram: DiagramFrame, strip: readonly FieldInterval[], y: number): void {
  const { context, palette, window, model } = diagram;
  const { tones, beside } = model.fields?.strip ?? {};
  const short = beside?.title ?? beside?.name ?? '';
  context.textBaseline = 'middle';
  let first = strip.findIndex(({ untilUs }) => untilUs >= window.fromUs);
  if (first < 0) first = strip.length;
  let last = -Infinity;
  for (const interval of strip.slice(first)) {
    if (interval.fromUs > window.untilUs) break;
    const x = Math.max(0, xOf(diagram, interval.fromUs));
    const end = Math.min(diagram.width, xOf(diagram, interval.untilUs));
    if (end - x < 1 && x < last) continue;
    last = end;
    const { fill, text, weight } = coloursOf(diagram, interval.value, tones);
    context.fillStyle = fill;
    context.fillRect(x, y, Math.max(1, end - x - 0.75), STRIP_PX - 2);
    if (end - x < 16) continue;
    context.fillStyle = text;
    context.font = `${weight} 10.5px ${palette.sans}`;
    const words =
      interval.beside === '' ? interval.value : `${interval.value}, ${short} ${interval.beside}`;
    const isWide = words.length * 6.2 < end - x - 8;
    const shown = isWide ? words : interval.beside === '' ? interval.value : interval.beside;
    const middle = y + (STRIP_PX - 2) / 2;
    const room = Math.min(end - x - 6, context.measureText(diagram.named(shown)).width + 12);
    diagram.texts.push({ left: x + 4, right: x + 4 + room, y: middle });
    fitted(diagram, shown, x + 4, middle + 0.5, room);
  }
}

interface Colours {
  readonly fill: string;
  readonly text: string;
  readonly weight: number;
}

function coloursOf(
  { palette }: DiagramFrame,
  value: string,
  tones: Readonly<Record<string, Tone>> | undefined,
): Colours {
  const tone = tones?.[value];
  switch (tone) {
    case 'strong':
      return { fill: palette.hues[0] as string, text: palette.card, weight: 600 };
    case 'warn':
      return { fill: palette.hues[1] as string, text: palette.card, weight: 600 };
    case 'good':
      return { fill: palette.good, text: palette.card, weight: 600 };
    case 'bad':
      return { fill: palette.bad, text: palette.card, weight: 600 };
    case 'quiet':
    case undefined:
      return { fill: palette.raised, text: palette.dim, weight: 400 };
  }
}

/** Returns the visible intervals in which a node is down or paused, with their places in px. */
function outagesOf(
  diagram: DiagramFrame,
  row: LaneRow,
): { x: number; width: number; text: string; colour: string }[] {
  const { model, palette, window } = diagram;
  const outages = model.histories.get(model.lanes[row.lane]!.id)?.outages(model.data) ?? [];
  return outages
    .filter(({ fromUs, untilUs }) => untilUs >= window.fromUs && fromUs <= window.untilUs)
    .map(({ fromUs, untilUs, status }) => {
      const x = Math.max(-2, xOf(diagram, fromUs));
      const width = Math.max(2, Math.min(diagram.width + 2, xOf(diagram, untilUs)) - x);
      return { x, width, text: status, colour: status === 'down' ? palette.bad : palette.odd };
    });
}

/** Draws the intervals in which a node is down or paused. The messages are drawn on top of them. */
export function drawOutages(diagram: DiagramFrame, row: LaneRow): void {
  const { context, palette } = diagram;
  const [top, height] = [topOf(diagram, row) + 3, row.height - 5];
  for (const { x, width, colour } of outagesOf(diagram, row)) {
    context.fillStyle = palette.raised;
    context.fillRect(x, top, width, height);
    hatch(context, x, top, width, height, colour);
  }
}

/** Writes "down" or "paused" into each outage, at the first place that other text leaves free. */
export function drawOutageLabels(diagram: DiagramFrame, row: LaneRow): void {
  const { context, palette } = diagram;
  const top = topOf(diagram, row);
  context.font = `600 11px ${palette.sans}`;
  context.textBaseline = 'middle';
  for (const { x, width, text, colour } of outagesOf(diagram, row)) {
    const textPx = context.measureText(text).width;
    const y = top + (text === 'down' ? 10.5 : row.height - 9);
    let left = x + 8;
    const isInside = (): boolean => left + textPx < x + width;
    while (isInside() && !reserveText(diagram, left - 2, left + textPx + 2, y)) left += 8;
    if (!isInside()) continue;
    context.fillStyle = palette.raised;
    context.fillRect(left - 2, y - 6, textPx + 4, 12);
    context.fillStyle = colour;
    context.fillText(text, left, y + 0.5);
  }
}

/** Fills a box with diagonal lines, so that an outage can be recognized without colour. */
function hatch(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  width: number,
  height: number,
  colour: string,
): void {
  context.save();
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
  context.strokeStyle = colour;
  context.globalAlpha = 0.35;
  context.lineWidth = 1;
  context.beginPath();
  const from = Math.floor((Math.max(x, 0) - height) / 7) * 7;
  for (let at = from; at < Math.min(x + width, 6000); at += 7) {
    context.moveTo(at, y + height);
    context.lineTo(at + height, y);
  }
  context.stroke();
  context.restore();
  context.strokeStyle = colour;
  context.globalAlpha = 0.7;
  context.lineWidth = 1;
  context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
  context.globalAlpha = 1;
}

/**
 * If a node has more events per pixel than this, its row shows a density plot instead of each one.
 */
const MARKS_PER_PIXEL = 0.35;
/** The maximum height of a density plot above and below its line, in px. */
const DENSITY_PX = 8;

/**
 * Draws a node's events as symbols on its line, or as a density plot if there are too many. If the
 * lane shows the amount of traffic, it draws only the landmarks.
 */
export function drawMarks(diagram: DiagramFrame, lane: number): void {
  const { model, window, width, isCrowded } = diagram;
  const times = model.markTimes[lane]!;
  const first = lowerBound(times, window.fromUs);
  const end = lowerBound(times, window.untilUs);
  if (!isCrowded && end - first <= width * MARKS_PER_PIXEL) {
    return drawEach(diagram, lane, model.marks[lane]!.subarray(first, end));
  }
  if (!isCrowded) drawDensity(diagram, lane, times);
  drawEach(diagram, lane, model.landmarks[lane]!);
}

function drawDensity(diagram: DiagramFrame, lane: number, times: Float64Array): void {
  const { context, palette, window, width, laneY } = diagram;
  const y = laneY[lane] as number;
  const columnPx = 2;
  context.fillStyle = palette.dim;
  context.globalAlpha = diagram.spotlight === undefined ? 0.75 : 0.25;
  let before = lowerBound(times, window.fromUs);
  for (let x = 0; x < width; x += columnPx) {
    const next = lowerBound(times, usAt(diagram, x + columnPx));
    const count = next - before;
    before = next;
    if (count === 0 || window.short?.isIdle(usAt(diagram, x)) === true) continue;
    // The scale is logarithmic, so that a single event is visible next to a thousand.
    const half = Math.min(DENSITY_PX, 1 + Math.log2(count) * 0.9);
    context.fillRect(x, y - half, columnPx - 0.5, 2 * half);
  }
  context.globalAlpha = 1;
}

function drawEach(diagram: DiagramFrame, lane: number, records: Uint32Array): void {
  const { model, state, cone, spotlight, window } = diagram;
  const { data } = model;
  for (const record of records) {
    const kind = data.kindAt(record);
    const isQuiet = QUIET.has(kind);
    // Hide timer events in compressed idle periods, where they would be drawn on top of each other.
    const isHidden = !state.hasTimers || window.short?.isIdle(data.timeUs[record] as number);
    if (isQuiet && isHidden === true) continue;
    const event = data.event[record] as number;
    const isDimmed = cone?.of[event] === 0 || spotlight?.events.has(event) === false;
    drawMark(diagram, lane, record, kind, isQuiet, isDimmed);
  }
}

function drawMark(
  diagram: DiagramFrame,
  lane: number,
  record: number,
  kind: string,
  isQuiet: boolean,
  isDimmed: boolean,
): void {
  const { context, palette, model, laneY } = diagram;
  const x = xOf(diagram, model.data.timeUs[record] as number);
  const y = laneY[lane] as number;
  context.globalAlpha = isDimmed ? 0.25 : 1;
  if (isQuiet) {
    context.fillStyle = palette.grey;
    context.fillRect(Math.round(x), y - 3.5, 1, 7);
  } else if (kind === 'crash') cross(context, x, y, 5, palette.bad);
  else if (kind === 'restart') triangle(context, x, y, palette.good);
  else if (kind === 'probe') diamond(context, x, y, palette.hues[3] as string);
  else if (kind === 'message' || kind === 'answer') {
    const type = model.typeOf[model.data.label[record] as number] ?? -1;
    context.fillStyle = palette.hues[model.messageHues[type] ?? -1] ?? palette.grey;
    context.beginPath();
    context.arc(x, y, 3, 0, 2 * Math.PI);
    context.fill();
  } else {
    context.fillStyle = palette.text;
    context.fillRect(x - 1, y - 5, 2, 10);
  }
  context.globalAlpha = 1;
}

export function cross(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  size: number,
  colour: string,
): void {
  context.strokeStyle = colour;
  context.lineWidth = 2;
  context.beginPath();
  context.moveTo(x - size, y - size);
  context.lineTo(x + size, y + size);
  context.moveTo(x + size, y - size);
  context.lineTo(x - size, y + size);
  context.stroke();
}

function triangle(context: CanvasRenderingContext2D, x: number, y: number, colour: string): void {
  context.fillStyle = colour;
  context.beginPath();
  context.moveTo(x - 4, y - 5);
  context.lineTo(x + 5, y);
  context.lineTo(x - 4, y + 5);
  context.fill();
}

function diamond(context: CanvasRenderingContext2D, x: number, y: number, colour: string): void {
  context.fillStyle = colour;
  context.beginPath();
  context.moveTo(x, y - 5);
  context.lineTo(x + 5, y);
  context.lineTo(x, y + 5);
  context.lineTo(x - 5, y);
  context.fill();
}

/** Shades each node's row during the faults that affect the node. */
export function drawFaultShades(diagram: DiagramFrame): void {
  const { context, palette, model, window, laneTop, laneHeight } = diagram;
  context.fillStyle = palette.shade;
  for (const [lane, times] of model.faultIntervals.entries()) {
    const top = laneTop[lane] as number;
    if (Number.isNaN(top) || top > diagram.height) continue;
    for (let i = 0; i < times.length; i += 2) {
      const [fromUs, untilUs] = [times[i] as number, times[i + 1] as number];
      if (untilUs < window.fromUs || fromUs > window.untilUs) continue;
      const x = Math.max(-1, xOf(diagram, fromUs));
      const end = Math.min(diagram.width + 1, xOf(diagram, Math.min(untilUs, model.data.endUs)));
      context.fillRect(x, top, Math.max(1, end - x), laneHeight[lane] as number);
    }
  }
}

/** Dims the part of each node's row whose events are concurrent with the selected event. */
export function drawVeil(diagram: DiagramFrame): void {
  const { context, palette, cone, model, laneTop, laneHeight, width } = diagram;
  if (cone === undefined) return;
  context.fillStyle = palette.veil;
  for (const [lane] of model.lanes.entries()) {
    const top = laneTop[lane] as number;
    if (Number.isNaN(top)) continue;
    const from = Math.max(-1, xOf(diagram, cone.pastUntilUs[lane] as number));
    const until = Math.min(width + 1, xOf(diagram, cone.futureFromUs[lane] as number));
    if (until > from) context.fillRect(from, top, until - from, laneHeight[lane] as number);
  }
}
