import { topOf } from '../canvas/frame.ts';
import { clamp } from '../time/time-window.ts';
import { arrowOf, isDimmed, type Arrow } from './draw-flights.ts';
import { LOST, reserveText, TEXT_LINE_PX, type DiagramFrame } from './diagram-frame.ts';

/** If more arrows than this are drawn, a label without a number would be ambiguous. */
const MAX_MESSAGES = 120;
const TEXT_PX = 11;
/** The padding around a label, in px. */
const GAP_PX = 3;
/** The minimum height, in px, of an empty horizontal band in which message labels are placed. */
const MIN_ZONE_PX = 8;
/** The space, in px, that labels leave above and below a node's line for its event symbols. */
const LINE_PX = 5;
/** The label of a numbered arrow may be this far above or below that arrow, in px. */
const NEAR_PX = 30;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** An empty horizontal band between the nodes' lines and strips. */
type Zone = readonly [top: number, bottom: number];

/** Draws the labels of messages where other text leaves room. Numbered messages come first. */
export function drawLabels(diagram: DiagramFrame): void {
  const { context, model, palette, arrows, isCrowded } = diagram;
  const { flights, data, focus } = model;
  const isReply = (i: number): boolean => data.replyTo[flights.sent[i]!]! >= 0;
  // Requests come before their replies, which are easier to guess.
  const numbered = arrows
    .filter((i) => focus?.numbers.has(i))
    .toSorted((a, b) => Number(isReply(a)) - Number(isReply(b)));
  const others = arrows.filter((i) => !numbered.includes(i) && !isDimmed(diagram, i));
  const zones = freeZones(diagram);
  context.textBaseline = 'middle';
  for (const i of isCrowded || arrows.length > MAX_MESSAGES ? numbered : [...numbered, ...others]) {
    const number = focus?.numbers.get(i);
    const label = data.labelOf(flights.sent[i]!) || (number === undefined ? '' : 'reply');
    const arrow = arrowOf(diagram, i);
    if (arrow === undefined || label === '') continue;
    const text = diagram.named(label);
    const numberPx = number === undefined ? 0 : TEXT_LINE_PX + 1;
    context.font = `${TEXT_PX}px ${palette.sans}`;
    context.textAlign = 'left';
    const half = (numberPx + context.measureText(text).width) / 2 + GAP_PX;
    const places = (number === undefined ? placesOn : placesNear)(arrow, zones, half, isReply(i));
    const place = places.find(({ x, y }) => reserveText(diagram, x - half, x + half, y));
    if (place === undefined) continue;
    const left = place.x - half;
    context.globalAlpha = 0.9;
    context.fillStyle = palette.card;
    context.fillRect(left, place.y - TEXT_LINE_PX / 2, 2 * half, TEXT_LINE_PX);
    context.globalAlpha = 1;
    context.fillStyle = arrow.fate === LOST ? palette.bad : palette.text;
    context.fillText(text, left + GAP_PX + numberPx, place.y + 0.5);
    if (number !== undefined) drawNumber(diagram, number, left + numberPx / 2 + 1, place.y);
  }
  context.textAlign = 'left';
}

/** Draws a label's number in a ring, so that it is not read as a part of the text. */
function drawNumber(
  { context, palette }: DiagramFrame,
  number: number,
  x: number,
  y: number,
): void {
  context.strokeStyle = context.fillStyle = palette.bad;
  context.lineWidth = 1;
  context.beginPath();
  context.arc(x, y, TEXT_LINE_PX / 2 - 0.5, 0, 2 * Math.PI);
  context.stroke();
  context.font = `600 ${number < 10 ? 9 : 8}px ${palette.sans}`;
  context.textAlign = 'center';
  context.fillText(String(number), x, y + 0.5);
}

function freeZones(diagram: DiagramFrame): Zone[] {
  const { rows, laneY } = diagram;
  const used = rows.flatMap((row): Zone[] => {
    const top = topOf(diagram, row);
    if (row.kind !== 'lane') return [[top, top + row.height]];
    const line = laneY[row.lane] as number;
    const strip: Zone[] = row.stripHeight > 0 ? [[top + 4, top + row.stripHeight + 2]] : [];
    return [...strip, [line - LINE_PX, line + LINE_PX]];
  });
  const last = rows.at(-1)!;
  const end = topOf(diagram, last) + last.height;
  return [...used, [end, end]].flatMap(([next], i): Zone[] => {
    const from = used[i - 1]?.[1] ?? next;
    return next - from < MIN_ZONE_PX ? [] : [[from, next]];
  });
}

/** Returns the point of an arrow that is at the height `at`, or else its nearer end. */
function pointAt({ x, y, toX, toY }: Arrow, at: number): Point {
  return { x: x + Math.min(1, Math.max(0, (at - y) / (toY - y))) * (toX - x), y: at };
}

/**
 * Returns the candidate centres of a label without a number. They are where its arrow crosses the
 * zones next to its receiver and its sender. In any other zone, the label would seem to belong to
 * another node.
 */
function placesOn(arrow: Arrow, zones: readonly Zone[], half: number): Point[] {
  const { y, toX, toY, fate } = arrow;
  const crossings = zones
    .map(([top, bottom]) => (top + bottom) / 2)
    .filter((at) => at > Math.min(y, toY) && at < Math.max(y, toY))
    .toSorted((a, b) => Math.abs(a - toY) - Math.abs(b - toY))
    .filter((_at, i, all) => i === 0 || i === all.length - 1)
    .map((at) => pointAt(arrow, at));
  // A lost message's arrow may be too short for a label, so also try just after its end.
  const isEndFree = zones.some(([top, bottom]) => toY - 4 > top && toY + 4 < bottom);
  return fate === LOST && isEndFree ? [...crossings, { x: toX + half + 6, y: toY }] : crossings;
}

/**
 * Returns the candidate centres of a label that starts with a number, from the best. That is near
 * the node that got the request or sent the reply. The number identifies the arrow, so the label
 * may also be next to it.
 */
function placesNear(arrow: Arrow, zones: readonly Zone[], half: number, isReply: boolean): Point[] {
  const { y, toY } = arrow;
  const [server, caller] = isReply ? [y, toY] : [toY, y];
  const best = server + clamp((caller - server) / 2, -NEAR_PX, NEAR_PX);
  const [high, low] = [Math.min(y, toY), Math.max(y, toY)];
  const heights = zones.flatMap(([top, bottom]) => {
    const count = Math.max(1, Math.floor((bottom - top) / TEXT_LINE_PX));
    return Array.from({ length: count }, (_, i) => top + ((i + 0.5) * (bottom - top)) / count);
  });
  return heights
    .filter((at) => at > high - NEAR_PX && at < low + NEAR_PX)
    .flatMap((at) =>
      [0, -0.5, 0.5, -1, 1, -1.5, 1.5, -2, 2, -3, 3].map((shift) => {
        const beyond = Math.max(0, high - at, at - low);
        const cost = Math.abs(shift) * half + 4 * beyond + Math.abs(at - best) / 2;
        return { x: pointAt(arrow, at).x + shift * half, y: at, cost };
      }),
    )
    .toSorted((a, b) => a.cost - b.cost);
}
