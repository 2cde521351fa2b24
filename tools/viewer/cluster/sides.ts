/**
 * Works out which region each client is in, and which side of a network partition each node is on.
 * Also repositions clients so that each is drawn next to the servers that it can reach.
 */
import { sidesOf, type Cut } from '../../../framework/report/trace/cuts.ts';
import type { Arrangement, Place, Point } from './layout.ts';
import type { Scene } from './scene.ts';

/** The distance in px at which a client is drawn from a server on its side of a partition. */
const DISTANCE = 185;
/**
 * When a client is repositioned during a partition, it stays this many px away from other nodes.
 */
const MIN_GAP = 90;
/** When a client is repositioned during a partition, it stays this many px inside the diagram. */
const MARGIN = 46;

/** Maps each client to its home region: the group of the server with the lowest latency to it. */
export function homeGroupsOf({ servers, messages, model }: Scene): Map<string, string | undefined> {
  const groups = new Map(servers.map(({ id, group }) => [id, group]));
  const latencyOf = (flight: number): number =>
    model.flights.untilUs[flight]! - model.flights.fromUs[flight]!;
  const slowestFirst = messages
    .filter(({ from, to, fate }) => !groups.has(from) && groups.has(to) && fate === 'delivered')
    .toSorted((a, b) => latencyOf(b.flight) - latencyOf(a.flight));
  return new Map(slowestFirst.map(({ from, to }) => [from, groups.get(to)]));
}

/**
 * In a partial partition, some server still reaches both sides. Such a partition is drawn as a
 * dividing line if it cuts more links than this. Otherwise each cut link is drawn separately.
 */
const MAX_BRIDGED_LINKS = 4;

/**
 * Groups the servers into the sides of a partition. In a partial partition that cuts many links, a
 * server that still reaches both sides is left out of both.
 */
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

/**
 * Maps each node to the index of its side of a network partition. A client has an entry only if it
 * can reach exactly one side.
 */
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
 * Repositions each client on the minority side of a network partition, so that it is drawn next to
 * a server that it can reach. A single dividing line can then separate the minority from the rest.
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
    // First try to swap positions with a client that is not in a minority, but is currently drawn
    // near this client's servers.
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
