import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type FieldsView,
  type MessagesView,
  type NodeState,
  type PackView,
  type Sent,
  type Tone,
} from '../../framework/authoring/index.ts';
import type { Messages, MessageType } from './consensus.ts';
import {
  compareProposalNumbers as compare,
  type PaxosEvent,
  type ProposalNumber,
} from './contract.ts';
import type { MultiPaxosMessages } from './multi-paxos.ts';
import type { Command } from './store.ts';

/** The fields that a server publishes for the viewer. */
interface ShownServer {
  readonly proposer: 'idle' | 'phase 1' | 'phase 2' | 'leader';
  readonly learned: number;
}

/** A Paxos event that has a proposal number. Only these events are recorded for the viewer. */
type NumberedEvent = Extract<PaxosEvent, { n: ProposalNumber }>;

const TONES: Readonly<Record<ShownServer['proposer'], Tone>> = {
  idle: 'quiet',
  'phase 1': 'warn',
  'phase 2': 'strong',
  leader: 'strong',
};

/**
 * Formats a proposal number as one integer whose last digit is the server: 21 is round 2 of s1. The
 * third part, which distinguishes restarts of the server, is omitted because it rarely matters to a
 * reader.
 */
const formatNumber = ([round, server]: ProposalNumber): string => `${round}${server}`;

function formatValue(value: unknown): string {
  if (typeof value === 'string') return value;
  const { client, key, text } = value as Command;
  return `${client}: ${text === undefined ? 'get' : 'append to'} ${key}`;
}

/**
 * Returns the index of the colour in which a value is drawn. Each client has its own colour, and
 * the first number in a formatted value identifies the client. Indexes 0 and 1 are skipped,
 * because idle servers are grey and proposers are blue.
 */
const colorOf = (value: string): number => 2 + Number(/\d+/.exec(value)?.[0] ?? 0);

/** Returns the highest Paxos instance number in the latest events of the servers. */
function latestInstance({ servers }: ClusterState<ShownServer>): number {
  const lastOf = (server: NodeState<ShownServer>): number =>
    server.revealed<NumberedEvent>('events').at(-1)?.seq ?? 0;
  return Math.max(0, ...servers.map(lastOf));
}

function eventsOf(server: NodeState<ShownServer>, instance: number): NumberedEvent[] {
  return server.revealed<NumberedEvent>('events').filter(({ seq }) => seq === instance);
}

const peers: ClusterView = clusterView<ShownServer>({
  layout: 'ring',
  background: ['status', 'started', 'heartbeat', 'alive'],
  isHidden: (id) => id === 'auditor' || id.includes('reader of'),
  node({ id, isClient, fields: { proposer = 'idle', learned } }, { operations }) {
    if (isClient) {
      const last = operations.findLast(({ client }) => client === id);
      const { seq, value } = (last?.input ?? {}) as { seq?: number; value?: string };
      const isProposing = seq !== undefined && last?.untilMs === undefined;
      return isProposing ? { role: `wants ${value}` } : {};
    }
    const role = proposer === 'leader' ? proposer : `proposer, ${proposer}`;
    return {
      role: proposer === 'idle' ? 'acceptor' : role,
      tone: TONES[proposer],
      detail: learned === undefined ? undefined : 'learned',
    };
  },
  narrate({ id, fields: { proposer, learned } }, before) {
    if (learned !== before.learned) return `${id} learns which value was chosen.`;
    if (proposer === before.proposer) return undefined;
    if (proposer === 'idle') return before.proposer && `${id} stops proposing.`;
    if (proposer === 'leader') return `${id} has promises for all later instances, and leads.`;
    if (proposer === 'phase 1') return `${id} starts phase 1, and asks all acceptors for promises.`;
    return `${id} has promises from a majority, and asks all acceptors to accept its proposal.`;
  },
  panels: [
    {
      kind: 'table',
      title: 'Acceptors',
      caption:
        'Each acceptor stores the highest proposal number that it has promised, and the last ' +
        'proposal that it has accepted.',
      read(state) {
        const seq = latestInstance(state);
        const rows = state.servers.map((server) => {
          const responses = eventsOf(server, seq).filter(({ type }) => type !== 'proposed');
          const promised = responses.at(-1);
          const accepted = responses.findLast((event) => event.type === 'accepted');
          const value = accepted && formatValue(accepted.value);
          const cells = [
            promised === undefined ? '-' : formatNumber(promised.n),
            accepted === undefined ? '-' : formatNumber(accepted.n),
            value === undefined ? '-' : { text: value, color: colorOf(value) },
          ];
          return { id: server.id, cells };
        });
        return {
          columns: [seq === 0 ? 'server' : `instance ${seq}`, 'promised', 'accepted', 'value'],
          rows,
        };
      },
    },
    {
      kind: 'quorum',
      title: 'Proposals',
      caption: 'A tick marks an acceptor that has accepted the proposal.',
      read(state) {
        const seq = latestInstance(state);
        const members = state.servers.map(({ id }) => id);
        const events = state.servers.map((server) => eventsOf(server, seq));
        const proposals = events.flat().filter((event) => event.type === 'proposed');
        const needed = Math.floor(members.length / 2) + 1;
        const latest = proposals.toSorted((a, b) => compare(a.n, b.n)).slice(-3);
        const counters = latest.map(({ n, value }) => ({
          label: `Proposal ${formatNumber(n)}: ${formatValue(value)}`,
          members,
          yes: members.filter((_, i) =>
            events[i]!.some((event) => event.type === 'accepted' && compare(event.n, n) === 0),
          ),
          needed,
        }));
        const none = { label: 'No proposal yet', members, yes: [], needed };
        return { counters: counters.length > 0 ? counters : [none] };
      },
    },
  ],
});

