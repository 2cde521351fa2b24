import type { VNode } from 'preact';
import type { Cut } from '../model/cuts.ts';
import type { Arrangement, Place } from './layout.ts';
import { toward } from './message-marks.tsx';

interface NetworkProps {
  readonly arrangement: Arrangement;
  /** The servers, grouped by which of them can reach each other. */
  readonly sides: readonly (readonly string[])[];
  readonly clients: readonly string[];
  readonly cuts: readonly Cut[];
  readonly isRegions: boolean;
}

/** With more cut links than this, only the sides of the partition are drawn. */
const MAX_CUT_LINKS = 12;

/**
 * If the largest side has more nodes than this, it is not drawn, because it would cover the others.
 */
const MAX_MAJORITY = 3;

/** The palette indexes of the sides of a partition, from the largest side on. */
const SIDE_HUES = [7, 1, 4, 3];

/** The background of the diagram: groups, the chain, the sides of a partition and cut links. */
export function NetworkMarks(props: NetworkProps): VNode {
  const { arrangement, sides, clients, cuts, isRegions } = props;
  const { places, boxes, chain } = arrangement;
  const place = (id: string): Place => places.get(id)!;
  const isCut = (a: string, b: string): boolean =>
    cuts.some((cut) => cut.blocks(a, b) || cut.blocks(b, a));
  const isSplit = sides.length > 1;
  // A client belongs to a side if it can reach that side only.
  const sideOf = (client: string): typeof sides =>
    sides.filter((side) => side.some((id) => !isCut(client, id)));
  const areas = sides.map((side) => [
    ...side,
    ...clients.filter((id) => sideOf(id).length === 1 && sideOf(id)[0] === side),
  ]);
  const links = sides.flatMap((side) => [
    ...pairsOf(side),
    ...clients
      .filter((id) => !isSplit || sideOf(id).includes(side))
      .flatMap((id) => side.map((server) => [id, server] as const)),
  ]);
  return (
    <>
      {boxes.map(({ title, ...box }) => (
        <g key={title} class={isRegions ? 'group region' : 'group'}>
          <rect {...box} rx={14} />
          <text x={box.x + 12} y={box.y + 20}>
            {title}
          </text>
        </g>
      ))}
      {chain
        .slice(1)
        .map(
          (id, i) =>
            !isCut(chain[i]!, id) && (
              <path key={id} class="chain-link" d={lineBetween(place(chain[i]!), place(id))} />
            ),
        )}
      {isSplit &&
        areas.map(
          (side, i) =>
            (i > 0 || side.length <= MAX_MAJORITY) && (
              <Side
                key={side.join()}
                hue={SIDE_HUES[i % SIDE_HUES.length]!}
                places={side.map(place)}
              />
            ),
        )}
      {links
        .filter(([a, b]) => isCut(a, b))
        .slice(0, MAX_CUT_LINKS)
        .map(([a, b]) => (
          <g key={`${a} ${b}`} class="cut-link">
            <path d={lineBetween(place(a), place(b))} />
            <text x={(place(a).x + place(b).x) / 2} y={(place(a).y + place(b).y) / 2 + 4}>
              ✕ cut
            </text>
          </g>
        ))}
    </>
  );
}

function pairsOf<T>(items: readonly T[]): (readonly [T, T])[] {
  return items.flatMap((a, i) => items.slice(i + 1).map((b) => [a, b] as const));
}

function lineBetween(a: Place, b: Place): string {
  const [from, to] = [toward(a, b, a.radius + 8), toward(b, a, b.radius + 8)];
  return `M${from.x} ${from.y}L${to.x} ${to.y}`;
}

/** One side of a partition: an island that covers its nodes and the shortest links between them. */
function Side({ places, hue }: { readonly places: readonly Place[]; readonly hue: number }): VNode {
  const bridges = spanningTree(places).map(([a, b]) => `M${a.x} ${a.y}L${b.x} ${b.y}`);
  const layer = (name: string, grow: number): VNode => (
    <g class={name}>
      <path d={bridges.join('')} stroke-width={38 + 2 * grow} />
      {places.map(({ x, y, radius }) => (
        <circle key={`${x} ${y}`} cx={x} cy={y} r={radius + 12 + grow} />
      ))}
    </g>
  );
  return (
    <g class={`side color-${hue}`}>
      {layer('shore', 1.5)}
      {layer('land', 0)}
    </g>
  );
}

/** Returns the edges of a minimum spanning tree, by Prim's algorithm. */
function spanningTree(places: readonly Place[]): (readonly [Place, Place])[] {
  const reached = places.slice(0, 1);
  const edges: (readonly [Place, Place])[] = [];
  const length = ([a, b]: readonly [Place, Place]): number => Math.hypot(a.x - b.x, a.y - b.y);
  while (reached.length < places.length) {
    const rest = places.filter((place) => !reached.includes(place));
    const shortest = reached
      .flatMap((a) => rest.map((b) => [a, b] as const))
      .reduce((a, b) => (length(b) < length(a) ? b : a));
    edges.push(shortest);
    reached.push(shortest[1]);
  }
  return edges;
}
