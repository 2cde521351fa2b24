import {
  type ClusterState,
  clusterView,
  type DataCell,
  type DataTable,
  type DeliveredMessage,
  type MessagesView,
  type PackView,
  transfer,
} from '../../framework/authoring/index.ts';
import type { RedoRecord, Segment, Truncation } from './contract.ts';
import { zoneOf } from './reference.ts';
import { isAnnulled } from './segment-log.ts';
import type { Change } from './storage.ts';

interface Shown {
  readonly role: 'standby' | 'recovering' | 'writer' | 'repairing' | 'repaired';
  readonly epoch: number;
  readonly vdl: number;
}

const isStorage = (id: string): boolean => id.startsWith('s');

/** The IDs of the clients that `aurora/traffic` adds, which record no operations. */
const TRAFFIC_CLIENTS = new Set(['depositor', 'reader']);
/** The number of a storage node's latest writes that are searched for the newest records. */
const RECENT_WRITES = 12;
const HIDDEN = new Set([
  'auditor',
  'loader',
  'replica-reader',
  'early loader',
  'early depositor',
  'early reader',
]);

/** Describes a log record's change. A row that is no account stores a client's last result. */
function changeText({ row, value }: RedoRecord): string {
  if (row === undefined) return 'a whole page';
  return typeof value === 'number' ? `${row} = ${value}` : 'receipt';
}

/** The sizes of message contents, which are measured once because the panel is read often. */
const sizes = new WeakMap<DeliveredMessage, number>();

function sizeOf(message: DeliveredMessage): number {
  if (!sizes.has(message)) sizes.set(message, JSON.stringify(message.content ?? null).length);
  return sizes.get(message)!;
}

/** Returns the sizes of the latest write to storage, and of the replies to the latest recovery. */
function trafficTable({ messages }: ClusterState<Shown>): DataTable {
  const request = messages.findLastIndex(
    ({ type, content }) =>
      type === 'transact' &&
      (content as { steps: readonly { add?: number }[] }).steps.some(
        ({ add }) => add !== undefined,
      ),
  );
  const write =
    request < 0 ? undefined : messages.slice(request).find(({ type }) => type === 'store');
  const replies = messages.filter(({ type }) => type === 'fence.reply');
  const epochOf = (reply?: DeliveredMessage): unknown =>
    (reply?.request as Change | undefined)?.epoch;
  const recovery = replies.filter((reply) => epochOf(reply) === epochOf(replies.at(-1)));
  const bytes = recovery.reduce((sum, reply) => sum + sizeOf(reply), 0);
  return {
    columns: ['latest', 'bytes'],
    rows: [
      { id: 'write, per storage node', cells: [write === undefined ? 0 : sizeOf(write)] },
      { id: 'recovery, from all nodes', cells: [bytes] },
    ],
  };
}

/**
 * Returns a table with one column for each of the two newest log records. It shows which storage
 * nodes have the record, and whether the record is durable, waiting or annulled.
 */
function recordTable({ servers }: ClusterState<Shown>): DataTable {
  let truncation: Truncation = { epoch: 0, ranges: [] };
  const nodes = servers
    .filter(({ id }) => isStorage(id))
    .map((node) => {
      const segments = node.revealed<Segment>('segment');
      const last = segments.at(-1)?.truncation ?? truncation;
      if (last.epoch > truncation.epoch) truncation = last;
      return {
        id: node.id,
        status: node.status,
        records:
          node.fields.role === 'repairing'
            ? []
            : segments.slice(-RECENT_WRITES).flatMap(({ records }) => records),
      };
    });
  const byLsn = new Map(nodes.flatMap(({ records }) => records.map((one) => [one.lsn, one])));
  const lsns = [...byLsn.keys()].toSorted((a, b) => a - b).slice(-2);
  const vdl = Math.max(
    0,
    ...servers.flatMap(({ updates }) => updates.map(({ fields }) => fields.vdl ?? 0)),
  );
  const stateOf = (lsn: number): DataCell => {
    if (isAnnulled(truncation, lsn)) return { text: 'discarded', tone: 'bad' };
    if (lsn > vdl) return { text: 'waiting', tone: 'warn' };
    const running = nodes.filter(({ status }) => status !== 'down');
    return running.some(({ records }) => records.some((record) => record.lsn === lsn))
      ? { text: 'durable', tone: 'good' }
      : { text: 'unreachable', tone: 'bad' };
  };
  const rows = nodes.map(({ id, status, records }) => ({
    id,
    cells: lsns.map((lsn): DataCell => {
      if (!records.some((record) => record.lsn === lsn)) return '';
      return status === 'down'
        ? { text: 'offline', tone: 'quiet' }
        : { text: 'stored', tone: 'strong' };
    }),
  }));
  return {
    columns: ['', ...(lsns.length === 0 ? ['no record yet'] : lsns.map((lsn) => `record ${lsn}`))],
    rows: [
      { id: 'change', cells: lsns.map((lsn) => changeText(byLsn.get(lsn)!)) },
      ...rows,
      { id: 'state', cells: lsns.map(stateOf) },
    ],
  };
}

