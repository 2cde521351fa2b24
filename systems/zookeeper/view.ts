import {
  type ClusterView,
  clusterView,
  type DataRow,
  type FieldsView,
  type MessagesView,
  type PackView,
  type MessageLabel,
  type Sent,
} from '../../framework/authoring/index.ts';
import { withoutMarks } from './marked-text.ts';
import type { Reply, Request, WatchEvent } from './messages.ts';
import type { ToLeader } from './replica.ts';
import { type Nodes, parentOf } from './tree.ts';

/** The fields that a server publishes for the viewer. */
interface ShownServer {
  readonly role: 'leader' | 'follower';
  readonly zxid: number;
}

const TONES = { leader: 'strong', follower: 'quiet' } as const;

const ensemble: ClusterView = clusterView<ShownServer>({
  layout: 'ring',
  background: ['segment received', 'AppendEntries', 'RequestVote', 'ping', 'live sessions'],
  isHidden: (id) => id === 'auditor',
  isClient: (id) => !/^s\d/.test(id),
  playground: { scenario: 'zookeeper/quiet', seed: '3' },
  node(node) {
    if (node.id === 'store') return { role: 'shared resource' };
    const { role, zxid = 0 } = node.fields;
    if (role !== undefined) return { role, tone: TONES[role], detail: `zxid ${zxid}` };
    const seen = node.revealed<number>('seen').at(-1);
    return seen === undefined ? {} : { role: `seen zxid ${seen}` };
  },
  narrate({ id, fields: { role, zxid } }, before) {
    if (role === 'leader' && before.role !== 'leader') return `${id} is now the leader.`;
    return zxid === undefined || zxid === before.zxid
      ? undefined
      : `${id} applies the log up to zxid ${zxid}.`;
  },
  requests: [
    { label: 'Append to /k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Read /k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Positions in the log',
      caption:
        'The zxid is the number of the last write that a server has applied, or that a client ' +
        'has seen.',
      read({ servers, clients }) {
        const newest = Math.max(0, ...servers.map(({ fields }) => fields.zxid ?? 0));
        const rowOf = (id: string, zxid: number): DataRow => {
          const behind = { text: `${newest - zxid} behind`, tone: 'warn' } as const;
          return { id, cells: [zxid, zxid >= newest ? { text: 'current', tone: 'good' } : behind] };
        };
        const rows = [
          ...servers.map(({ id, fields }) => rowOf(id, fields.zxid ?? 0)),
          ...clients
            .filter(({ id }) => id !== 'store')
            .map((client) => rowOf(client.id, client.revealed<number>('seen').at(-1) ?? 0)),
        ];
        return { columns: ['node', 'zxid', 'state'], rows };
      },
    },
    {
      kind: 'table',
      title: 'Copies',
      caption: 'A read returns the data in the copy of the server that gets it.',
      read(state) {
        // One tree is revealed per zxid, starting at 1.
        const trees = state.node('').revealed<Nodes>('tree');
        const rows = state.servers.map(({ id, fields: { zxid = 0 } }) => {
          const texts = Object.values(trees[zxid - 1] ?? {}).map(({ data }) => withoutMarks(data));
          return { id, cells: [texts.filter(Boolean).join('| ').trim()] };
        });
        return { columns: ['server', 'data'], rows };
      },
    },
    {
      kind: 'tree',
      title: 'Znodes',
      caption: 'This is the newest tree that any server has.',
      read(state) {
        const nodes = state.node('').revealed<Nodes>('tree').at(-1) ?? {};
        if (!('/' in nodes)) return { items: [{ id: '/' }] };
        const items = Object.entries(nodes).map(([path, { data, owner }]) => ({
          id: path,
          parent: path === '/' ? undefined : parentOf(path),
          // Shorten the ID and the ten-digit suffix of a lock's znode.
          label: path.replace(/(@[\d.]+)?-0+(?=\d+$)/, '-'),
          detail: owner === 0 ? withoutMarks(data).trim() : 'ephemeral',
        }));
        return { items };
      },
    },
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Servers',
  fields: [{ name: 'role' }, { name: 'zxid' }],
  strip: { field: 'role', tones: TONES },
  story: [{ field: 'role', becomes: 'leader', words: 'becomes leader' }],
};

/** A message on a connection between a client and a server, or from a server to the leader. */
interface Segment {
  readonly content: Request | Reply | WatchEvent | ToLeader;
}

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    segment: ({ content }: Segment, { to }: Sent) => {
      if ('op' in content) return labelRequest(content, to);
      if ('event' in content) {
        const { event, zxid } = content;
        return {
          short: `${event} has changed`,
          told: `notifies ${to} that ${event}, which it watches, has changed (zxid ${zxid})`,
        };
      }
      if ('heard' in content) return 'live sessions';
      if ('entry' in content) return `forward ${content.entry.op}`;
      return labelReply(content, to);
    },
    'segment received': () => 'ack',
    close: () => 'close',
    // Raft replicates the log in place of the paper's protocol, Zab.
    RequestVote: () => 'elect me?',
    'RequestVote.reply': ({ voteGranted }: { readonly voteGranted: boolean }) =>
      voteGranted ? 'vote' : 'no vote',
    AppendEntries: () => 'replicate log',
    'AppendEntries.reply': () => 'ack',
  },
};

function labelRequest(request: Request, to: string): MessageLabel {
  const { op } = request;
  if (op === 'connect') {
    const { session, zxid } = request;
    if (session === 0) return { short: 'connect', told: `asks ${to} for a session` };
    const told = `asks ${to} to continue session ${session}, and has seen zxid ${zxid}`;
    return { short: `connect, seen ${zxid}`, told };
  }
  return { short: 'path' in request ? `${op} ${request.path}` : op };
}

function labelReply({ error, zxid }: Reply, to: string): MessageLabel {
  if (error !== 'session expired') return { short: error ?? `reply, zxid ${zxid}` };
  return { short: error, told: `notifies ${to} that its session has expired` };
}

export const views: readonly PackView[] = [ensemble, timeline, messageLabels];
