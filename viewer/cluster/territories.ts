/** Divides the diagram among the sides of a partition. */
import type { Box, Point } from './layout.ts';

/** The position of a node, and its side. A node that reaches several sides has no side. */
export interface Site extends Point {
  readonly side: number | undefined;
}

export interface Territories {
  /** For each site, the polygon of the points that are nearer to it than to any other site. */
  readonly cells: readonly (readonly Point[])[];
  /** The edges between cells of different sides. */
  readonly walls: readonly (readonly [Point, Point])[];
}

/** A corner of a Voronoi cell, and the neighbouring site across the edge that starts there. */
interface Corner extends Point {
  readonly neighbor?: Site | undefined;
}

/**
 * Computes the Voronoi diagram of the sites. Its cells never overlap, so the sides stay distinct
 * however their nodes are interleaved, and every link between two sides crosses a wall.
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

/** Removes the part of a convex cell that is nearer to `other` than to `site`. */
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