/** The cluster view for `paxos/quiet`, with buttons to choose the server that proposes a value. */
const peersWithRequests: ClusterView = {
  ...peers,
  scenarios: ['paxos/quiet'],
  requests: ['s0', 's1', 's2'].map((server) => ({
    label: `Propose a value at ${server}`,
    intent: { op: 'propose', seq: 0, server, thinkMs: 0 },
  })),
};

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Servers',
  fields: [
    { name: 'proposer' },
    { name: 'learned', title: 'last learned instance' },
    { name: 'executed', title: 'commands' },
    { name: 'done', title: 'done up to' },
    { name: 'min', title: 'first remembered instance' },
  ],
  strip: { field: 'proposer', tones: TONES },
  story: [{ field: 'learned', words: 'learns the value of instance' }],
};

const acceptors: PackView = {
  kind: 'table',
  name: 'instances',
  title: 'Acceptors',
  key: 'instance',
  columns: [{ name: 'promised' }, { name: 'accepted' }, { name: 'value' }],
};

interface Envelope<T extends MessageType> {
  readonly seq: number;
  readonly content: Messages[T];
}

/** Names a Paxos instance, except for the first one, which is the only one in a short run. */
const inInstance = (seq: number): string => (seq === 0 ? '' : ` in instance ${seq}`);

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    prepare: ({ content }: Envelope<'prepare'>) => `prepare ${formatNumber(content.n)}`,
    promise({ seq, content: { n, accepted } }: Envelope<'promise'>, { to }: Sent) {
      const number = formatNumber(n);
      const promise = `promises ${to} to accept no proposal below ${number}${inInstance(seq)}`;
      if (accepted === undefined) return { short: 'promise', told: promise };
      const earlier = formatNumber(accepted.n);
      const told = `${promise}, and reports that it has accepted proposal ${earlier}`;
      return { short: `promise, had ${earlier}`, told };
    },
    accept: ({ content }: Envelope<'accept'>) =>
      `accept ${formatNumber(content.n)}: ${formatValue(content.value)}`,
    accepted: ({ content }: Envelope<'accepted'>) => `accepted ${formatNumber(content.n)}`,
    refused({ seq, content }: Envelope<'refused'>, { to }: Sent) {
      const promised = formatNumber(content.promised);
      const told =
        `rejects a request from ${to}${inInstance(seq)}, because it has promised to accept no ` +
        `proposal below ${promised}`;
      return { short: `no, promised ${promised}`, told };
    },
    decided: ({ content }: Envelope<'decided'>) => `chosen: ${formatValue(content.value)}`,
    prepareAll: ({ seq, n }: MultiPaxosMessages['prepareAll']) =>
      `prepare ${formatNumber(n)} from ${seq} on`,
    promiseAll: ({ accepted }: MultiPaxosMessages['promiseAll']) =>
      accepted.length === 0 ? 'promise' : `promise, had ${accepted.length} proposals`,
    acceptOne: ({ seq, n, value }: MultiPaxosMessages['acceptOne']) =>
      `accept ${formatNumber(n)} in ${seq}: ${formatValue(value)}`,
    acceptedOne: ({ seq, n }: MultiPaxosMessages['acceptedOne']) =>
      `accepted ${formatNumber(n)} in ${seq}`,
    preempted: ({ promised }: MultiPaxosMessages['preempted']) =>
      `no, promised ${formatNumber(promised)}`,
    chosen: ({ values }: MultiPaxosMessages['chosen']) =>
      values.length === 1
        ? `chosen: ${formatValue(values[0]![1])}`
        : `${values.length} chosen values`,
    forward: ({ command }: MultiPaxosMessages['forward']) => `propose ${formatValue(command)}`,
    start: ({ value }: { readonly value: string }) => `propose ${value}`,
    'start.reply': () => 'started',
    status: () => 'chosen yet?',
  },
};

export const views: readonly PackView[] = [
  peersWithRequests,
  peers,
  timeline,
  acceptors,
  messageLabels,
];
