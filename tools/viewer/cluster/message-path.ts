/** The geometry of a message's arrow, and the search for a free spot for its label. */
import type { Box, Place, Point } from './layout.ts';

export interface Path {
  /** SVG path data for the line and for its arrowhead. */
  readonly line: string;
  readonly head: string;
  at(share: number): Point;
}

/**
 * The candidate curvatures of a message's arrow. Each is the sideways offset of the curve's control
 * point in px, and positive values bend to the right of the direction of travel.
 */
const BENDS = [26, 80, -70, 135, -130, 190, -190];
/** The extra sideways offset, in px, that separates parallel arrows between the same two nodes. */
const LANE_BEND = 100;
/** The number of points at which a curve is tested for obstacles. */
const SAMPLES = 32;

/** A node at one end of an arrow. `boxes` are those of the node and its captions. */
export interface End extends Place {
  readonly boxes: readonly Box[];
}

/**
 * Returns the curve of a message's arrow between two nodes. The curve bends to its right, so that a
 * request and its reply do not overlap. It bends further, or to the left, if another node or a
 * caption is in the way.
 * @param obstacles the boxes of all nodes, captions and titles
 * @param lane the extra bend, in multiples of `LANE_BEND`, that keeps parallel arrows apart
 */
export function pathOf(
  [from, to]: readonly [End, End],
  obstacles: readonly Box[],
  frame: Pick<Box, 'width' | 'height'>,
  lane: number,
): Path {
  const others = obstacles.filter((box) => !from.boxes.includes(box) && !to.boxes.includes(box));
  const isBlocked = (point: Point): boolean =>
    Math.min(point.x, point.y, frame.width - point.x, frame.height - point.y) < 0 ||
    others.some((box) => contains(box, point));
  // If the nodes are too close for a label to fit between them, the arrow needs a wider curve.
  const isShort = Math.hypot(to.x - from.x, to.y - from.y) < from.radius + to.radius + 110;
  const extra = lane * LANE_BEND + (isShort ? 70 : 0);
  const bends = BENDS.map((bend) => bend + Math.sign(bend) * extra);
  // For the second arrow between the same two nodes, also try a bend to the left.
  if (lane === 1) bends.splice(1, 0, -45);
  // Between neighbouring nodes in a row, curve the arrows of both directions above the nodes,
  // because the nodes' captions are below them.
  if (isShort && from.y === to.y && from.isCaptionAbove !== true) {
    bends.unshift(to.x > from.x ? -26 - extra : 70 + extra);
  }
  let best: { path: Path; blocked: number } | undefined;
  for (const bend of bends) {
    const path = curveOf(from, to, bend);
    let blocked = 0;
    for (let i = 1; i < SAMPLES; i++) if (isBlocked(path.at(i / SAMPLES))) blocked++;
    if (best === undefined || blocked < best.blocked) best = { path, blocked };
    if (blocked === 0) break;
  }
  return best!.path;
}

function contains(box: Box, { x, y }: Point): boolean {
  return Math.abs(x - box.x) < box.width / 2 + 2 && Math.abs(y - box.y) < box.height / 2 + 2;
}

/** Returns true if a point is within `margin` of a node's outline, or on one of its captions. */
function covers(
  { x, y, radius, boxes: [node, ...captions] }: End,
  point: Point,
  margin: number,
): boolean {
  const stretch = (node!.width - node!.height) / 2;
  const distance = Math.hypot(Math.max(0, Math.abs(point.x - x) - stretch), point.y - y);
  return distance < radius + margin || captions.some((box) => contains(box, point));
}

/** Returns the part of a quadratic curve between two centres that is clear of both nodes. */
function curveOf(from: End, to: End, bend: number): Path {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const control = { x: (from.x + to.x) / 2 - dy * bend, y: (from.y + to.y) / 2 + dx * bend };
  // The polar form of the curve. It gives the point at `t` if `u` equals `t`, and otherwise the
  // control point of the part from `t` to `u`.
  const blend = (t: number, u: number): Point => {
    const along = (axis: 'x' | 'y'): number =>
      (1 - t) * (1 - u) * from[axis] + (t + u - 2 * t * u) * control[axis] + t * u * to[axis];
    return { x: along('x'), y: along('y') };
  };
  // Walk from the middle of the curve toward each node, until the node or its caption is reached.
  const step = 2 / length;
  let [first, last] = [0.45, 0.55];
  while (first > step && !covers(from, blend(first, first), 5)) first -= step;
  while (last < 1 - step && !covers(to, blend(last, last), 9)) last += step;
  const [start, middle, end] = [blend(first, first), blend(first, last), blend(last, last)];
  const back = toward(end, middle, 10);
  const [wingX, wingY] = [(end.y - back.y) * 0.45, (back.x - end.x) * 0.45];
  const wings = `${back.x + wingX} ${back.y + wingY} ${back.x - wingX} ${back.y - wingY}`;
  return {
    line: `M${start.x} ${start.y}Q${middle.x} ${middle.y} ${back.x} ${back.y}`,
    head: `M${end.x} ${end.y} ${wings}Z`,
    at: (share) => blend(first + (last - first) * share, first + (last - first) * share),
  };
}

/** Returns the point at a distance from `from`, in the direction of `to`. */
export function toward(from: Point, to: Point, distance: number): Point {
  const share = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** Returns the area that a box shares with other boxes. `x` and `y` are the boxes' centres. */
export function overlapOf(box: Box, others: readonly Box[]): number {
  return others.reduce((sum, other) => {
    const across = (box.width + other.width) / 2 + 2 - Math.abs(box.x - other.x);
    const down = (box.height + other.height) / 2 + 2 - Math.abs(box.y - other.y);
    return sum + Math.max(0, across) * Math.max(0, down);
  }, 0);
}

/**
 * Returns candidate positions for a message's label, best first. The best are centred on the arrow,
 * next come those that touch the arrow with one end, and last those above or below it.
 * @param share the preferred position along the arrow, from 0 (sender) to 1 (receiver)
 */
export function spotsAlong(path: Path, share: number, size: Omit<Box, 'x' | 'y'>): Point[] {
  const onPath = Array.from({ length: 15 }, (_, i) => 0.15 + i * 0.05)
    .toSorted((a, b) => Math.abs(a - share) - Math.abs(b - share))
    .map((t) => path.at(t));
  const shifted = (dx: number, dy: number): Point[] =>
    onPath.flatMap(({ x, y }) => [
      { x: x + dx, y: y + dy },
      { x: x - dx, y: y - dy },
    ]);
  return [
    ...onPath,
    ...shifted(size.width / 2 - 10, 0),
    ...[0.6, 1.4, 2.2].flatMap((rows) => shifted(0, -rows * size.height)),
    ...shifted(size.width / 2 + 6, 0),
  ];
}
