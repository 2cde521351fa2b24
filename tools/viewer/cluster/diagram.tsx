import type { VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { NodeLook } from '../../../framework/pack/cluster-view.ts';
import type { ClusterNode } from '../../../framework/report/cluster/cluster-data.ts';
import { useStore } from '../app/hooks.ts';
import { drawnSidesOf, gatherSides, homeGroupsOf, sideIndexesOf } from './sides.ts';
import { textWidth, useSize } from './drawing.ts';
import { ringsOf, visibleMessages } from './emphasis.ts';
import { arrange, type Box, type Point } from './layout.ts';
import { MessageMarks } from './message-marks.tsx';
import type { DrawnMessage } from './messages.ts';
import { NetworkMarks, partitionShapeOf, type Network } from './network-marks.tsx';
import { boxesOf, NodeMark, type NodeProps } from './member-mark.tsx';
import type { Player } from './player.ts';

/** Something in the diagram that the user has clicked. */
export type Picked = { readonly node: string } | { readonly message: DrawnMessage };

interface DiagramProps {
  readonly player: Player;
  readonly onPick: (picked: Picked, target: Element) => void;
}

/** The width, height and area that the layout needs at least, in px and px². */
const LAYOUT = { width: 560, height: 400, area: 560 * 480 } as const;
/** In a small frame, the layout gets less room instead of text that is smaller than this. */
const MIN_ZOOM = 0.85;

function zoomOf({ width, height }: Pick<Box, 'width' | 'height'>): number {
  const byArea = Math.sqrt((width * height) / LAYOUT.area);
  return Math.max(MIN_ZOOM, Math.min(width / LAYOUT.width, height / LAYOUT.height, byArea));
}

/** Draws the cluster's nodes and in-flight messages at the current playback time. */
export function Diagram({ player, onPick }: DiagramProps): VNode {
  useStore(player.store, 'position', 'revision', 'names', 'emphasis', 'isPlaying');
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const { scene, record } = player;
  const { servers, clients } = scene;
  // The diagram is laid out in a small area, and then magnified to fill its frame.
  const zoom = zoomOf(size);
  const network = useNetwork(player, size.width / zoom, size.height / zoom);
  const { arrangement, sides, sideIndexes } = network;
  const rings = ringsOf(player);
  const { width, height, places } = arrangement;
  const nodes = [...servers, ...clients].map((node): NodeProps => {
    const { id, isClient } = node;
    return {
      id,
      name: player.named(id),
      isClient,
      place: places.get(id)!,
      look: nodeLook(player, node),
      status: scene.statusAfter(id, record),
      isIsolated:
        sides.length > 1 &&
        sides.some((side) => side.join() === id) &&
        servers.every((one) => sideIndexes.has(one.id)),
      nowMs: player.cursorUs / 1000,
      ring: rings.get(id),
      width,
      onPick: (target) => onPick({ node: id }, target),
    };
  });
  const nodeBoxes = new Map(nodes.map((node) => [node.id, boxesOf(node)]));
  const named = (text: string): string => player.named(text);
  // Captions change often during playback. Ignore that, so that the wall does not jitter.
  const { emphasis, names, isPlaying } = player.state;
  const wallInputs = [arrangement, emphasis, names, isPlaying];
  const partition = useMemo(() => partitionShapeOf(network, nodeBoxes), wallInputs);
  const background = useMemo(
    () => <NetworkMarks {...network} {...{ partition, named }} />,
    [arrangement, partition, names],
  );
  const obstacles = [
    ...[...nodeBoxes.values()].flat(),
    ...arrangement.boxes.map((group) => titleBoxOf(group, named(group.title))),
    ...(partition?.label ? [partition.label] : []),
  ];
  return (
    <div class="cluster-frame" ref={frame}>
      {size.width > 0 && (
        <svg class="cluster" viewBox={`0 0 ${width} ${height}`} role="group" aria-label="Nodes">
          {background}
          <MessageMarks
            visible={visibleMessages(player)}
            arrangement={arrangement}
            obstacles={obstacles}
            nodeBoxes={nodeBoxes}
            isStill={!player.state.isPlaying}
            named={named}
            onPick={(message, target) => onPick({ message }, target)}
          >
            {nodes.map((node) => (
              <NodeMark key={node.id} {...node} />
            ))}
          </MessageMarks>
        </svg>
      )}
    </div>
  );
}

/** Returns the box of the title in the corner of a group of servers. `x` and `y` are its centre. */
function titleBoxOf({ x, y }: Point, title: string): Box {
  const width = textWidth(title, 13);
  return { x: x + 12 + width / 2, y: y + 16, width, height: 14 };
}

/** Returns the nodes' screen positions and the network faults at the current playback time. */
function useNetwork(player: Player, width: number, height: number): Network {
  const { scene, record } = player;
  const { servers, clients, cluster } = scene;
  const placeable = servers.map((node) => ({ ...node, place: nodeLook(player, node).place }));
  const [serverIds, clientIds] = [servers.map(({ id }) => id), clients.map(({ id }) => id)];
  const isRegions = cluster.layout === 'regions';
  const homes = useMemo(() => (isRegions ? homeGroupsOf(scene) : undefined), [scene]);
  const cuts = scene.cutsAfter(record);
  const cutIds = cuts.map(({ fault }) => fault.id).join();
  const sides = useMemo(() => drawnSidesOf(serverIds, cuts), [scene, cutIds]);
  const sideIndexes = useMemo(() => sideIndexesOf(sides, clientIds, cuts), [sides]);
  const arrangement = useMemo(() => {
    const homed = clientIds.map((id) => ({ id, group: homes?.get(id) }));
    const arranged = arrange(cluster.layout, placeable, homed, { width, height });
    return gatherSides(arranged, clientIds, sideIndexes);
  }, [sides, width, height, placeable.map(({ place }) => place).join()]);
  return { arrangement, cuts, sides, sideIndexes, isRegions, clients: clientIds };
}

/**
 * Returns a node's appearance. If a client reports no role, its caption says if it is waiting.
 */
function nodeLook(player: Player, { id, isClient, looks }: ClusterNode): NodeLook {
  const { scene, record, cursorUs } = player;
  const look = scene.valueAfter<NodeLook>(looks, record) ?? {};
  const name = player.named(id);
  const detail = look.detail && player.named(look.detail);
  // Omit a caption that only repeats the node's name.
  const withRole = (role: string | undefined): NodeLook => {
    const caption = role && player.named(role);
    return {
      ...look,
      detail,
      role: caption?.toLowerCase() === name.toLowerCase() ? undefined : caption,
    };
  };
  if (look.role !== undefined || !isClient) return withRole(look.role);
  const operation = scene.model.operations.all.findLast(
    ({ client, fromUs }) => client === id && fromUs <= cursorUs,
  );
  const isPending = operation !== undefined && (operation.line.completedUs ?? Infinity) > cursorUs;
  return withRole(isPending ? 'waiting' : 'client');
}
