import type { VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { NodeLook } from '../../harness/define/cluster-view.ts';
import type { ClusterNode } from '../../report/cluster/cluster-data.ts';
import { useStore } from '../app/hooks.ts';
import { operationText } from '../model/operations.ts';
import { drawnSidesOf, gatherSides, homeGroupsOf, sideIndexesOf } from './sides.ts';
import { textWidth, useSize } from './drawing.ts';
import { ringsOf, visibleMessages } from './emphasis.ts';
import { arrange, type Box } from './layout.ts';
import { MessageMarks } from './message-marks.tsx';
import type { DrawnMessage } from './messages.ts';
import { NetworkMarks, type Network } from './network-marks.tsx';
import { boxesOf, NodeMark, type NodeProps } from './member-mark.tsx';
import type { Player } from './player.ts';

/** Something in the diagram that the user has clicked. */
export type Picked = { readonly node: string } | { readonly message: DrawnMessage };

interface DiagramProps {
  readonly player: Player;
  /** If undefined, nodes and messages cannot be clicked. */
  readonly onPick: ((picked: Picked, target: Element) => void) | undefined;
}

/** Draws the cluster's nodes and in-flight messages at the current playback time. */
export function Diagram({ player, onPick }: DiagramProps): VNode {
  useStore(player.store, 'position', 'revision', 'names', 'emphasis', 'isPlaying');
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const { scene, record } = player;
  const { servers, clients } = scene;
  const network = useNetwork(player, size);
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
      onPick: onPick && ((target) => onPick({ node: id }, target)),
    };
  });
  const titles = arrangement.boxes.map(({ x, y, title }) => {
    const length = textWidth(title, 13);
    return { x: x + 12 + length / 2, y: y + 16, width: length, height: 14 };
  });
  const obstacles = [...nodes.flatMap(boxesOf), ...titles];
  const background = useMemo(
    () => <NetworkMarks {...network} obstacles={obstacles} />,
    [arrangement, player.state.emphasis],
  );
  return (
    <div class="cluster-frame" ref={frame}>
      {size.width > 0 && (
        <svg class="cluster" viewBox={`0 0 ${width} ${height}`} role="group" aria-label="Nodes">
          {background}
          <MessageMarks
            visible={visibleMessages(player)}
            arrangement={arrangement}
            obstacles={obstacles}
            isStill={!player.state.isPlaying}
            named={(text) => player.named(text)}
            onPick={onPick && ((message, target) => onPick({ message }, target))}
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

/** Returns the nodes' screen positions and the network faults at the current playback time. */
function useNetwork(player: Player, size: Pick<Box, 'width' | 'height'>): Network {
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
    return gatherSides(arrange(cluster.layout, placeable, homed, size), clientIds, sideIndexes);
  }, [sides, size, placeable.map(({ place }) => place).join()]);
  return { arrangement, cuts, sides, sideIndexes, isRegions, clients: clientIds };
}

/**
 * Returns a node's appearance. If a client reports no role, its caption is its pending operation.
 */
function nodeLook(player: Player, { id, isClient, looks }: ClusterNode): NodeLook {
  const { scene, record, cursorUs } = player;
  const look = scene.valueAfter<NodeLook>(looks, record) ?? {};
  if (look.role !== undefined) return { ...look, role: player.named(look.role) };
  if (!isClient) return look;
  const operation = scene.model.operations.all.findLast(
    ({ client, fromUs }) => client === id && fromUs <= cursorUs,
  );
  const isPending = operation !== undefined && (operation.line.completedUs ?? Infinity) > cursorUs;
  return { ...look, role: isPending ? operationText(operation.line.input) : 'client' };
}
