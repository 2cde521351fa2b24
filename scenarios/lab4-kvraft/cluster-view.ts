import {
  clusterView,
  type ClusterView,
  type DataCell,
  type Panel,
  type RunSpec,
  type StoredEntry,
} from '../../framework/authoring/index.ts';
import { clientLook, keyRequests, scriptedClient } from '../lab2-kv/cluster-view.ts';
import { logGrid, narrateRaft } from '../lab3-raft/cluster-view.ts';
import { raftLook, type RaftFields } from '../lab3-raft/raft-look.ts';

/**
 * Three replicas without faults, and two clients: one reads a key, and the other writes it twice.
 */
export const quietService: RunSpec = {
  scenario: 'kvraft/chaos-3',
  seed: '1',
  params: { chaosMs: 5000, maxRaftState: -1 },
  world: { profile: 'steady', disk: 'perfect' },
  edits: {
    withoutFaults: true,
    clients: [
      scriptedClient('c0', 900, 'get k0', 'get k0', 'get k0', 'get k0', 'get k0'),
      scriptedClient('c1', 1200, 'put k0', 'put k0'),
    ],
  },
};

/** The maximum number of keys in the table of replicas. */
const MAX_KEYS = 3;

/** Labels an entry with its term and its operation, such as `T2 put`. */
function entryText({ group: term, text }: StoredEntry): string {
  return `T${term} ${/\b(get|put)\b/.exec(text)?.[0] ?? ''}`.trim();
}

const logsPanel: Panel<RaftFields> = {
  kind: 'log',
  title: 'Logs',
  caption: '"T2 put" is a put that the leader of term 2 appended. A solid outline means committed.',
  read: ({ servers }) => logGrid(servers, entryText),
};

const replicasPanel: Panel<RaftFields> = {
  kind: 'table',
  title: 'Keys on each replica',
  caption: 'The version of a key counts its writes.',
  read({ servers }) {
    const all = new Set(servers.flatMap((server) => [...server.table('keys').keys()]));
    // Until the first write, show the key that the workloads use first.
    const keys = (all.size === 0 ? ['k0'] : [...all].toSorted()).slice(0, MAX_KEYS);
    const rows = servers.map((server) => ({
      id: server.id,
      cells: keys.map((key): DataCell => {
        const { value, version = 0 } = server.table('keys').get(key) ?? {};
        return value === undefined ? 'not set' : `"${value}", version ${version}`;
      }),
    }));
    return { columns: ['server', ...keys], rows };
  },
};

/** Defines how the viewer draws the servers and clients of the replicated key/value service. */
export const kvRaftCluster: ClusterView = clusterView<RaftFields>({
  isHidden: (id) => id.startsWith('reader'),
  background: ['heartbeat', 'ErrWrongLeader'],
  node: (node, state) => (node.isClient ? clientLook(node, state) : raftLook(node)),
  narrate: narrateRaft,
  panels: [logsPanel, replicasPanel],
  requests: keyRequests('k0', 'k1'),
  playground: quietService,
});
