/** Divides the diagram into one area for each side of a network partition. */
import type { Box, Point } from './layout.ts';

/** A node's position, and its side of the network partition, unless it reaches several sides. */
export interface Site extends Point {
  readonly side: number | undefined;
}

export interface Territories {
  /** The Voronoi cell of each node: the polygon of points nearer to it than to any other node. */
  readonly cells: readonly (readonly Point[])[];
  /** The line segments that separate nodes on different sides of the network partition. */
  readonly walls: readonly (readonly [Point, Point])[];
}

/**
 * A corner of a node's Voronoi cell, and the neighbouring node across the edge that starts there.
 */
interface Corner extends Point {
  readonly neighbor?: Site | undefined;
}

/**
 * Computes the Voronoi diagram of the nodes' positions, in order to draw a network partition.
 * Voronoi cells never overlap, so the areas of the partition's sides are disjoint even if their
 * nodes are interleaved on screen.
 */
export function territoriesOf(
  sites: readonly Site[],
  { width, height }: Pick<Box, 'width' | 'height'>,
): Territories {
  const frame: readonly Corner[] = [
    { x: 0, y: 0 },
    { x: width, y: 0 },
    { x: width, y: height },
    { x: 0, y: height },
  ];
  const cells = sites.map((site) =>
    sites.reduce((cell, other) => (other === site ? cell : clipCell(cell, site, other)), frame),
  );
  const walls = cells.flatMap((cell, i) =>
    cell.flatMap((corner, k) => {
      const isWall = (sites[i]!.side ?? Infinity) < (corner.neighbor?.side ?? -1);
      return isWall ? [[corner, cell[(k + 1) % cell.length]!] as const] : [];
    }),
  );
  return { cells, walls };
}

/** Removes the part of a convex polygon that is nearer to the point `other` than to `site`. */
function clipCell(cell: readonly Corner[], site: Site, other: Site): Corner[] {
  const excess = ({ x, y }: Point): number =>
    (x - (site.x + other.x) / 2) * (other.x - site.x) +
    (y - (site.y + other.y) / 2) * (other.y - site.y);
  return cell.flatMap((corner, i) => {
    const next = cell[(i + 1) % cell.length]!;
    const [here, there] = [excess(corner), excess(next)];
    if (here <= 0 === there <= 0) return here <= 0 ? [corner] : [];
    const share = here / (here - there);
    const x = corner.x + (next.x - corner.x) * share;
    const y = corner.y + (next.y - corner.y) * share;
    return here <= 0 ? [corner, { x, y, neighbor: other }] : [{ x, y, neighbor: corner.neighbor }];
  });
}
