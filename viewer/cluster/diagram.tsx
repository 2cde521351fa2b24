import type { VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { NodeLook } from '../../harness/define/cluster-view.ts';
import type { ClusterNode } from '../../report/cluster/cluster-data.ts';
import { useStore } from '../app/hooks.ts';
import { sidesOf } from '../model/cuts.ts';
import { operationText } from '../model/operations.ts';
import { useSize } from './drawing.ts';
import { ringsOf, visibleMessages } from './emphasis.ts';
import { arrange } from './layout.ts';
import { MessageMarks } from './message-marks.tsx';
import type { DrawnMessage } from './messages.ts';
import { NetworkMarks } from './network-marks.tsx';
import { NodeMark } from './member-mark.tsx';
import type { Player } from './player.ts';

/** Something in the diagram that the user has clicked. */
export type Picked = { readonly node: string } | { readonly message: DrawnMessage };

interface DiagramProps {
  readonly player: Player;
  /** If undefined, nodes and messages cannot be clicked. */
  readonly onPick: ((picked: Picked, target: Element) => void) | undefined;
}

/** The nodes and messages of the cluster at the cursor. */
export function Diagram({ player, onPick }: DiagramProps): VNode {
  useStore(player.store, 'position', 'revision', 'names', 'emphasis', 'isPlaying');
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const { scene, record } = player;
  const { servers, clients, cluster } = scene;
  const lookOf = (node: ClusterNode): NodeLook => nodeLook(player, node);
  const placeable = servers.map((node) => ({ ...node, place: lookOf(node).place }));
  const [serverIds, clientIds] = [servers.map(({ id }) => id), clients.map(({ id }) => id)];
  const arrangement = useMemo(
    () => arrange(cluster.layout, placeable, clientIds, size),
    [scene, size, placeable.map(({ place }) => place).join()],
  );
  const cuts = scene.cutsAfter(record);
  const isRegions = cluster.layout === 'regions';
  const cutIds = cuts.map(({ fault }) => fault.id).join();
  const sides = useMemo(() => sidesOf(serverIds, cuts), [scene, cutIds]);
  const network = useMemo(
    () => <NetworkMarks {...{ arrangement, cuts, sides, isRegions }} clients={clientIds} />,
    [arrangement, sides],
  );
  const rings = ringsOf(player);
  const { width, height, places } = arrangement;
  return (
    <div class="cluster-frame" ref={frame}>
      {size.width > 0 && (
        <svg class="cluster" viewBox={`0 0 ${width} ${height}`} role="group" aria-label="Nodes">
          {network}
          <MessageMarks
            visible={visibleMessages(player)}
            arrangement={arrangement}
            isStill={!player.state.isPlaying}
            named={(text) => player.named(text)}
            onPick={onPick && ((message, target) => onPick({ message }, target))}
          >
            {[...servers, ...clients].map((node) => (
              <NodeMark
                key={node.id}
                id={node.id}
                name={player.named(node.id)}
                isClient={node.isClient}
                place={places.get(node.id)!}
                look={lookOf(node)}
                status={scene.statusAfter(node.id, record)}
                isIsolated={sides.length > 1 && sides.some((side) => side.join() === node.id)}
                nowMs={player.cursorUs / 1000}
                ring={rings.get(node.id)}
                width={width}
                onPick={onPick && ((target) => onPick({ node: node.id }, target))}
              />
            ))}
          </MessageMarks>
        </svg>
      )}
    </div>
  );
}

/** Returns a node's look. A client without a role is captioned with its pending operation. */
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
