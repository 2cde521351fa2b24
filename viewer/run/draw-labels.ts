import { topOf } from '../canvas/frame.ts';
import { arrowOf, isApart, isShown, type Arrow } from './draw-flights.ts';
import { LOST, type Picture } from './picture.ts';

/** With more messages in sight none has words: nobody could tell whose they are. */
const MOST = 120;
const TEXT_PX = 11;
/** Room around a text. */
const GAP_PX = 3;
/** What is free of a lane must be as high as this for a text. */
const LEAST_PX = TEXT_PX + 1;
/** Half of what a lane needs for its events. */
const LINE_PX = 5;

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/** What messages say, on their arrows, where there is room for it. */
export function drawLabels(picture: Picture): void {
  const { context, model, palette, window, width } = picture;
  const { flights, data } = model;
  const [first, end] = flights.during(window.fromUs, window.untilUs);
  const seen: number[] = [];
  for (let i = first; i < end && seen.length <= MOST; i++) {
    if ((flights.untilUs[i] as number) >= window.fromUs) seen.push(i);
  }
  if (seen.length > MOST) return;
  const zones = freeZones(picture);
  const taken: Box[] = [];
  context.font = `${TEXT_PX}px ${palette.sans}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const i of seen) {
    const text = data.labelOf(flights.sent[i] as number);
    const arrow = text === '' || !isShown(picture, i) ? undefined : arrowOf(picture, i);
    if (arrow === undefined || isApart(picture, i)) continue;
    const half = context.measureText(text).width / 2 + GAP_PX;
    const box = placesOf(arrow, zones)
      .map(({ x, y }): Box => ({ left: x - half, right: x + half, y }))
      .find((each) => each.left > 0 && each.right < width && isFree(each, taken));
    if (box === undefined) continue;
    taken.push(box);
    context.globalAlpha = 0.9;
    context.fillStyle = palette.card;
    context.fillRect(box.left, box.y - LEAST_PX / 2, box.right - box.left, LEAST_PX);
    context.globalAlpha = 1;
    context.fillStyle = arrow.fate === LOST ? palette.bad : palette.text;
    context.fillText(text, (box.left + box.right) / 2, box.y + 0.5);
  }
  context.textAlign = 'left';
}

/** The middles of what is free between the lines of lanes, their strips and other rows. */
function freeZones(picture: Picture): number[] {
  const { rows, laneY } = picture;
  const used = rows.flatMap((row): [from: number, until: number][] => {
    const top = topOf(picture, row);
    if (row.kind !== 'lane') return [[top, top + row.height]];
    const line = laneY[row.lane] as number;
    const strip: [number, number][] = row.stripHeight > 0 ? [[top, top + row.stripHeight + 2]] : [];
    return [...strip, [line - LINE_PX, line + LINE_PX]];
  });
  return used.flatMap(([next], i) => {
    const from = used[i - 1]?.[1] ?? next;
    return next - from < LEAST_PX ? [] : [(from + next) / 2];
  });
}

/** Where the line of a message crosses a zone, the place nearest to its middle first. */
function placesOf({ x, y, toX, toY }: Arrow, zones: readonly number[]): { x: number; y: number }[] {
  const [high, low] = [Math.min(y, toY), Math.max(y, toY)];
  const middle = (y + toY) / 2;
  return zones
    .filter((at) => at > high && at < low)
    .toSorted((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
    .map((at) => ({ x: x + ((at - y) / (toY - y)) * (toX - x), y: at }));
}

function isFree({ left, right, y }: Box, taken: readonly Box[]): boolean {
  return taken.every(
    (other) => right < other.left || left > other.right || Math.abs(y - other.y) > LEAST_PX,
  );
}
