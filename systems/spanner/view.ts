import {
  bankRequestsPanel,
  type ClusterState,
  type ClusterView,
  clusterView,
  type FieldsView,
  type IntervalRow,
  type MessagesView,
  type PackView,
  type Sent,
  type TimeIntervals,
  transfer,
} from '../../framework/authoring/index.ts';
import { groupOfReplica } from './cluster.ts';
import type {
  CommitRequest,
  Outcome,
  ReadReply,
  ReadRequest,
  SnapshotRequest,
} from './contract.ts';
import type { Vote } from './coordinator.ts';
import type { RevealedClock, RevealedCommit } from './observer.ts';
import { versionsPanel } from './versions-panel.ts';

/** The fields that a replica publishes for the viewer. */
interface Shown {
  readonly role: 'leader' | 'replica';
  readonly safeTime: number;
}

/** Formats a timestamp given in µs as milliseconds, such as "12.3 ms". */
function formatTs(us: number): string {
  return `${(us / 1000).toFixed(1)} ms`;
}

/**
 * Returns a row that draws a node's `TT.now()` interval relative to the true time, or no row if the
 * node's clock has not been recorded.
 */
function clockRow(state: ClusterState<Shown>, id: string): IntervalRow[] {
  const clock = state.node(id).revealed<RevealedClock>('clock').at(-1);
  if (clock === undefined) return [];
  const bar = { fromMs: clock.earliestMs, untilMs: clock.latestMs, isRelative: true };
  return [{ id: `TT.now() at ${id}`, bars: [{ ...bar, tone: 'quiet' }] }];
}

/** How long after a commit the TrueTime panel keeps showing that commit, with a fixed time axis. */
const FOCUS_MS = 60;

/**
 * Returns the rows of the TrueTime panel: the clock intervals and, shortly after a commit, the
 * commit's timestamp, its commit wait and the first snapshot read that follows it.
 */
function readTrueTime(state: ClusterState<Shown>): TimeIntervals {
  const { servers, clients, messages, nowMs } = state;
  const leaders = servers.filter(({ fields }) => fields.role === 'leader');
  const clocks = [...leaders, ...clients.slice(-1)].flatMap(({ id }) => clockRow(state, id));
  const [commit] = servers
    .flatMap((server) => server.revealed<RevealedCommit>('commit').slice(-1))
    .toSorted((a, b) => b.atMs - a.atMs);
  if (commit === undefined || nowMs > commit.atMs + FOCUS_MS) {
    return { rows: clocks };
  }
  const later = messages.slice(-200).filter(({ atMs }) => atMs >= commit.atMs);
  const ts = Math.round(1000 * commit.tsMs);
  const reply = later.find(({ type, content }) => type === 'commit.reply' && content === ts);
  const read = later.find(({ type }) => type === 'snapshot')?.content as
    | SnapshotRequest
    | undefined;
  const isSkipped = reply !== undefined && reply.atMs < commit.tsMs;
  const label = isSkipped ? 'skipped' : reply === undefined ? 'waiting' : 'waited';
  const wait = { fromMs: commit.atMs, untilMs: reply?.atMs, label };
  const mark = (name: string, us: number) => ({
    atMs: us / 1000,
    label: `${name} = ${formatTs(us)}`,
  });
  const rows: IntervalRow[] = [
    ...clocks,
    { id: 'Commit timestamp', marks: [{ ...mark('s', ts), tone: 'strong' }] },
    { id: 'Commit wait', bars: [{ ...wait, tone: 'warn' }] },
    ...(read === undefined ? [] : [{ id: 'Read timestamp', marks: [mark('t', read.ts)] }]),
  ];
  return { rows, rangeMs: [commit.atMs - 25, commit.atMs + FOCUS_MS] };
}

const cluster: ClusterView = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => `Group ${groupOfReplica(id).slice(1)}`,
  isHidden: (id) => id === 'auditor',
  background: ['AppendEntries', 'tick'],
  node: ({ isClient, fields: { role = 'replica' } }) =>
    isClient ? {} : { role, tone: role === 'leader' ? 'strong' : 'quiet' },
  narrate: ({ id, fields }, before) =>
    fields.role === 'leader' && before.role !== 'leader'
      ? `${id} holds the leader lease.`
      : undefined,
  playground: {
    scenario: 'spanner/quiet',
    seed: '1',
    params: { clients: 2, thinkMs: 600, chaosMs: 10_000 },
  },
  requests: [
    { label: 'Transfer from k0 to k1', intent: { ...transfer('k0', 'k1'), thinkMs: 0 } },
    { label: 'Read k1', intent: { op: 'read', steps: [{ key: 'k1' }], thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'intervals',
      title: 'TrueTime',
      caption: 'Each TT.now() is an interval that contains the true time, which is marked "now".',
      read: readTrueTime,
    },
    versionsPanel,
    bankRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Replicas',
  fields: [{ name: 'role' }, { name: 'safeTime', title: 't_safe' }],
  strip: { field: 'role', tones: { leader: 'strong', replica: 'quiet' } },
  story: [{ field: 'role', becomes: 'leader', words: 'holds the leader lease' }],
};

const NOT_LEADER = 'not the leader';

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    snapshot: ({ ts, keys }: SnapshotRequest) => `${keys.join(', ')} at ${formatTs(ts)}?`,
    'snapshot.reply': (values?: readonly number[]) =>
      values && values.map((value) => `$${value}`).join(', '),
    tick: ({ ts }: SnapshotRequest) => `tick to ${formatTs(ts)}`,
    read: ({ key }: ReadRequest) => `lock and read ${key}`,
    'read.reply': (reply: ReadReply | undefined, { request: { tid, key } }: Sent<ReadRequest>) => {
      if (reply === undefined) return NOT_LEADER;
      if (reply !== 'ABORTED') return `${key} = ${reply.value}`;
      return { short: 'aborted', told: `has aborted ${tid}, which requested ${key}` };
    },
    commit: ({ writes }: CommitRequest) => `commit ${writes.map(([key]) => key).join(', ')}`.trim(),
    'commit.reply': (outcome: Outcome | undefined, { from, request }: Sent<CommitRequest>) => {
      if (outcome === undefined) return NOT_LEADER;
      const { tid, coordinator } = request;
      const short = outcome === 'ABORTED' ? 'aborted' : `s = ${formatTs(outcome)}`;
      // Every group replies to a commit request. Only the coordinator's reply gets a full sentence
      // (`told`), so that the viewer describes each outcome once.
      if (groupOfReplica(from) !== coordinator) return short;
      if (outcome === 'ABORTED') return { short, told: `aborts ${tid}` };
      return { short, told: `replies that ${tid} has committed at ${formatTs(outcome)}` };
    },
    vote: ({ tid, group, ts }: Vote) => {
      if (ts === undefined) return { short: 'no', told: `casts ${group}'s vote to abort ${tid}` };
      const told = `has prepared ${tid}, and sends its vote to the coordinator`;
      return { short: `prepared at ${formatTs(ts)}`, told };
    },
    'vote.reply': (outcome?: Outcome) => {
      if (outcome === undefined) return NOT_LEADER;
      return outcome === 'ABORTED' ? 'abort' : `commit at ${formatTs(outcome)}`;
    },
    abandon: () => 'abandon',
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
