import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type DeliveredMessage,
  type FieldsView,
  type LogCell,
  type MessagesView,
  type NodeState,
  type PackView,
  type QuorumCounters,
  type Sent,
  type Tone,
} from '../../framework/authoring/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { PbftEvent } from './contract.ts';
import type * as messages from './messages.ts';
import { numberOf } from './proofs.ts';

/** The fields that a replica publishes for the viewer. */
interface ShownReplica {
  readonly phase: 'primary' | 'backup' | 'view change' | 'liar';
  readonly view: number;
  readonly executed: number;
}

type VoteEvent = Extract<PbftEvent, messages.Vote>;

const TONES: Readonly<Record<ShownReplica['phase'], Tone>> = {
  primary: 'strong',
  backup: 'quiet',
  'view change': 'warn',
  liar: 'bad',
};

/** Names a request by a letter instead of its digest, so that it cannot be taken for a number. */
function letterOf(digest: string): string {
  const number = Number(digest.slice(1));
  if (!Number.isInteger(number)) return digest;
  return String.fromCodePoint(65 + (number % 26)) + (number < 26 ? '' : Math.floor(number / 26));
}

const votesOf = (replica: NodeState<ShownReplica>): readonly VoteEvent[] =>
  replica.revealed<VoteEvent>('votes');

/**
 * Returns a replica's row in the viewer's log table. There is one cell per sequence number, which
 * shows the digest of the request that the replica accepted last for that number.
 */
function cellsOf(replica: NodeState<ShownReplica>): LogCell[] {
  const cells = new Map<number, LogCell>();
  const accepted = new Map<string, string>();
  for (const { type, view, n, digest } of votesOf(replica)) {
    const first = accepted.get(`${view} ${n}`) ?? digest;
    accepted.set(`${view} ${n}`, first);
    if (first !== digest) {
      cells.set(n, {
        index: n,
        text: `${letterOf(first)} + ${letterOf(digest)}`,
        detail: 'accepted both',
      });
      continue;
    }
    const isFinal = type === 'committed' || cells.get(n)?.isFinal === true;
    const detail = `${type} in view ${view}`;
    cells.set(n, {
      index: n,
      text: letterOf(digest),
      color: Number(digest.slice(1)) + 1,
      isFinal,
      detail,
    });
  }
  return [...cells.values()].toSorted((a, b) => a.index - b.index);
}

/** Returns the newest vote of any replica, ordered by view and then by sequence number. */
function latestVote({ servers }: ClusterState<ShownReplica>): VoteEvent | undefined {
  const recent = servers.flatMap((replica) => votesOf(replica).slice(-10));
  return recent.toSorted((a, b) => a.view - b.view || a.n - b.n).at(-1);
}

/** The number of recent messages that are searched for votes and replies. */
const RECENT_MESSAGES = 120;

/** Returns false for a message that a replica has forwarded, or forged in another's name. */
const isSignedBySender = ({ from, content }: DeliveredMessage): boolean =>
  (content as Signed<unknown>).by === from;

/**
 * Returns a quorum display of the replicas that have recently asked for a new view, or an empty
 * array if none has.
 */
function readViewChanges(state: ClusterState<ShownReplica>): QuorumCounters['counters'] {
  const requests = state.messages
    .slice(-RECENT_MESSAGES)
    .filter(({ type }) => type === 'view-change')
    .map(({ content }) => content as Signed<messages.ViewChange>);
  const view = requests.at(-1)?.content.view;
  if (view === undefined) return [];
  const counter = {
    label: `View change to ${view}`,
    members: state.servers.map(({ id }) => id),
    yes: requests.filter(({ content }) => content.view === view).map(({ by }) => by),
    needed: 2 * Number(state.params['f']) + 1,
  };
  return [counter];
}

/** Formats the string that a request returned. */
const resultText = (result: string): string =>
  result.trim().split(' ').slice(-3).join(', ') || 'empty';

/** Returns one quorum display for each result that the latest request has received. */
function readReplies(state: ClusterState<ShownReplica>): QuorumCounters {
  const end = state.messages.findLastIndex(({ type }) => type === 'reply') + 1;
  const replies = state.messages
    .slice(Math.max(0, end - RECENT_MESSAGES), end)
    .filter((message) => message.type === 'reply' && isSignedBySender(message))
    .map(({ from, to, content }) => ({ from, to, ...(content as Signed<messages.Reply>).content }));
  const last = replies.at(-1);
  const latest = replies.filter(({ to, t }) => to === last?.to && t === last.t);
  const counters = [...new Set(latest.map(({ result }) => result))].map((result) => ({
    label: `Replies “${resultText(result)}” to ${last!.to}`,
    members: state.servers.map(({ id }) => id),
    yes: latest.filter((reply) => reply.result === result).map(({ from }) => from),
    needed: Number(state.params['f']) + 1,
  }));
  return { counters };
}

/**
 * Returns the quorum displays of the "Votes" panel: one for each request that has votes for the
 * latest sequence number, and one for a recent view change.
 */
