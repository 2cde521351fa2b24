import {
  bankRequestsPanel,
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataCell,
  type DataTable,
  type FieldsView,
  type MessagesView,
  type NodeState,
  type PackView,
  type Sent,
  type TimeIntervals,
  type Tone,
  transfer,
} from '../../framework/authoring/index.ts';
import type { DecideRequest, Decision } from './contract.ts';
import type { LockReply, LockRequest, PrepareRequest, SnapshotRequest } from './messages.ts';
import type { EpochRequest } from './services.ts';

/** The fields that the replicas and the epoch service publish for the viewer. */
interface Shown {
  readonly epoch: number;
  readonly role: 'leader' | 'replica';
  readonly transaction: string;
  readonly state: 'PREPARED' | Decision;
  readonly readers: 'free' | 'waiting';
}

const TONES: Readonly<Record<Shown['state'], Tone>> = {
  PREPARED: 'warn',
  COMMITTED: 'good',
  ABORTED: 'quiet',
};

const isReplica = (id: string): boolean => /^r\d+-/.test(id);

/** Returns the leaders of the ranges, or each range's first replica if there is no leader. */
function leadersOf({ servers }: ClusterState<Shown>): NodeState<Shown>[] {
  const leaders = servers.filter(({ fields }) => fields.role === 'leader');
  return leaders.length > 0
    ? leaders
    : servers.filter(({ id }) => isReplica(id) && id.endsWith('-0'));
}

/** Returns a table of the latest transaction that each range leader was asked to prepare. */
function readTransactions(state: ClusterState<Shown>): DataTable {
  const recent = state.messages.slice(-500);
  const rows = leadersOf(state).map(({ id, fields }) => {
    const request = recent.findLast(({ type, to }) => type === 'prepare' && to === id);
    const prepared = (request?.content as PrepareRequest | undefined)?.prepared;
    if (prepared === undefined || fields.state === undefined) return { id, cells: ['-', '-', '-'] };
    const writes = prepared.writes.map(([key, value]) => `${key} = ${value}`).join(', ');
    const badge: DataCell = { text: fields.state.toLowerCase(), tone: TONES[fields.state] };
    return { id, cells: [prepared.epoch, writes, badge] };
  });
  return { columns: ['server', 'epoch', 'writes', 'state'], rows };
}

/**
 * Returns a table of each range leader's latest snapshot read, with the first value it returned.
 */
function readSnapshots(state: ClusterState<Shown>): DataTable {
  const recent = state.messages.slice(-500);
  const rows = leadersOf(state).map(({ id, fields }) => {
    const at = recent.findLastIndex(({ type, to }) => type === 'snapshot' && to === id);
    if (at === -1) return { id, cells: ['-', '-'] };
    const { epoch, keys } = recent[at]!.content as SnapshotRequest;
    const reply = recent.slice(at).find((m) => m.type === 'snapshot.reply' && m.from === id);
    const values = reply?.content as readonly number[] | undefined;
    const waiting: DataCell = fields.readers === 'waiting' ? { text: 'waits', tone: 'warn' } : '';
    return { id, cells: [epoch, values === undefined ? waiting : `${keys[0]} = ${values[0]}`] };
  });
  return { columns: ['server', 'epoch', 'first result'], rows };
}

/** Returns one bar per range leader for the lock that was last requested there. */
function readLocks(state: ClusterState<Shown>): TimeIntervals {
  const recent = state.messages.slice(-500);
  const rows = leadersOf(state).map(({ id }) => {
    const received = recent.filter(({ to }) => to === id);
    const at = received.findLastIndex(({ type }) => type === 'lock');
    if (at === -1) return { id };
    const { atMs: fromMs, content } = received[at]!;
    const untilMs = received
      .slice(at)
      .find(({ type }) => type === 'decision' || type === 'release')?.atMs;
    const { key } = content as LockRequest;
    const label = untilMs === undefined ? key : `${key}, ${Math.round(untilMs - fromMs)} ms`;
    return { id, bars: [{ fromMs, untilMs, label, tone: 'warn' as const }] };
  });
  // A minimum width keeps the scale fixed, so that short and long locks can be compared.
  const starts = rows.flatMap(({ bars = [] }) => bars.map(({ fromMs }) => fromMs));
  const endMs = Math.max(state.nowMs, 50);
  return { rows, rangeMs: [Math.min(endMs - 50, ...starts), endMs + 2] };
}

