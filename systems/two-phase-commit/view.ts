import {
  bankRequestsPanel,
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataCell,
  type DataTable,
  type DeliveredMessage,
  type FieldsView,
  type MessagesView,
  type PackView,
  type QuorumCounters,
  type Sent,
  type Tone,
  transfer,
} from '../../framework/authoring/index.ts';
import type { TransactionRequest } from './contract.ts';
import type { DoReply, DoRequest, PrepareRequest, Vote } from './messages.ts';

/**
 * The fields that a worker or coordinator publishes for the viewer: the transaction whose state
 * changed last at that node, and its new state.
 */
interface Shown {
  readonly transaction: string;
  readonly state: 'PREPARED' | 'BLOCKED' | 'COMMITTED' | 'ABORTED';
}

const TONES: Readonly<Record<Shown['state'], Tone>> = {
  PREPARED: 'strong',
  BLOCKED: 'bad',
  COMMITTED: 'good',
  ABORTED: 'quiet',
};

const isWorker = (id: string): boolean => id.startsWith('w');

/** Returns the state of the last two transactions at each node. */
function readStates({ servers }: ClusterState<Shown>): DataTable {
  const updates = servers
    .flatMap(({ id, updates: all }) => all.slice(-40).map((update) => ({ id, ...update })))
    .toSorted((a, b) => a.atMs - b.atMs);
  const states = new Map<string, Map<string, Shown['state']>>();
  for (const { id, fields } of updates) {
    const { transaction, state } = fields;
    if (transaction === undefined || state === undefined) continue;
    states.set(transaction, (states.get(transaction) ?? new Map()).set(id, state));
  }
  const latest = [...states].slice(-2);
  const rows = servers.map(({ id }) => ({
    id,
    cells: latest.map(([, byNode]) => {
      const state = byNode.get(id);
      return state === undefined ? '' : { text: state.toLowerCase(), tone: TONES[state] };
    }),
  }));
  if (latest.length > 0) return { columns: ['node', ...latest.map(([tid]) => tid)], rows };
  return { columns: ['node', 'state'], rows: servers.map(({ id }) => ({ id, cells: ['idle'] })) };
}

/**
 * Returns the votes to show in the viewer: those of the transaction that most recently entered the
 * prepare phase.
 */
function readVotes({ messages, servers }: ClusterState<Shown>): QuorumCounters {
  const recent = messages.slice(-300);
  const tidOf = (content: unknown) => (content as Partial<PrepareRequest> | undefined)?.tid;
  const tid = tidOf(recent.findLast(({ type }) => type === 'prepare')?.content);
  if (tid === undefined) {
    const members = servers.map(({ id }) => id).filter(isWorker);
    return { counters: [{ label: 'No vote yet', members, yes: [], needed: members.length }] };
  }
  const received = recent.filter(({ content, to }) => isWorker(to) && tidOf(content) === tid);
  const members = [...new Set(received.map(({ to }) => to))].toSorted();
  const replies = recent.filter((m) => m.type === 'prepare.reply' && tidOf(m.request) === tid);
  const voters = (vote: Vote): string[] =>
    members.filter((id) => replies.some(({ from, content }) => from === id && content === vote));
  const [yes, no] = [voters('PREPARED'), voters('ABORTED')];
  return { counters: [{ label: `Votes on ${tid}`, members, yes, no, needed: members.length }] };
}

/** Returns true for a worker's reply that shows that it holds no more locks for `tid`. */
function isFinalReply({ type, request }: DeliveredMessage, tid: string): boolean {
  const isAcknowledgement = type === 'commit.reply' || type === 'abort.reply';
  return isAcknowledgement && (request as { readonly tid: string }).tid === tid;
}

/**
 * Returns a table of the accounts that the latest transaction changes, with each account's balance
 * before the transaction and now.
 */
