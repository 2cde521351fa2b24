import { topOf } from '../canvas/frame.ts';
import { arrowOf, isDimmed, isShown, type Arrow } from './draw-flights.ts';
import { RADIUS_PX, type MomentMark } from './draw-moments.ts';
import { LOST, type DiagramFrame } from './diagram-frame.ts';

/** If more messages than this are visible, none is labelled, because labels would be ambiguous. */
const MAX_MESSAGES = 120;
const TEXT_PX = 11;
/** The padding around a label, in px. */
const GAP_PX = 3;
/** The minimum height, in px, of an empty horizontal band in which message labels are placed. */
const MIN_ZONE_PX = TEXT_PX + 1;
/** The space, in px, that labels leave above and below a node's line for its event symbols. */
const LINE_PX = 5;

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/** Draws the labels of messages on their lines, where other labels and `marks` leave room. */
export function drawLabels(diagram: DiagramFrame, marks: readonly MomentMark[]): void {
  const { context, model, palette, window, width } = diagram;
  const { flights, data } = model;
  const [first, end] = flights.during(window.fromUs, window.untilUs);
  const seen: number[] = [];
  for (let i = first; i < end && seen.length <= MAX_MESSAGES; i++) {
    if ((flights.untilUs[i] as number) >= window.fromUs) seen.push(i);
  }
  if (seen.length > MAX_MESSAGES) return;
  const zones = freeZones(diagram);
  const taken = marks.map(({ x, y }): Box => ({ left: x - RADIUS_PX, right: x + RADIUS_PX, y }));
  context.font = `${TEXT_PX}px ${palette.sans}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const i of seen) {
    const text = diagram.named(data.labelOf(flights.sent[i] as number));
    const arrow = text === '' || !isShown(diagram, i) ? undefined : arrowOf(diagram, i);
    if (arrow === undefined || isDimmed(diagram, i)) continue;
    const half = context.measureText(text).width / 2 + GAP_PX;
    const box = placesOf(arrow, zones)
      // A lost message's arrow may be too short for a label, so also try just after its end.
      .concat(arrow.fate === LOST ? [{ x: arrow.toX + half + 6, y: arrow.toY }] : [])
      .map(({ x, y }): Box => ({ left: x - half, right: x + half, y }))
      .find((each) => each.left > 0 && each.right < width && isFree(each, taken));
    if (box === undefined) continue;
    taken.push(box);
    context.globalAlpha = 0.9;
    context.fillStyle = palette.card;
    context.fillRect(box.left, box.y - MIN_ZONE_PX / 2, box.right - box.left, MIN_ZONE_PX);
    context.globalAlpha = 1;
    context.fillStyle = arrow.fate === LOST ? palette.bad : palette.text;
    context.fillText(text, (box.left + box.right) / 2, box.y + 0.5);
  }
  context.textAlign = 'left';
}

/**
 * Finds the empty horizontal bands between the nodes' lines and rows, where message labels fit.
 * Returns the y coordinate of each band's centre.
 */
function freeZones(diagram: DiagramFrame): number[] {
  const { rows, laneY } = diagram;
  const used = rows.flatMap((row): [from: number, until: number][] => {
    const top = topOf(diagram, row);
    if (row.kind !== 'lane') return [[top, top + row.height]];
    const line = laneY[row.lane] as number;
    const strip: [number, number][] = row.stripHeight > 0 ? [[top, top + row.stripHeight + 2]] : [];
    return [...strip, [line - LINE_PX, line + LINE_PX]];
  });
  return used.flatMap(([next], i) => {
    const from = used[i - 1]?.[1] ?? next;
    return next - from < MIN_ZONE_PX ? [] : [(from + next) / 2];
  });
}

/**
 * Returns the candidate positions for a message's label. They are where its arrow crosses the empty
 * bands (`zones`) next to its receiver and its sender. In any other band, the label would seem to
 * belong to another node.
 */
function placesOf({ x, y, toX, toY }: Arrow, zones: readonly number[]): { x: number; y: number }[] {
  const [high, low] = [Math.min(y, toY), Math.max(y, toY)];
  return zones
    .filter((at) => at > high && at < low)
    .toSorted((a, b) => Math.abs(a - toY) - Math.abs(b - toY))
    .filter((_at, i, all) => i === 0 || i === all.length - 1)
    .map((at) => ({ x: x + ((at - y) / (toY - y)) * (toX - x), y: at }));
}

function isFree({ left, right, y }: Box, taken: readonly Box[]): boolean {
  return taken.every(
    (other) => right < other.left || left > other.right || Math.abs(y - other.y) > MIN_ZONE_PX,
  );
}
