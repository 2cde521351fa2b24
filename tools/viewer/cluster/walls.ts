/** Computes the lines that separate the sides of a network partition in the diagram. */
import type { Box, Point } from './layout.ts';

/** A node and its captions, and the index of its side. The largest side has index 0. */
export interface Site {
  /** The boxes of the node and its captions. `x` and `y` are centres. */
  readonly boxes: readonly Box[];
  readonly side: number;
}

export interface Wall {
  /** The polygon on the minority's side of the wall. */
  readonly area: readonly Point[];
  /** The line of the wall. It equals `area` if the wall surrounds its nodes. */
  readonly line: readonly Point[];
  readonly isClosed: boolean;
}

/** The distance from a surrounding wall to the captions inside it, in px. */
const PADDING = 7;
/** The minimum width of the corridor through which a straight wall passes, in px. */
const MIN_CORRIDOR = 4;
/** A corridor of this width is wide enough, so that a vertical or horizontal wall is preferred. */
const WIDE_CORRIDOR = 24;
const DIRECTIONS = 72;

/**
 * Returns one straight wall if a line can separate two sides without touching a caption. Otherwise
 * returns a rectangle around each minority, or around each of its nodes if the rectangle would
 * include a node of another side.
 */
export function wallsOf(sites: readonly Site[], frame: Pick<Box, 'width' | 'height'>): Wall[] {
  const minorities = [...new Set(sites.map(({ side }) => side))].filter((side) => side > 0);
  const straight = minorities.length === 1 ? straightWall(sites, frame) : undefined;
  if (straight !== undefined) return [straight];
  return minorities.flatMap((minority) => {
    const own = sites.filter(({ side }) => side === minority);
    const whole = wallAround(own);
    const [low, , high] = whole.area as [Point, Point, Point];
    const isInside = ({ boxes: [node] }: Site): boolean =>
      Math.abs(node!.x - (low.x + high.x) / 2) < (high.x - low.x + node!.width) / 2 - PADDING &&
      Math.abs(node!.y - (low.y + high.y) / 2) < (high.y - low.y + node!.height) / 2 - PADDING;
    const isMixed = sites.some((site) => site.side !== minority && isInside(site));
    return isMixed ? own.map((site) => wallAround([site])) : [whole];
  });
}

function cornersOf({ x, y, width, height }: Box): Point[] {
  const [left, right, top, bottom] = [x - width / 2, x + width / 2, y - height / 2, y + height / 2];
  return [
    { x: left, y: top },
    { x: right, y: top },
    { x: right, y: bottom },
    { x: left, y: bottom },
  ];
}

function wallAround(sites: readonly Site[]): Wall {
  const corners = sites.flatMap(({ boxes }) => boxes.flatMap(cornersOf));
  const [xs, ys] = [corners.map(({ x }) => x), corners.map(({ y }) => y)];
  const [left, right] = [Math.min(...xs) - PADDING, Math.max(...xs) + PADDING];
  const [top, bottom] = [Math.min(...ys) - PADDING, Math.max(...ys) + PADDING];
  const [x, y] = [(left + right) / 2, (top + bottom) / 2];
  const area = cornersOf({ x, y, width: right - left, height: bottom - top });
  return { area, line: area, isClosed: true };
}

/** Returns the wall in the middle of the widest straight corridor between two sides, if any. */
function straightWall(
  sites: readonly Site[],
  { width, height }: Pick<Box, 'width' | 'height'>,
): Wall | undefined {
  const pointsOf = (isMinority: boolean): Point[] =>
    sites
      .filter(({ side }) => side > 0 === isMinority)
      .flatMap(({ boxes }) => boxes.flatMap(cornersOf));
  const [minority, majority] = [pointsOf(true), pointsOf(false)];
  const [best] = Array.from({ length: DIRECTIONS }, (_, i) => {
    const angle = (2 * Math.PI * i) / DIRECTIONS;
    const depthOf = ({ x, y }: Point): number => x * Math.cos(angle) + y * Math.sin(angle);
    const [near, far] = [Math.max(...minority.map(depthOf)), Math.min(...majority.map(depthOf))];
    const isUpright = i % (DIRECTIONS / 4) === 0 && far - near >= WIDE_CORRIDOR;
    const excess = (point: Point): number => depthOf(point) - (near + far) / 2;
    return { excess, corridor: far - near, score: far - near + (isUpright ? width : 0) };
  }).toSorted((a, b) => b.score - a.score);
  if (!(best!.corridor >= MIN_CORRIDOR && best!.corridor < Infinity)) return undefined;
  // Clip the frame to the minority's side of the wall.
  const frame = cornersOf({ x: width / 2, y: height / 2, width, height });
  const line: Point[] = [];
  const area = frame.flatMap((corner, i) => {
    const next = frame[(i + 1) % frame.length]!;
    const [here, there] = [best!.excess(corner), best!.excess(next)];
    const inside = here <= 0 ? [corner] : [];
    if (here <= 0 === there <= 0) return inside;
    const share = here / (here - there);
    line.push({
      x: corner.x + (next.x - corner.x) * share,
      y: corner.y + (next.y - corner.y) * share,
    });
    return [...inside, line.at(-1)!];
  });
  return line.length === 2 ? { area, line, isClosed: false } : undefined;
}
