/** Defines how the playground draws a Raft cluster. Lab 4 reuses parts of this file. */
import {
  clusterView,
  type ClusterState,
  type ClusterView,
  type LogGrid,
  type LogRow,
  type NodeState,
  type Panel,
  type QuorumCounter,
  type StoredEntry,
} from '../../framework/authoring/index.ts';
import type { RequestVoteArgs, RequestVoteReply } from '../../raft/index.ts';
import { narrateLeadership, raftLook, type RaftFields } from './raft-look.ts';

type Server = NodeState<RaftFields>;

/** Returns a sentence that describes how a server's role or log changed, if either did. */
export function narrateRaft(server: Server, before: Partial<RaftFields>): string | undefined {
  const { id, fields } = server;
  const { role, lastIndex = 0, commitIndex = 0 } = fields;
  const leadership = narrateLeadership(server, before);
  if (leadership !== undefined || before.lastIndex === undefined) return leadership;
  if (role === 'leader' && commitIndex > (before.commitIndex ?? 0)) {
    return `${id} committed index ${commitIndex}, because a majority stores that entry.`;
  }
  if (lastIndex === 'unknown' || before.lastIndex === 'unknown') return undefined;
  if (lastIndex <= before.lastIndex) return undefined;
  if (role === 'leader') return `${id} appended a client's command at index ${lastIndex}.`;
  const last = server.log('log').at(-1);
  if (last === undefined) return `${id} installed a snapshot up to index ${lastIndex}.`;
  return `${id} stored an entry from term ${last.group} at index ${lastIndex}.`;
}

/** Returns true if only the result of a server's `getState` is known. */
function hasNoView({ fields }: Server): boolean {
  return fields.role !== undefined && fields.lastIndex === undefined;
}

/** The highest commit index in the first `count` updates of each server. */
const highest = new WeakMap<Server, { count: number; commitIndex: number }>();

/** A restart resets a server's commit index, but the entries up to the highest remain committed. */
function highestCommitIndex(server: Server): number {
  let { count = 0, commitIndex = 0 } = highest.get(server) ?? {};
  for (; count < server.updates.length; count++)
    commitIndex = Math.max(commitIndex, server.updates[count]!.fields.commitIndex ?? 0);
  highest.set(server, { count, commitIndex });
  return commitIndex;
}

function logRow(server: Server, textOf: (entry: StoredEntry) => string): LogRow {
  const committed = highestCommitIndex(server);
  return {
    id: server.id,
    snapshot: server.fields.snapshotIndex,
    cells: server.log('log').map((entry) => {
      const { index, group: term, text } = entry;
      return { index, text: textOf(entry), color: term, isFinal: index <= committed, detail: text };
    }),
  };
}

/** Returns the content of a log panel. `textOf` labels an entry. */
export function logGrid(
  servers: readonly Server[],
  textOf: (entry: StoredEntry) => string,
): LogGrid {
  if (servers.some(hasNoView))
    return { rows: [], note: 'The logs are unknown, because this Raft exposes no view.' };
  return { indexLabel: 'index', rows: servers.map((server) => logRow(server, textOf)) };
}

const logsPanel: Panel<RaftFields> = {
  kind: 'log',
  title: 'Logs',
  caption: '"T1" is an entry from the leader of term 1. A dashed entry is not committed yet.',
  read: ({ servers }) => logGrid(servers, ({ group: term }) => `T${term}`),
};

type Message = ClusterState['messages'][number];

function isVoteReply({ type }: Message): boolean {
  return type === 'RequestVote.reply';
}

function isCountable({ request, content }: Message): boolean {
  const hasTerm = request === undefined || (request as Partial<RequestVoteArgs>).term !== undefined;
  return (
    hasTerm && typeof (content as Partial<RequestVoteReply> | undefined)?.voteGranted === 'boolean'
  );
}

/** Returns the vote count of each candidate of the latest term. */
function elections(state: ClusterState<RaftFields>): QuorumCounter[] {
  const { servers, messages } = state;
  const term = Math.max(0, ...servers.map(({ fields }) => fields.term ?? 0));
  const members = servers.map(({ id }) => id);
  const candidacies = servers.flatMap(({ id, updates }) => {
    const start = updates.find(({ fields }) => fields.term === term && fields.role !== 'follower');
    return start === undefined ? [] : [{ id, atMs: start.atMs }];
  });
  // Search only the messages since the first candidate started this election, because no vote can
  // be older.
  const startMs = Math.min(...candidacies.map(({ atMs }) => atMs));
  const replies = messages
    .slice(messages.findLastIndex(({ atMs }) => atMs < startMs) + 1)
    .filter(isVoteReply)
    .filter(({ request }) => (request as RequestVoteArgs | undefined)?.term === term);
  const voters = (candidate: string, isGranted: boolean): string[] =>
    replies
      .filter(
        ({ to, content }) =>
          to === candidate && (content as RequestVoteReply).voteGranted === isGranted,
      )
      .map(({ from }) => from);
  const needed = Math.floor(members.length / 2) + 1;
  if (candidacies.length === 0) return [{ label: 'No candidate yet', members, yes: [], needed }];
  return candidacies.map(({ id }) => ({
    label: `Votes for ${id} in term ${term}`,
    members,
    yes: [id, ...voters(id, true)],
    no: voters(id, false),
    needed,
  }));
}

export const electionPanel: Panel<RaftFields> = {
  kind: 'quorum',
  title: 'Election',
  read(state) {
    if (state.servers.some(hasNoView))
      return { counters: [], note: 'The candidates are unknown without a view.' };
    const last = state.messages.findLast(isVoteReply);
    if (last === undefined || isCountable(last)) return { counters: elections(state) };
    const note =
      'The votes cannot be counted. RequestVote and its reply must have the fields ' +
      'of Figure 2: term and voteGranted.';
    return { counters: [], note };
  },
};

export const raftCluster: ClusterView = clusterView<RaftFields>({
  // The clients call the servers directly, so they have no messages to draw.
  isHidden: (id) => !/^s\d+$/.test(id),
  background: ['heartbeat'],
  node: raftLook,
  narrate: narrateRaft,
  panels: [logsPanel, electionPanel],
  requests: [{ label: 'Append a command', intent: { op: 'append', thinkMs: 0 } }],
});
