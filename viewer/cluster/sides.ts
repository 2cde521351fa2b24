/** Assigns nodes to regions and to the sides of a partition, and places clients near their own. */
import { sidesOf, type Cut } from '../model/cuts.ts';
import type { Arrangement, Place, Point } from './layout.ts';
import type { Scene } from './scene.ts';

/** The distance from a server at which a client that is cut off with it is drawn, in px. */
const DISTANCE = 185;
/** The minimum distances of such a client from other nodes and from the diagram's edge, in px. */
const MIN_GAP = 90;
const MARGIN = 46;

/** Returns the group of the server that each client reaches with the lowest latency. */
export function homeGroupsOf({ servers, messages, model }: Scene): Map<string, string | undefined> {
  const groups = new Map(servers.map(({ id, group }) => [id, group]));
  const latencyOf = (flight: number): number =>
    model.flights.untilUs[flight]! - model.flights.fromUs[flight]!;
  const slowestFirst = messages
    .filter(({ from, to, fate }) => !groups.has(from) && groups.has(to) && fate === 'delivered')
    .toSorted((a, b) => latencyOf(b.flight) - latencyOf(a.flight));
  return new Map(slowestFirst.map(({ from, to }) => [from, groups.get(to)]));
}

/** With more cut links than this, a partition is drawn as a wall even if some nodes bridge it. */
const MAX_BRIDGED_LINKS = 4;

/** Returns the sides to draw. Servers that bridge a large partition are on none of them. */
export function drawnSidesOf(servers: readonly string[], cuts: readonly Cut[]): string[][] {
  const sides = sidesOf(servers, cuts);
  const cutCounts = servers.map(
    (a) => servers.filter((b) => a !== b && cuts.some((cut) => cut.blocks(a, b))).length,
  );
  const links = cutCounts.reduce((sum, count) => sum + count, 0) / 2;
  if (sides.length > 1 || links <= MAX_BRIDGED_LINKS) return sides;
  const unbridged = sidesOf(
    servers.filter((_, i) => cutCounts[i]! > 0),
    cuts,
  );
  return unbridged.length > 1 ? unbridged : sides;
}

/** Returns the side of each server, and of each client that can reach exactly one side. */
export function sideIndexesOf(
  sides: readonly (readonly string[])[],
  clients: readonly string[],
  cuts: readonly Cut[],
): Map<string, number> {
  const indexes = new Map(sides.flatMap((side, i) => side.map((id) => [id, i])));
  for (const client of clients) {
    const isReached = (id: string): boolean =>
      !cuts.some((cut) => cut.blocks(client, id) || cut.blocks(id, client));
    const reached = sides.filter((side) => side.some(isReached));
    if (reached.length === 1) indexes.set(client, sides.indexOf(reached[0]!));
  }
  return indexes;
}

/**
 * Moves each client that is cut off with a minority next to a server of its side, if there is room.
 * One wall can then enclose the whole side.
 */
export function gatherSides(
  arrangement: Arrangement,
  clients: readonly string[],
  sides: ReadonlyMap<string, number>,
): Arrangement {
  const { width, height } = arrangement;
  const places = new Map(arrangement.places);
  const distanceTo = (point: Point, others: readonly Place[]): number =>
    Math.min(...others.map(({ x, y }) => Math.hypot(x - point.x, y - point.y)));
  for (const client of clients.filter((id) => (sides.get(id) ?? 0) > 0)) {
    const placesWhere = (matches: (id: string) => boolean): Place[] =>
      [...places].filter(([id]) => id !== client && matches(id)).map(([, place]) => place);
    const isOwn = (id: string): boolean => sides.get(id) === sides.get(client);
    const own = placesWhere((id) => isOwn(id) && !clients.includes(id));
    const foreign = placesWhere((id) => !isOwn(id));
    const place = places.get(client)!;
    const foreignServers = placesWhere((id) => !isOwn(id) && !clients.includes(id));
    const isInFront = (point: Point): boolean =>
      distanceTo(point, own) < distanceTo(point, foreignServers);
    if (isInFront(place)) continue;
    // Prefer to exchange places with a client that is in front of the side.
    const other = clients.find((id) => !((sides.get(id) ?? 0) > 0) && isInFront(places.get(id)!));
    if (other !== undefined) {
      places.set(client, places.get(other)!).set(other, place);
      continue;
    }
    const [best] = own
      .flatMap(({ x, y }) =>
        Array.from({ length: 24 }, (_, i) => ({
          x: x + DISTANCE * Math.cos((i * Math.PI) / 12),
          y: y + DISTANCE * Math.sin((i * Math.PI) / 12),
        })),
      )
      .filter(({ x, y }) => Math.min(x, y, width - x, height - y) >= MARGIN)
      .filter(
        (point) =>
          distanceTo(
            point,
            placesWhere(() => true),
          ) >= MIN_GAP,
      )
      .toSorted((a, b) => distanceTo(b, foreign) - distanceTo(a, foreign));
    if (best !== undefined) places.set(client, { ...place, ...best });
  }
  return { ...arrangement, places };
}
