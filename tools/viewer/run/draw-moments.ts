import { xOf } from '../canvas/frame.ts';
import type { PlacedMoment } from '../model/moments.ts';
import type { DiagramFrame } from './diagram-frame.ts';

const RADIUS_PX = 8;
/** The distance from a node's line down to the centre of a number, in px. */
const BELOW_PX = 12;
/** A number is drawn this far to the left of its event, so that the cursor does not cover it. */
const LEFT_PX = RADIUS_PX + 1;

/** The number of one of the story's events. `x` and `y` are its centre. */
export interface MomentMark {
  readonly number: PlacedMoment['number'];
  readonly x: number;
  readonly y: number;
  readonly eventX: number;
  readonly lineY: number;
}

/** Places the numbers of the story's events below their nodes' lines. */
export function placeMoments(diagram: DiagramFrame): MomentMark[] {
  const { model, laneY, laneTop, laneHeight, width } = diagram;
  const marks: MomentMark[] = [];
  const numbered = model.moments.filter(({ number }) => number !== undefined);
  for (const [node, own] of Map.groupBy(numbered, ({ nodes }) => nodes[0])) {
    const lane = model.lanes.findIndex(({ id }) => id === node);
    const lineY = laneY[lane] ?? NaN;
    if (Number.isNaN(lineY)) continue;
    // The heading of the next section would cover a number that leaves its lane.
    const y = Math.min(lineY + BELOW_PX, laneTop[lane]! + laneHeight[lane]! - RADIUS_PX);
    let free = RADIUS_PX;
    for (const [i, { number, timeUs }] of own.toSorted((a, b) => a.record - b.record).entries()) {
      const eventX = xOf(diagram, timeUs);
      // Events that are close in time would cover each other, so later ones move to the right.
      // At the right edge, the numbers of visible events leave room for those that follow.
      const limit = eventX > width ? Infinity : width - (own.length - i) * (2 * RADIUS_PX + 1);
      if (eventX < 0) continue;
      const first = Math.max(Math.min(eventX - LEFT_PX, limit), free);
      const isOnCursor =
        Math.abs(first - eventX) < RADIUS_PX && eventX + LEFT_PX <= limit + RADIUS_PX;
      const x = isOnCursor ? eventX + LEFT_PX : first;
      free = x + 2 * RADIUS_PX + 1;
      marks.push({ number, x, y, eventX, lineY });
      // A number is higher than a line of text.
      for (const at of [y - 2, y + 2])
        diagram.texts.push({ left: x - RADIUS_PX, right: x + RADIUS_PX, y: at });
    }
  }
  return marks;
}

export function drawMoments(
  { context, palette }: DiagramFrame,
  marks: readonly MomentMark[],
): void {
  context.font = `600 11px ${palette.sans}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const { number, x, y, eventX, lineY } of marks) {
    context.strokeStyle = context.fillStyle = palette.bad;
    context.lineWidth = 1;
    context.beginPath();
    context.moveTo(eventX, lineY);
    context.lineTo(x, y);
    context.stroke();
    context.beginPath();
    context.arc(x, y, RADIUS_PX, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = palette.card;
    context.fillText(String(number), x, y + 0.5);
  }
  context.textAlign = 'left';
}