function readVotes(state: ClusterState<ShownReplica>): QuorumCounters {
  const latest = latestVote(state);
  const viewChanges = readViewChanges(state);
  if (latest === undefined) return { counters: viewChanges };
  // A Byzantine replica reports no events, so its votes are known only from its messages.
  const sent = state.messages
    .slice(-RECENT_MESSAGES)
    .filter(({ type }) => type === 'pre-prepare' || type === 'prepare')
    .filter(isSignedBySender)
    .map(({ content }) => content as Signed<messages.Vote>)
    .map(({ by, content: { view, n, digest } }) => ({ by, view, n, digest }));
  const revealed = state.servers.flatMap((replica) =>
    votesOf(replica)
      .slice(-10)
      .map(({ view, n, digest }) => ({ by: replica.id, view, n, digest })),
  );
  const votes = [...revealed, ...sent].filter(
    ({ view, n }) => view === latest.view && n === latest.n,
  );
  const counters = [...new Set(votes.map(({ digest }) => digest))].toSorted().map((digest) => ({
    label: `Request ${letterOf(digest)} as number ${latest.n}`,
    members: state.servers.map(({ id }) => id),
    yes: votes.filter((vote) => vote.digest === digest).map(({ by }) => by),
    needed: 2 * Number(state.params['f']) + 1,
  }));
  return { counters: [...viewChanges, ...counters] };
}

const replicas: ClusterView = clusterView<ShownReplica>({
  layout: 'ring',
  background: ['status', 'checkpoint'],
  isHidden: (id) => id === 'auditor',
  // A run's configuration stores Byzantine replicas in its list of clients. Only the real clients
  // have IDs that start with "c".
  isClient: (id) => id.startsWith('c'),
  playground: { scenario: 'pbft/quiet', seed: '1', params: { operations: 5, chaosMs: 5000 } },
  node({ isClient, fields: { phase, view } }) {
    if (isClient || phase === undefined) return {};
    const detail = view === undefined ? undefined : `view ${view}`;
    return { role: phase, tone: TONES[phase], detail };
  },
  narrate({ id, fields: { phase, view, executed } }, before) {
    if (before.phase === undefined) return undefined;
    if (phase !== before.phase || view !== before.view) {
      if (phase === 'view change') return `${id} leaves its view, and asks for view ${view}.`;
      return `${id} enters view ${view} as ${phase === 'primary' ? 'the primary' : 'a backup'}.`;
    }
    return executed === before.executed ? undefined : `${id} executes sequence number ${executed}.`;
  },
  requests: [
    { label: 'Append to k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Read k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'log',
      title: 'Sequence numbers',
      caption:
        'Each letter and colour is a request, under its sequence number. Solid boxes are ' +
        "committed. A liar's row is empty.",
      read: ({ servers }) => ({
        rows: servers.map((replica) => ({ id: replica.id, cells: cellsOf(replica) })),
        indexLabel: 'number',
      }),
    },
    {
      kind: 'quorum',
      title: 'Votes',
      caption: "The primary's proposal counts as its vote.",
      read: readVotes,
    },
    {
      kind: 'quorum',
      title: 'Replies',
      caption: 'These are the replies to the latest request.',
      read: readReplies,
    },
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Replicas',
  fields: [
    { name: 'view' },
    { name: 'phase' },
    { name: 'lies' },
    { name: 'executed' },
    { name: 'stable', title: 'stable checkpoint' },
  ],
  strip: { field: 'phase', tones: TONES, beside: { name: 'view' } },
  story: [{ field: 'phase', becomes: 'primary', words: 'is primary', beside: { name: 'view' } }],
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    request: ({ content }: Signed<messages.Request>) =>
      content.text === undefined ? `read ${content.key}` : `add ${content.text.trim()}`,
    'pre-prepare': ({ by, content }: Signed<messages.PrePrepare>, { from, to }: Sent) => ({
      short: `pre-prepare ${letterOf(content.digest)} as ${content.n}`,
      told:
        by === from
          ? `proposes request ${letterOf(content.digest)} to ${to} as number ${content.n}`
          : `forwards ${by}'s pre-prepare for sequence number ${content.n} to ${to}`,
    }),
    prepare: ({ content }: Signed<messages.Vote>) =>
      `prepare ${letterOf(content.digest)} as ${content.n}`,
    commit: ({ content }: Signed<messages.Vote>) =>
      `commit ${letterOf(content.digest)} as ${content.n}`,
    reply: ({ content }: Signed<messages.Reply>) => resultText(content.result),
    checkpoint: ({ content }: Signed<messages.Checkpoint>) =>
      `checkpoint ${content.n} ${content.digest}`,
    'view-change': ({ content }: Signed<messages.ViewChange>, { to }: Sent) => {
      const numbers = content.prepared.map(({ prePrepare }) => prePrepare.content.n);
      const prepared = numbers.length === 0 ? 'nothing' : `sequence numbers ${numbers.join(', ')}`;
      return {
        short: `view change to ${content.view}`,
        told:
          `asks ${to} to change to view ${content.view}, and reports that it has prepared ` +
          `${prepared} since checkpoint ${numberOf(content.stable)}`,
      };
    },
    'new-view': ({ content }: Signed<messages.NewView>, { to }: Sent) => ({
      short: `new view ${content.view}`,
      told:
        `announces view ${content.view} to ${to}, and includes the view-change messages of ` +
        content.viewChanges.map(({ by }) => by).join(', '),
    }),
    status: ({ executed }: messages.Status) => `stuck at ${executed}`,
    copy: ({ stable }: messages.Copy) => `state at ${numberOf(stable)}`,
  },
};

export const views: readonly PackView[] = [replicas, timeline, messageLabels];