const cluster = clusterView<Shown>({
  layout: 'regions',
  groupOf: (id) => (isStorage(id) ? `Zone ${zoneOf(id)}` : undefined),
  background: ['lease', 'gossip', 'log'],
  isClient: (id) => /^c\d+$/.test(id) || TRAFFIC_CLIENTS.has(id),
  isHidden: (id) => HIDDEN.has(id),
  node({ id, isClient, fields: { role, vdl } }) {
    if (isClient) return {};
    if (role === 'repairing') return { role, tone: 'warn' };
    if (isStorage(id) || role === 'repaired') return { tone: 'quiet' };
    if (!id.startsWith('w'))
      return { role: id === 'control' ? 'picks the writer' : 'read replica' };
    const tone = ({ standby: 'quiet', recovering: 'warn', writer: 'strong' } as const)[
      role ?? 'standby'
    ];
    return {
      role,
      tone,
      detail: role === 'standby' || vdl === undefined ? undefined : `VDL ${vdl}`,
    };
  },
  narrate({ id, fields: { role, vdl } }, before) {
    if (role === 'recovering') {
      return before.role === role
        ? `${id} has read three copies of the log, and finds it durable up to record ${vdl}.`
        : `${id} starts to recover: it asks the storage nodes where the log ends.`;
    }
    if (role === 'repairing')
      return `${id} has an empty disk, and must copy the logs of three other nodes.`;
    if (role === 'repaired')
      return `${id} has rebuilt its copy of the log, and serves requests again.`;
    if (role !== 'writer') return undefined;
    return before.role === role
      ? `The writer counts every record up to ${vdl} as durable.`
      : `${id} has finished recovery, and accepts transactions.`;
  },
  playground: {
    scenario: 'aurora/quiet',
    seed: '1',
    params: { groups: 1, clients: 1, operations: 4, keys: 2, thinkMs: 600, chaosMs: 5000 },
  },
  requests: [
    { label: 'Transfer from k0 to k1', intent: { ...transfer('k0', 'k1'), thinkMs: 0 } },
    {
      label: 'Deposit into k0',
      intent: { op: 'write', steps: [{ key: 'k0', add: 50 }], thinkMs: 0 },
    },
    { label: 'Read k0', intent: { op: 'read', steps: [{ key: 'k0' }], thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Newest log records',
      caption:
        'A record is durable once it and all earlier records are on a write quorum. The ' +
        "writer's VDL is the highest durable number. A recovery skips some numbers.",
      read: recordTable,
    },
    {
      kind: 'table',
      title: 'Network traffic',
      caption: 'Messages are measured as JSON text.',
      read: trafficTable,
    },
  ],
});

const labels: MessagesView = {
  kind: 'messages',
  words: {
    transact: () => 'transaction',
    'transact.reply': (values?: unknown) => (values === undefined ? 'not the writer' : 'committed'),
    fence: () => 'end of the log?',
    'fence.reply': () => 'records',
    store({ records = [], truncation }: Change) {
      if (truncation !== undefined) return 'truncate';
      return records.length === 0
        ? 'no records'
        : `records ${records[0]!.lsn}-${records.at(-1)!.lsn}`;
    },
    'store.reply': () => 'stored',
    page: () => 'read page',
    'page.reply': () => 'page',
    new_epoch: () => 'repair starts',
    'new_epoch.reply': () => 'ok',
    copy: () => 'copy your log',
    'copy.reply': () => 'all records',
    fill: () => 'missing records',
  },
};

export const views: readonly PackView[] = [cluster, labels];