function readAccounts(state: ClusterState<Shown>): DataTable {
  const { messages } = state;
  const isChange = ({ type, request }: (typeof messages)[number]): boolean =>
    type === 'do.reply' && (request as DoRequest | undefined)?.step.add !== undefined;
  const end = messages.findLastIndex(isChange) + 1;
  const changes = messages
    .slice(Math.max(0, end - 100), end)
    .filter(isChange)
    .map(({ from, request, content }) => ({
      from,
      ...(request as DoRequest),
      reply: content as DoReply,
    }));
  const latest = changes.filter(({ tid }) => tid === changes.at(-1)!.tid);
  const rows = [...new Map(latest.map((change) => [change.step.key, change])).values()].flatMap(
    ({ from, tid, step: { key, add = 0 }, reply }) => {
      if (reply === 'ABORTED') return [];
      const outcome = state.node(from).updates.findLast(({ fields }) => fields.transaction === tid)
        ?.fields.state;
      let now: DataCell = { text: 'locked', tone: 'warn' };
      if (outcome === 'COMMITTED') now = { text: String(reply.value + add), tone: 'good' };
      // A worker that has forgotten the transaction shows no outcome, but still acknowledges it.
      const hasEnded = messages
        .slice(end)
        .some((message) => message.from === from && isFinalReply(message, tid));
      if (outcome === 'ABORTED' || (outcome !== 'COMMITTED' && hasEnded)) now = reply.value;
      return [{ id: key, cells: [from, reply.value, add > 0 ? `+${add}` : add, now] }];
    },
  );
  return {
    columns: ['account', 'worker', 'before', 'change', 'now'],
    rows: rows.length > 0 ? rows : [{ id: 'none yet', cells: ['-', '-', '-', '-'] }],
  };
}

const cluster: ClusterView = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => (isWorker(id) ? 'Workers' : 'Coordinators'),
  isHidden: (id) => id === 'auditor',
  background: ['AppendEntries'],
  node({ id, isClient, fields: { state }, updates }, { messages }) {
    if (isClient || state === undefined) return {};
    // The state belongs to an earlier transaction if another one has arrived since.
    const work = messages
      .slice(-100)
      .findLast(({ type, to }) => to === id && (type === 'do' || type === 'transact'));
    const isEarlier =
      (state === 'COMMITTED' || state === 'ABORTED') && (work?.atMs ?? 0) > updates.at(-1)!.atMs;
    return isEarlier ? {} : { role: state.toLowerCase(), tone: TONES[state] };
  },
  narrate({ id, fields: { transaction, state } }) {
    if (state === 'PREPARED') return `${id} has logged ${transaction} as prepared, and votes yes.`;
    if (state === 'BLOCKED')
      return `${id} keeps its locks, and asks for the outcome of ${transaction}.`;
    if (state === 'ABORTED') return `${id} aborts ${transaction}.`;
    if (state === undefined) return undefined;
    return isWorker(id)
      ? `${id} applies the writes of ${transaction}, and releases its locks.`
      : `${id} commits ${transaction}. This is the commit point.`;
  },
  playground: {
    scenario: '2pc/quiet',
    seed: '1',
    params: { coordinators: 1, clients: 2, operations: 20, thinkMs: 400, chaosMs: 10_000 },
  },
  requests: [
    { label: 'Transfer from k0 to k1', intent: { ...transfer('k0', 'k1'), thinkMs: 0 } },
    {
      label: 'Read k0 and k1',
      intent: { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 0 },
    },
  ],
  panels: [
    {
      kind: 'quorum',
      title: 'Votes',
      caption: 'A commit needs a yes from every worker involved.',
      read: readVotes,
    },
    {
      kind: 'table',
      title: 'Transactions',
      caption: 'A worker that is prepared or blocked holds its locks.',
      read: readStates,
    },
    {
      kind: 'table',
      title: 'Accounts',
      read: readAccounts,
    },
    bankRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Workers and coordinators',
  fields: [{ name: 'transaction' }, { name: 'state' }],
  strip: { field: 'state', tones: TONES, beside: { name: 'transaction' } },
  story: [
    { field: 'state', becomes: 'BLOCKED', words: 'must wait', beside: { name: 'transaction' } },
  ],
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    transact: ({ steps }: TransactionRequest) => steps.map(({ key }) => key).join(', '),
    'transact.reply': (values?: readonly number[]) => (values ? 'committed' : 'not the leader'),
    do: ({ step: { key, add } }: DoRequest) => `${add === undefined ? 'read' : 'lock'} ${key}`,
    'do.reply': (reply: DoReply, { request: { tid, step } }: Sent<DoRequest>) =>
      reply === 'ABORTED'
        ? { short: 'aborted', told: `aborts ${tid}, which requested ${step.key}` }
        : `${step.key} = ${reply.value}`,
    prepare: () => 'can you commit?',
    'prepare.reply': (vote: Vote, { request: { tid } }: Sent<PrepareRequest>) =>
      vote === 'PREPARED'
        ? { short: 'yes', told: `votes to commit ${tid}, and can no longer abort it on its own` }
        : { short: 'no', told: `votes to abort ${tid}, because it no longer holds the locks` },
    commit: () => 'commit',
    'commit.reply': () => 'ack',
    abort: () => 'abort',
    outcome: () => 'outcome?',
    'outcome.reply': (outcome?: string) => outcome?.toLowerCase() ?? 'undecided',
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
