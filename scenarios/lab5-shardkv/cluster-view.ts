import {
  clusterView,
  type ClusterState,
  type ClusterView,
  type DataTable,
  type OwnedShard,
  type RunSpec,
  type ShardOwners,
} from '../../framework/authoring/index.ts';
import { shardOf, SHARDS, type Gid, type ShardView } from '../../shardkv/index.ts';
import {
  clientLook,
  keyRequests,
  operationsPanel,
  scriptedClient,
} from '../lab2-kv/cluster-view.ts';
import { narrateLeadership, raftLook, type RaftFields } from '../lab3-raft/raft-look.ts';

/** A change of a shard's state in one group. The scenario sends these to the viewer as `shards`. */
export interface ShardChange extends Pick<ShardView, 'status' | 'num'> {
  readonly gid: Gid;
  readonly shard: number;
}

/** Returns the settings of a run in which a client writes two keys, and then group 2 joins. */
export function groupJoins(servers: number): RunSpec {
  // The controller waits until the groups have leaders and the keys are written.
  const intents = [{ op: 'toggle', gid: 2, thinkMs: 0, atMs: 1002 }];
  return {
    scenario: 'shardkv/chaos-3',
    seed: '1',
    params: { groups: 2, servers, shards: 4, ctrlers: 1, keys: 4, chaosMs: 4000, maxRaftState: -1 },
    world: { profile: 'steady', disk: 'perfect' },
    edits: {
      withoutFaults: true,
      clients: [
        scriptedClient('c0', 0, 'put k0', 'put k2'),
        { id: 'ctrl0', settings: {}, intents },
      ],
    },
  };
}

function groupOf(id: string): string | undefined {
  const gid = /^g(\d+)\./.exec(id)?.[1];
  return gid && `Group ${gid}`;
}

/** Returns the number of shards, which is no parameter of the scripted tests. */
function shardCount(state: ClusterState<RaftFields>): number {
  return (
    state.node('').revealed<number>('shard count').at(-1) ??
    Number(state.params['shards'] ?? SHARDS)
  );
}

function shardOwners(state: ClusterState<RaftFields>): ShardOwners {
  const groups = new Map<string, Map<number, OwnedShard>>();
  for (const group of state.servers.flatMap(({ id }) => groupOf(id) ?? []))
    groups.set(group, new Map());
  const changes = state.node('').revealed<ShardChange>('shards');
  // The first configuration gives all shards to group 1, which serves them once it has a leader.
  for (let shard = 0; changes.length === 0 && shard < shardCount(state); shard++) {
    groups.get('Group 1')?.set(shard, { id: String(shard), detail: 'starting', isInactive: true });
  }
  for (const { gid, shard, status } of changes) {
    const shards = groups.get(`Group ${gid}`);
    const chip = { id: String(shard), detail: status, color: gid, isInactive: status === 'frozen' };
    if (status === 'absent') shards?.delete(shard);
    else shards?.set(shard, chip);
  }
  const owners = [...groups].map(([id, shards]) => {
    const chips = [...shards].toSorted(([a], [b]) => a - b).map(([, chip]) => chip);
    return { id, detail: chips.length === 0 ? '(empty)' : undefined, shards: chips };
  });
  return { owners };
}

/** The maximum number of keys in the table of keys. */
const MAX_KEYS = 4;

/** Returns the shard of each key that the clients have used, and the groups that serve it. */
function keyOwners(state: ClusterState<RaftFields>): DataTable {
  const { owners } = shardOwners(state);
  const used = state.operations
    .filter(({ client }) => state.clients.some(({ id }) => id === client))
    .flatMap(({ input }) => (input as { readonly key?: string }).key ?? []);
  const rows = [...new Set(used)].slice(0, MAX_KEYS).map((key) => {
    const shard = String(shardOf(key, shardCount(state)));
    const serving = owners.filter(({ shards }) =>
      shards.some(({ id, isInactive }) => id === shard && isInactive !== true),
    );
    return { id: key, cells: [shard, serving.map(({ id }) => id).join(', ') || 'no group'] };
  });
  return { columns: ['key', 'shard', 'served by'], rows };
}

/**
 * Defines how the viewer draws the sharded service. Raft's messages are drawn as unlabelled dots.
 */
export const shardCluster: ClusterView = clusterView<RaftFields>({
  layout: 'groups',
  groupOf,
  // Show only group servers, the configuration store, clients and controllers. All other nodes only
  // set up the run or check its final state.
  isHidden: (id) => !/^(g\d|store|c\d|ctrl)/.test(id),
  background: [
    'AppendEntries',
    'RequestVote',
    'ErrWrongLeader',
    'get config/current',
    'get config/next',
  ],
  node(node, state) {
    if (node.id.startsWith('ctrl')) return { role: 'controller' };
    if (node.id.startsWith('store')) return { role: 'configuration store' };
    if (node.isClient) return clientLook(node, state);
    // Draw each server in the same colour as the shards that its group owns.
    return { ...raftLook(node), color: groupOf(node.id) };
  },
  narrate: narrateLeadership,
  panels: [
    {
      kind: 'shards',
      title: 'Shards',
      caption: 'A shard with a dashed outline is not served.',
      read: shardOwners,
    },
    { kind: 'table', title: 'Keys', read: keyOwners },
    operationsPanel,
  ],
  requests: keyRequests('k1', 'k3'),
  playground: groupJoins(3),
});
