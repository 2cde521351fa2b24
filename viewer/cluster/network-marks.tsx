import type { VNode } from 'preact';
import type { Cut } from '../model/cuts.ts';
import { overlapOf, toward } from './message-path.ts';
import type { Arrangement, Box, Place, Point } from './layout.ts';
import { territoriesOf, type Site } from './territories.ts';

/** The screen positions of the nodes, and the partitions and cut links that are in effect. */
export interface Network {
  readonly arrangement: Arrangement;
  /** The sides of the network partition. Each side lists servers that can reach each other. */
  readonly sides: readonly (readonly string[])[];
  /** Maps a node's ID to its index in `sides`. A node that reaches several sides has no entry. */
  readonly sideIndexes: ReadonlyMap<string, number>;
  readonly clients: readonly string[];
  readonly cuts: readonly Cut[];
  readonly isRegions: boolean;
}

interface NetworkProps extends Network {
  /** The boxes of nodes and captions, which the label of a network partition should not cover. */
  readonly obstacles: readonly Box[];
}

/** If more links than this are cut, the diagram shows the partition but not each cut link. */
const MAX_CUT_LINKS = 12;

/** The colours (palette indexes) of the sides of a network partition, largest side first. */
const SIDE_HUES = [0, 1, 2, 3];

/**
 * Draws the diagram's background: replica groups, a replication chain, partitions and cut links.
 */
export function NetworkMarks(props: NetworkProps): VNode {
  const { arrangement, sides, clients, cuts, isRegions } = props;
  const { places, boxes, chain } = arrangement;
  const place = (id: string): Place => places.get(id)!;
  const isCut = (a: string, b: string): boolean =>
    cuts.some((cut) => cut.blocks(a, b) || cut.blocks(b, a));
  const isSplit = sides.length > 1;
  const links = sides.flatMap((side) => [
    ...pairsOf(side),
    ...clients
      .filter((id) => !isSplit || side.some((server) => !isCut(id, server)))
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
      {isSplit && <Partition {...props} />}
      {links
        .filter(([a, b]) => isCut(a, b))
        .slice(0, MAX_CUT_LINKS)
        .map(([a, b]) => (
          <g key={`${a} ${b}`} class="cut-link">
            <path d={lineBetween(place(a), place(b))} />
            <text
              x={0.56 * place(a).x + 0.44 * place(b).x}
              y={0.56 * place(a).y + 0.44 * place(b).y + 4}
            >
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

/** Draws a network partition as a tinted area behind each side's nodes, with lines between them. */
function Partition(props: NetworkProps): VNode {
  const { arrangement, sides, sideIndexes, clients, obstacles } = props;
  const { places, width } = arrangement;
  // Unless the partition confines some client to one side, leave the row of clients untinted.
  const isOpen = clients.length > 0 && !clients.some((id) => sideIndexes.has(id));
  const height = isOpen ? places.get(clients[0]!)!.y - 40 : arrangement.height;
  const sites = [...places]
    .filter(([id]) => !isOpen || !clients.includes(id))
    .map(([id, { x, y }]): Site => ({ x, y, side: sideIndexes.get(id) }));
  const { cells, walls } = territoriesOf(sites, { width, height });
  const lineOf = (points: readonly Point[]): string =>
    `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`;
  // Put the partition's label far from the centre and from the clients, to avoid most arrows.
  const remoteness = ({ x, y }: Point): number => Math.hypot(x - width / 2, y - height * 0.8);
  const [label] = walls
    .flatMap(([a, b]) =>
      [0.1, 0.3, 0.5, 0.7, 0.9].map((t) => ({
        x: a.x + (b.x - a.x) * t,
        y: a.y + (b.y - a.y) * t,
      })),
    )
    .filter(({ x, y }) => Math.min(x - 40, width - x - 40, y - 12, height - y - 12) > 0)
    .filter((point) => overlapOf({ ...point, width: 76, height: 20 }, obstacles) === 0)
    .toSorted((a, b) => remoteness(b) - remoteness(a));
  return (
    <>
      {Array.from({ length: sides.length }, (_, side) => (
        <path
          key={side}
          class={`side color-${SIDE_HUES[side % SIDE_HUES.length]}`}
          d={cells.map((cell, i) => (sites[i]!.side === side ? lineOf(cell) : '')).join('')}
        />
      ))}
      {isOpen && (
        <text class="wall-note" x={4} y={height + 14}>
          {sides.length === 2 ? 'Clients reach both sides.' : 'Clients reach several sides.'}
        </text>
      )}
      <g class="wall">
        <path d={walls.map(lineOf).join('')} />
        {label !== undefined && (
          <g transform={`translate(${label.x} ${label.y})`}>
            <rect x={-38} y={-10} width={76} height={20} rx={4} />
            <text y={4}>partition</text>
          </g>
        )}
      </g>
    </>
  );
}
