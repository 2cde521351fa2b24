/** Defines how the playground draws `raft/bank`. */
import {
  clusterView,
  type ClusterState,
  type ClusterView,
  type DataCell,
  type DataTable,
  type LogGrid,
  type MessageLabel,
  type MessagesView,
  type NodeLook,
  type NodeState,
  type StoredEntry,
} from '../../../framework/authoring/index.ts';
import { electionPanel, logGrid, narrateRaft } from '../cluster-view.ts';
import { raftLook, type RaftFields } from '../raft-look.ts';
import { paymentText, type Account, type Payment } from './account.ts';
import type { PayReply, Progress, SavedState } from './server.ts';

export interface BankFields extends RaftFields {
  readonly balance: number;
  readonly vote: string;
}

type State = ClusterState<BankFields>;

/** Labels an entry with its term and its amount, such as `T2 +50`. */
function entryText({ group: term, text }: StoredEntry): string {
  const amount = Number(/amount\W+?(-?\d+)/.exec(text)?.[1]);
  return `T${term} ${amount < 0 ? '' : '+'}${amount}`;
}

function clientLook({ id }: NodeState<BankFields>, { operations }: State): NodeLook {
  const last = operations.findLast(({ client }) => client === id);
  if (last === undefined) return { role: 'client' };
  const output = last.output as { readonly balance: number } | undefined;
  return { role: output ? `told: balance $${output.balance}` : 'no reply yet' };
}

/** Returns true if a log contains two entries for the same payment. */
function hasDuplicate(server: NodeState<BankFields>): boolean {
  const log = server.log('log');
  return new Set(log.map(({ text }) => text)).size < log.length;
}

/**
 * Returns each server's balance. The serial numbers that the servers remember are included only if
 * they matter, because a payment has been logged twice.
 */
function balances({ servers, clients, params }: State): DataTable {
  const row = (id: string, read: (server: NodeState<BankFields>) => string | number) => ({
    id,
    cells: servers.map((server) => (server.status === 'down' ? 'down' : read(server))),
  });
  const retrying = params['serials'] === true && servers.some(hasDuplicate) ? clients : [];
  return {
    columns: ['server', ...servers.map(({ id }) => id)],
    rows: [
      row('commitIndex', ({ fields }) => fields.commitIndex ?? 0),
      row('balance', ({ fields }) => `$${fields.balance ?? 0}`),
      ...retrying.map(({ id }) =>
        row(`latest number of ${id}`, (server) => {
          return server.revealed<Account['latest']>('latest').at(-1)?.[id]?.serial ?? '';
        }),
      ),
    ],
  };
}

/** Returns the `nextIndex` and `matchIndex` of the running leader with the highest term. */
function progress({ servers }: State): DataTable {
  const leader = servers
    .filter(({ status, fields }) => status !== 'down' && fields.role === 'leader')
    .toSorted((a, b) => a.fields.term! - b.fields.term!)
    .at(-1);
  const known = leader?.revealed<Progress>('progress').at(-1);
  return {
    columns: [leader ? `${leader.id}'s view of` : 'no leader', ...servers.map(({ id }) => id)],
    rows: (['nextIndex', 'matchIndex'] as const).map((id) => ({
      id,
      cells: servers.map((server, i) => (server === leader ? '' : (known?.[id]?.[i] ?? ''))),
    })),
  };
}

function logs({ servers, params }: State): LogGrid {
  const grid = logGrid(servers, entryText);
  if (params['emptySnapshots'] !== true) return grid;
  return { ...grid, rows: grid.rows.map((row) => ({ ...row, snapshotText: 'gone' })) };
}

/** Compares each server's memory with what it would read from its disk after a restart. */
function memoryAndDisk({ servers }: State): DataTable {
  const voteText = (term: number, vote: string | undefined): string =>
    `${servers.some(({ id }) => id === vote) ? vote : '–'}/T${term}`;
  const inMemory = (name: string, read: (fields: Partial<BankFields>) => string) => ({
    id: `memory: ${name}`,
    cells: servers.map(({ status, fields }): DataCell =>
      status === 'down' ? { text: 'lost', tone: 'bad' } : read(fields),
    ),
  });
  const onDisk = (name: string, read: (saved: SavedState) => string) => ({
    id: `disk: ${name}`,
    cells: servers.map((server): DataCell => {
      const saved = server.revealed<SavedState>('disk').at(-1);
      return saved === undefined ? '' : { text: read(saved), tone: 'strong' };
    }),
  });
  return {
    columns: ['', ...servers.map(({ id }) => id)],
    rows: [
      inMemory('vote', ({ term = 0, vote }) => voteText(term, vote)),
      inMemory('log', ({ lastIndex = 0 }) => String(lastIndex)),
      inMemory('balance', ({ balance = 0 }) => `$${balance}`),
      onDisk('vote', ({ term, vote }) => voteText(term, vote)),
      onDisk('log', ({ lastIndex }) => String(lastIndex)),
    ],
  };
}

export const bankCluster: ClusterView = clusterView<BankFields>({
  scenarios: ['raft/bank', 'kvraft/bank'],
  background: ['heartbeat'],
  node: (node, state) => (node.isClient ? clientLook(node, state) : raftLook(node)),
  narrate: narrateRaft,
  panels: [
    {
      kind: 'log',
      title: 'Logs',
      caption:
        '"T1 +50" is a deposit of $50 from the leader of term 1. A dashed entry is not ' +
        'committed yet.',
      read: logs,
    },
    {
      kind: 'table',
      title: 'Balances',
      caption: 'A server applies an entry soon after it is committed.',
      read: balances,
    },
    {
      kind: 'table',
      title: 'Progress',
      caption:
        'For each follower, the leader keeps the next index to send, and the last index that ' +
        'is known to match.',
      read: progress,
    },
    {
      kind: 'table',
      title: 'Memory and disk',
      caption: '"S1/T1" is a vote for S1 in term 1. For a log, the number of entries is shown.',
      isForLessons: true,
      read: memoryAndDisk,
    },
    electionPanel,
  ],
  requests: [
    { label: 'Deposit $50', intent: { op: 'pay', amount: 50 } },
    { label: 'Withdraw $30', intent: { op: 'pay', amount: -30 } },
  ],
});

/** Labels for the messages between the clients and the servers. */
export const bankWords: MessagesView = {
  kind: 'messages',
  words: {
    Pay: (payment: Payment) => paymentText(payment),
    'Pay.reply': (reply: PayReply): MessageLabel | string => {
      if ('balance' in reply) return `balance $${reply.balance}`;
      return reply.leader === undefined ? 'not the leader' : `ask ${reply.leader}`;
    },
  },
};