const cluster: ClusterView = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => (isReplica(id) ? `Range ${id.slice(1).split('-')[0]}` : undefined),
  isHidden: (id) => id === 'auditor',
  background: ['AppendEntries', 'epoch?'],
  node({ id, isClient, fields: { epoch = 1, role } }) {
    if (isClient) return {};
    if (id === 'epochs') return { role: `now ${epoch}` };
    if (id === 'store') return { role: 'decisions' };
    if (id === 'observer') return { role: 'reads snapshots' };
    return isReplica(id) ? { role, tone: role === 'leader' ? 'strong' : 'quiet' } : {};
  },
  narrate({ id, fields: { role, readers, state, transaction } }, before) {
    if (role === 'leader' && before.role !== role)
      return `${id} gets the lease and becomes the leader of its range.`;
    if (readers === 'waiting' && before.readers !== readers) {
      return (
        `${id} delays a snapshot read, because a transaction that holds a lock may still write ` +
        "into the snapshot's epoch."
      );
    }
    const isNew = state !== before.state || transaction !== before.transaction;
    return isNew && state ? `${id} has ${state.toLowerCase()} ${transaction}.` : undefined;
  },
  playground: {
    scenario: 'chardonnay/quiet',
    seed: '1',
    params: { clients: 2, thinkMs: 300, chaosMs: 3000 },
  },
  requests: [
    { label: 'Transfer from k0 to k1', intent: { ...transfer('k0', 'k1'), thinkMs: 0 } },
    {
      label: 'Read k0 and k1',
      intent: { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 0 },
    },
  ],
  panels: [
    { kind: 'table', title: 'Latest transaction', read: readTransactions },
    {
      kind: 'table',
      title: 'Latest snapshot',
      caption: 'A snapshot must contain every transaction up to its epoch.',
      read: readSnapshots,
    },
    {
      kind: 'intervals',
      title: 'Locks',
      caption:
        'Each bar lasts from the latest request for a lock until the range learns the outcome.',
      read: readLocks,
    },
    bankRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Ranges and epochs',
  fields: ['epoch', 'role', 'transaction', 'state', 'readers'].map((name) => ({ name })),
  strip: { field: 'state', tones: TONES, beside: { name: 'transaction' } },
  story: [
    { field: 'readers', becomes: 'waiting', words: 'delays a snapshot until a lock is released' },
    { field: 'role', becomes: 'leader', words: 'gets the leader lease of its range' },
    { field: 'state', becomes: 'ABORTED', words: 'aborts', beside: { name: 'transaction' } },
  ],
};

const NOT_LEADER = 'not the leader';

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    ask(request: EpochRequest | DecideRequest) {
      if ('op' in request) return 'epoch?';
      const verb = request.decision === 'COMMITTED' ? 'commit' : 'abort';
      return { short: `${verb}?`, told: `proposes to ${verb} ${request.tx}` };
    },
    'ask.reply': (reply?: number | Decision) =>
      typeof reply === 'number' ? `epoch ${reply}` : (reply?.toLowerCase() ?? NOT_LEADER),
    lock: ({ key }: LockRequest) => `lock ${key}`,
    'lock.reply': (reply: LockReply | undefined, { request: { key } }: Sent<LockRequest>) => {
      if (reply === undefined) return NOT_LEADER;
      return reply === 'LOST' ? 'locks lost' : `${key} = ${reply.value}`;
    },
    prepare: ({ prepared: { tx, epoch } }: PrepareRequest) => ({
      short: `prepare, epoch ${epoch}`,
      told: `holds all locks for ${tx}, and asks to prepare it in epoch ${epoch}`,
    }),
    'prepare.reply': (isPrepared?: boolean) => {
      if (isPrepared === undefined) return NOT_LEADER;
      return isPrepared
        ? 'prepared'
        : { short: 'no', told: 'votes to abort, because a lock was lost' };
    },
    decision: ({ tx, decision }: DecideRequest) => ({
      short: decision === 'COMMITTED' ? 'commit' : 'abort',
      told: `announces that ${tx} is ${decision.toLowerCase()}`,
    }),
    release: () => 'release locks',
    snapshot: ({ epoch }: SnapshotRequest) => `read epoch ${epoch}`,
    'snapshot.reply': (values?: readonly number[]) => values?.join(', ') ?? NOT_LEADER,
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
