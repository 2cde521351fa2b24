import type { VNode } from 'preact';
import type { Cut } from '../../../framework/report/trace/cuts.ts';
import { listText } from './narration.ts';
import { overlapOf, toward } from './message-path.ts';
import type { Arrangement, Box, Place, Point } from './layout.ts';
import { wallsOf, type Wall } from './walls.ts';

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

/** The walls of a network partition, and their texts. */
interface PartitionShape {
  readonly walls: readonly Wall[];
  /** The box of the label "partition", if there is room for it. `x` and `y` are its centre. */
  readonly label: Box | undefined;
  /** The names of the nodes that the partition does not confine to one side. */
  readonly bridges: readonly string[];
}

interface NetworkProps extends Network {
  /** Undefined if the network is not partitioned. */
  readonly partition: PartitionShape | undefined;
  readonly named: (text: string) => string;
}

const LABEL = { width: 76, height: 20 } as const;

/** If more links than this are cut, the diagram shows the partition but not each cut link. */
const MAX_CUT_LINKS = 12;

/** On a phone, a note names this many one-way cuts, because their labels would overlap. */
const MAX_NAMED_CUTS = 4;

/**
 * Draws the diagram's background: replica groups, a replication chain, partitions and cut links.
 */
export function NetworkMarks(props: NetworkProps): VNode {
  const { arrangement, sides, clients, cuts, isRegions } = props;
  const { places, boxes, chain } = arrangement;
  const place = (id: string): Place => places.get(id)!;
  const blocks = (a: string, b: string): boolean => cuts.some((cut) => cut.blocks(a, b));
  const isCut = (a: string, b: string): boolean => blocks(a, b) || blocks(b, a);
  const labelOf = (a: string, b: string): string => {
    if (!blocks(a, b)) return labelOf(b, a);
    return blocks(b, a) ? 'cut' : props.named(`${a} → ${b}`);
  };
  const isSplit = sides.length > 1;
  const links = sides.flatMap((side) => [
    ...pairsOf(side),
    ...clients
      .filter((id) => !isSplit || side.some((server) => !isCut(id, server)))
      .flatMap((id) => side.map((server) => [id, server] as const)),
  ]);
  const cut = links.filter(([a, b]) => isCut(a, b)).slice(0, MAX_CUT_LINKS);
  const oneWay = cut.filter(([a, b]) => blocks(a, b) !== blocks(b, a));
  return (
    <>
      {boxes.map(({ title, ...box }) => (
        <g key={title} class={isRegions ? 'group region' : 'group'}>
          <rect {...box} rx={14} />
          <text x={box.x + 12} y={box.y + 20}>
            {props.named(title)}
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
      {props.partition && <Partition {...props} {...props.partition} />}
      {cut.map(([a, b]) => (
        <g key={`${a} ${b}`} class="cut-link">
          <path d={lineBetween(place(a), place(b))} />
          <text
            x={0.56 * place(a).x + 0.44 * place(b).x}
            y={0.56 * place(a).y + 0.44 * place(b).y + 4}
          >
            <tspan>✕</tspan>
            <tspan class="cut-label"> {labelOf(a, b)}</tspan>
          </text>
        </g>
      ))}
      {oneWay.length > 0 && (
        <text class="wall-note cut-note" x={4} y={arrangement.height + (isSplit ? -4 : 10)}>
          Cut one way:{' '}
          {oneWay
            .slice(0, MAX_NAMED_CUTS)
            .map(([a, b]) => labelOf(a, b))
            .join(', ')}
          {oneWay.length > MAX_NAMED_CUTS && ', …'}
        </text>
      )}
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

/**
 * Returns the shape of the network's partition, or undefined if there is none.
 * @param nodeBoxes the boxes of each node and its captions, by node ID
 */
export function partitionShapeOf(
  { arrangement, sides, sideIndexes, clients }: Network,
  nodeBoxes: ReadonlyMap<string, readonly Box[]>,
): PartitionShape | undefined {
  if (sides.length <= 1) return undefined;
  const { places, width } = arrangement;
  // Unless the partition confines some client to one side, the wall ends above the row of clients.
  const isOpen = clients.length > 0 && !clients.some((id) => sideIndexes.has(id));
  const height = isOpen ? places.get(clients[0]!)!.y - 40 : arrangement.height;
  const sites = [...sideIndexes].map(([id, side]) => ({ side, boxes: nodeBoxes.get(id)! }));
  const walls = wallsOf(sites, { width, height });
  const label = labelPlace(walls, [...nodeBoxes.values()].flat(), { width, height });
  const unconfined = [...places.keys()].filter(
    (id) => !sideIndexes.has(id) && !(isOpen && clients.includes(id)),
  );
  return {
    walls,
    label: label && { ...label, ...LABEL },
    bridges: [...(isOpen ? ['Clients'] : []), ...unconfined],
  };
}

/** Draws a network partition as dashed walls, and tints the smaller sides. */
function Partition({
  arrangement,
  sides,
  walls,
  label,
  bridges,
  named,
}: NetworkProps & PartitionShape): VNode {
  const reach = sides.length === 2 ? 'both sides' : 'several sides';
  return (
    <>
      {walls.map(({ area, line, isClosed }, i) => (
        <g key={i} class="wall">
          <path class="side" d={`${lineOf(area)}Z`} />
          <path d={lineOf(line) + (isClosed ? 'Z' : '')} />
        </g>
      ))}
      {bridges.length > 0 && (
        <text class="wall-note" x={4} y={arrangement.height + 10}>
          {`${named(listText(bridges))} can reach ${reach}.`}
        </text>
      )}
      {label !== undefined && (
        <g class="wall" transform={`translate(${label.x} ${label.y})`}>
          <rect x={-LABEL.width / 2} y={-LABEL.height / 2} {...LABEL} rx={4} />
          <text y={4}>partition</text>
        </g>
      )}
    </>
  );
}

function lineOf(points: readonly Point[]): string {
  return `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`;
}

/** Returns a free point on a wall, far from the centre and the clients, where most arrows are. */
function labelPlace(
  walls: readonly Wall[],
  obstacles: readonly Box[],
  { width, height }: Pick<Box, 'width' | 'height'>,
): Point | undefined {
  const remoteness = ({ x, y }: Point): number => Math.hypot(x - width / 2, y - height * 0.8);
  return walls
    .flatMap(({ line }) => line.map((a, i) => [a, line[(i + 1) % line.length]!] as const))
    .flatMap(([a, b]) =>
      [0.04, 0.1, 0.3, 0.5].map((t) => ({ x: a.x + (b.x - a.x) * t, y: a.y + (b.y - a.y) * t })),
    )
    .filter(({ x, y }) => Math.min(x - 40, width - x - 40, y - 12, height - y - 12) > 0)
    .filter((point) => overlapOf({ ...point, ...LABEL }, obstacles) === 0)
    .toSorted((a, b) => remoteness(b) - remoteness(a))[0];
}
