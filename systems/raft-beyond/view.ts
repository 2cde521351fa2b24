import {
  type ClusterState,
  type ClusterView,
  type DataTable,
  clusterView,
  type LogRow,
  type MessageLabel,
  type MessagesView,
  type NodeState,
  type PackView,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { AppendEntriesArgs, RequestVoteArgs, RequestVoteReply } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { lastAppend } from '../parts/group-client.ts';
import { type Entry, votersOf } from './configuration.ts';
import type {
  AdminRequest,
  Configuration,
  Outcome,
  RaftNode,
  ReadRequest,
  ReconfigureRequest,
} from './contract.ts';
import { StoreNode } from './node.ts';
import type { Replica } from './replica.ts';

/** The display names of the lessons. The servers are named as in the lessons of lab 3. */
export const names: Readonly<Record<string, string>> = {
  ...{ s0: 'S1', s1: 'S2', s2: 'S3', s3: 'S4', s4: 'S5' },
  ...{ a0: 'Admin', a1: 'Admin2', c0: 'Ann', c1: 'Bob' },
  ...{ k0: 'list', 'c0.1': 'milk', 'c1.1': 'milk' },
};

/** The state of a node's replica of Raft group 0, the only group that the viewer shows. */
interface ShownReplica extends Configuration {
  readonly role: string;
  readonly term: number;
  readonly commitIndex: number;
  readonly snapshotIndex: number;
  readonly entries: readonly { readonly term: number; readonly entry: Entry }[];
  /** True if the replica is the leader and, by its own clock, its read lease has not expired. */
  readonly hasLease: boolean;
}

function roleOf({ id, state, configuration, elections }: Replica): string {
  if (state.role !== 'follower') return state.role;
  if (elections.isPreCandidate) return 'pre-candidate';
  if (votersOf(configuration).includes(id)) return 'follower';
  return configuration.learners.includes(id) ? 'learner' : 'not a member';
}

/**
 * Records the state of a node's replica of Raft group 0 for the viewer whenever it changes. Does
 * nothing unless the node runs the reference implementation.
 */
export function revealReplica(t: Tester<unknown, unknown>, env: Env, node: RaftNode): void {
  if (!(node instanceof StoreNode)) return;
  const replica = node.firstReplica;
  let last = '';
  const snapshot = (): ShownReplica | undefined => {
    const { state, configuration, leadership } = replica;
    const { currentTerm: term, commitIndex, log } = state;
    const role = roleOf(replica);
    const ownMs = t.world.machine(env.id).clock.elapsed(t.world.kernel.now) / 1000;
    const hasLease = leadership?.hasLeaseAt(ownMs) === true;
    const current = [role, term, commitIndex, log.lastIndex, log.lastTerm, hasLease].join();
    if (current === last) return undefined;
    last = current;
    const entries = log.from(log.snapshotIndex + 1).map((one) => {
      return { term: one.term, entry: one.command as Entry };
    });
    const { snapshotIndex } = log;
    return { ...configuration, role, term, commitIndex, snapshotIndex, entries, hasLease };
  };
  t.world.observe(env.id, () => t.reveal('replica', env.id, snapshot));
}

/**
 * Caches the results of `replicaOf`. The key is a node's list of recorded states, in which
 * undefined means "unchanged". The value holds how many elements have been searched, and the latest
 * state among them.
 */
const searched = new WeakMap<object, { length: number; replica: ShownReplica | undefined }>();

/**
 * Returns the latest recorded state of a node's replica. Only the states recorded since the
 * previous call are searched.
 */
function replicaOf(node: NodeState): ShownReplica | undefined {
  const snapshots = node.revealed<ShownReplica | undefined>('replica');
  const last = searched.get(snapshots);
  const replica = snapshots.slice(last?.length).findLast(Boolean) ?? last?.replica;
  searched.set(snapshots, { length: snapshots.length, replica });
  return replica;
}

/**
 * Returns the label of a log entry. A configuration is labelled "joint", or with the one voter that
 * it adds or removes, such as "+s3", or else "voters".
 * @param before the voters before the entry, if they are known
 */
function labelOf(entry: Entry, before: readonly string[] | undefined): string {
  if (entry.kind !== 'configuration') return entry.kind === 'empty' ? 'no-op' : 'write';
  const { voters, oldVoters } = entry.configuration;
  if (oldVoters !== undefined) return 'joint';
  const changes = [
    ...voters.filter((id) => before?.includes(id) === false).map((id) => `+${id}`),
    ...(before ?? []).filter((id) => !voters.includes(id)).map((id) => `-${id}`),
  ];
  return changes.length === 1 ? changes[0]! : 'voters';
}

function logRow(server: NodeState, state: ClusterState): LogRow {
  const { entries = [], snapshotIndex = 0, commitIndex = 0 } = replicaOf(server) ?? {};
  const first = state.node('s0').revealed<ShownReplica | undefined>('replica')[0];
  let voters = snapshotIndex === 0 ? first?.voters : undefined;
  const cells = entries.map(({ term, entry }, i) => {
    const index = snapshotIndex + i + 1;
    const text = labelOf(entry, voters);
    if (entry.kind === 'configuration') voters = entry.configuration.voters;
    return { index, text, color: term, isFinal: index <= commitIndex };
  });
  return { id: server.id, cells, snapshot: snapshotIndex || undefined };
}

/**
 * Returns a table of the voters in each server's configuration and the size of their majority. If
 * reads use leases, the table also shows which server holds a lease.
 */
function readConfigurations({ servers, params }: ClusterState): DataTable {
  const usesLeases = params['reads'] === 'lease';
  const rows = servers.map((server) => {
    const { voters, oldVoters, hasLease } = replicaOf(server) ?? {};
    const lists = [oldVoters, voters].filter((list) => list !== undefined);
    const names = lists.map((list) => list.toSorted().join(' ')).join(' and ');
    const majority = lists.map(({ length }) => `${(length >> 1) + 1} of ${length}`).join(' and ');
    const lease = hasLease ? 'held' : '';
    const cells = [names, majority, ...(usesLeases ? [lease] : [])];
    return { id: server.id, cells };
  });
  return { columns: ['server', 'voters', 'majority', ...(usesLeases ? ['lease'] : [])], rows };
}

const cluster: ClusterView = clusterView({
  isHidden: (id) => id === 'auditor',
  background: ['Heartbeat'],
  playground: {
    scenario: 'raft-beyond/quiet',
    seed: '1',
    params: { groups: 1, keys: 1, clients: 1, operations: 6, thinkMs: 800, chaosMs: 6000 },
  },
  node(node) {
    if (/^[aj]\d/.test(node.id)) return { role: 'administrator' };
    const replica = replicaOf(node);
    if (replica === undefined) return node.isClient ? { role: 'client' } : {};
    const { role, term } = replica;
    return {
      role,
      detail: `term ${term}`,
      color: term,
      tone: role === 'leader' ? 'strong' : 'quiet',
    };
  },
  requests: [
    { label: 'Append to k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Read k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
    { label: 'Transfer to s1', intent: { op: 'transfer', server: 's1', thinkMs: 0 } },
    { label: 'Add s3', intent: { op: 'add', server: 's3', thinkMs: 0 } },
    { label: 'Remove s0', intent: { op: 'remove', server: 's0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'log',
      title: 'Logs',
      caption:
        'Each term has a colour, and starts with an empty "no-op". "+" adds a voter, and "-" ' +
        'removes one. A solid outline means committed.',
      read: (state) => ({
        indexLabel: 'index',
        rows: state.servers.map((server) => logRow(server, state)),
      }),
    },
    {
      kind: 'table',
      title: 'Configurations',
      read: readConfigurations,
    },
  ],
});

const describeVote = ({ voteGranted }: RequestVoteReply): string => (voteGranted ? 'yes' : 'no');
const describeOutcome = (outcome: Outcome): MessageLabel | string =>
  outcome.status === 'rejected'
    ? { short: 'rejected', told: `rejects the request: ${outcome.reason}` }
    : outcome.status;

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    read: ({ key }: ReadRequest) => `read ${key}`,
    'read.reply': (outcome: Outcome) =>
      outcome.status === 'ok' ? lastAppend(outcome.value) || 'empty' : outcome.status,
    append: ({ key }: ReadRequest) => `append to ${key}`,
    'append.reply': describeOutcome,
    admin: ({ op, server }: AdminRequest) => `${op} ${server}`,
    'admin.reply': describeOutcome,
    reconfigure: ({ voters }: ReconfigureRequest) => `voters ${voters.join(' ')}`,
    'reconfigure.reply': describeOutcome,
    PreVote: ({ term }: RequestVoteArgs) => `pre-vote, term ${term}?`,
    'PreVote.reply': describeVote,
    RequestVote: ({ term }: RequestVoteArgs) => `vote, term ${term}?`,
    'RequestVote.reply': describeVote,
    AppendEntries: ({ entries, prevLogIndex }: AppendEntriesArgs) =>
      entries.length === 0 ? 'no entries' : `up to index ${prevLogIndex + entries.length}`,
    'AppendEntries.reply': ({ success }: { success: boolean }) => (success ? 'ok' : 'rejected'),
    InstallSnapshot: () => 'snapshot',
    'InstallSnapshot.reply': () => 'ok',
    Heartbeat: () => 'heartbeat',
    'Heartbeat.reply': () => 'ok',
    TimeoutNow: () => ({
      short: 'TimeoutNow',
      told: 'tells the target of the leadership transfer to start an election immediately',
    }),
    'TimeoutNow.reply': () => 'ok',
    ReadIndex: () => 'read index?',
    'ReadIndex.reply': ({ index }: { index?: number }) => `index ${index ?? 'unknown'}`,
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
