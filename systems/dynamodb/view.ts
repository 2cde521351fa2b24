import {
  accounts,
  bankRequestsPanel,
  type ClusterView,
  clusterView,
  type DataRow,
  type FieldsView,
  FIRST_BALANCE,
  type MessagesView,
  type PackView,
  type Sent,
} from '../../framework/authoring/index.ts';
import type { PartitionSummary } from './contract.ts';
import type { LedgerEvent } from './ledger.ts';
import type {
  Entry,
  Found,
  LedgerRequest,
  Operation,
  PrepareRequest,
  ReadResult,
  TransactionRequest,
  TransactionResult,
  Vote,
  WriteRequest,
} from './messages.ts';
import { TRANSFER } from './scenarios.ts';

/** The last transaction that the ledger decided or that a partition finished. */
interface ShownNode {
  readonly transaction: string;
  readonly state: keyof typeof TONES;
}

/** A partition's items and the pending transaction on each key, as recorded for the viewer. */
interface RevealedItems {
  readonly items: PartitionSummary['items'];
  readonly pending: Readonly<Record<string, string>>;
}

const TONES = {
  COMMITTING: 'strong',
  CANCELLING: 'warn',
  COMMITTED: 'good',
  CANCELLED: 'quiet',
  WRITTEN: 'good',
} as const;

const VERBS: Readonly<Record<ShownNode['state'], string>> = {
  COMMITTING: 'records the decision to commit',
  CANCELLING: 'records the decision to cancel',
  COMMITTED: 'commits',
  CANCELLED: 'cancels',
  WRITTEN: 'applies the non-transactional write',
};

function groupOf(id: string): string | undefined {
  if (id.startsWith('co')) return 'Coordinators';
  if (id.startsWith('ledger')) return 'Decisions';
  return /^[pm]\d/.test(id) ? 'Partitions' : undefined;
}

const table: ClusterView = clusterView<ShownNode>({
  layout: 'groups',
  groupOf,
  background: ['scan', 'AppendEntries'],
  isHidden: (id) => id === 'auditor',
  playground: { scenario: 'dynamodb/quiet', seed: '1' },
  node: ({ fields: { state } }) => (state ? { role: state.toLowerCase(), tone: TONES[state] } : {}),
  narrate: ({ id, fields: { state, transaction } }) =>
    state && `${id} ${VERBS[state]} ${transaction}.`,
  requests: [
    { label: 'Transfer from k1 to k2', intent: { ...TRANSFER, thinkMs: 0 } },
    {
      label: 'Read k1 and k2 together',
      intent: { op: 'audit', steps: [{ key: 'k1' }, { key: 'k2' }], thinkMs: 0 },
    },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Items',
      caption: 'An item is pending while a transaction has reserved it.',
      read({ servers, params }) {
        const states = servers.flatMap((server) =>
          server.revealed<RevealedItems>('items').slice(-1),
        );
        const rows = accounts(Number(params['keys'] ?? 0)).map((key): DataRow => {
          const versions = states.flatMap(({ items }) => items[key] ?? []);
          const item = versions.toSorted((a, b) => a.lsn - b.lsn).at(-1);
          const id = states.find(({ pending }) => key in pending)?.pending[key];
          const pending = id === undefined ? '-' : ({ text: id, tone: 'warn' } as const);
          return { id: key, cells: [item?.value ?? FIRST_BALANCE, item?.ts ?? '-', pending] };
        });
        return { columns: ['item', 'value', 'timestamp', 'pending'], rows };
      },
    },
    {
      kind: 'table',
      title: 'Ledger',
      caption: 'A decision to commit or cancel never changes.',
      read(cluster) {
        const decisions = cluster.node('').revealed<LedgerEvent>('decisions').slice(-4);
        const rows = decisions.map(({ id, state }) => {
          return { id, cells: [{ text: state.toLowerCase(), tone: TONES[state] }] };
        });
        const none = [{ id: 'none yet', cells: ['-'] }];
        return { columns: ['transaction', 'decision'], rows: rows.length > 0 ? rows : none };
      },
    },
    bankRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'The ledger and the partitions',
  fields: [{ name: 'transaction' }, { name: 'state' }],
  strip: { field: 'state', tones: TONES, beside: { name: 'transaction' } },
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    'write items': ({ operations }: TransactionRequest) =>
      operations.map(describeOperation).join(', '),
    'write items.reply': (
      reply: TransactionResult,
      { request: { id } }: Sent<TransactionRequest>,
    ) => (reply === 'committed' ? 'committed' : { short: 'no', told: `rejects ${id}: ${reply}` }),
    'read items': ({ keys }: { keys: readonly string[] }) => `read ${keys.join(', ')} together`,
    'read items.reply': (reply: ReadResult) =>
      reply === 'conflict'
        ? {
            short: 'no',
            told:
              'rejects the read transaction, because an item was pending or changed between ' +
              'the two rounds of gets',
          }
        : reply.items.map(({ key, value }) => `${key} is ${value}`).join(', '),
    ask: (request: LedgerRequest) => {
      if (request.op === 'begin') return `begin ${request.transaction.id}`;
      if (request.op === 'open') return 'scan';
      if (request.op === 'look') return `look up ${request.id}`;
      return request.op === 'decide' ? request.state.toLowerCase() : 'completed';
    },
    'ask.reply': (entry: Entry | readonly Entry[] | null, { request }: Sent<LedgerRequest>) => {
      if (entry === null) return 'unknown';
      if ('length' in entry) return entry.map(({ id }) => id).join(', ') || 'nothing';
      const { id, state } = entry;
      if (request.op !== 'decide') return state.toLowerCase();
      const outcome = state === 'COMMITTING' ? 'is committed' : 'is cancelled';
      return {
        short: state.toLowerCase(),
        told: `replies with the recorded decision: ${id} ${outcome}`,
      };
    },
    prepare: ({ operations }: PrepareRequest) =>
      `prepare ${operations.map(describeOperation).join(', ')}`,
    'prepare.reply': (vote: Vote, { request: { id } }: Sent<PrepareRequest>) =>
      vote === 'yes'
        ? {
            short: 'yes',
            told: `votes to commit ${id}, and marks its items as pending`,
          }
        : { short: vote, told: `votes against ${id}: ${vote}` },
    commit: () => 'commit',
    'commit.reply': () => 'done',
    cancel: () => 'cancel',
    'cancel.reply': () => 'done',
    write: ({ operation }: WriteRequest) => describeOperation(operation),
    'write.reply': (vote: Vote) => (vote === 'yes' ? 'done' : vote),
    get: ({ keys }: { keys: readonly string[] }) => `get ${keys.join(', ')}`,
    'get.reply': (found: readonly Found[] | 'throttled') =>
      found === 'throttled'
        ? found
        : found
            .map(({ key, value, isPending }) => `${key} is ${value}${isPending ? ', pending' : ''}`)
            .join('; '),
    recover: ({ id }: { id: string }) => ({
      short: 'recover',
      told: `asks a coordinator to recover ${id}, which has stalled`,
    }),
  },
};

function describeOperation({ op, key, value }: Operation): string {
  if (op === 'put') return `${key} = ${value}`;
  if (op === 'update') return `${key} ${value! < 0 ? '-' : '+'} ${Math.abs(value!)}`;
  return `${op} ${key}`;
}

export const views: readonly PackView[] = [table, timeline, messageLabels];
