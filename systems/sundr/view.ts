import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataCell,
  type DataTable,
  type GraphEdge,
  type MessagesView,
  type PackView,
} from '../../framework/authoring/index.ts';
import { precedes } from './client.ts';
import type { Grant, VersionStructure } from './contract.ts';
import type { FileRequest, FileResult } from './user-machine.ts';

interface ShownFields {
  readonly alarm: string;
  readonly lie: string;
  readonly forked: readonly string[];
  readonly isWaitingForBox: boolean;
}

/** The maximum number of version structures in the graph. The latest ones are shown. */
const SHOWN_STRUCTURES = 6;

function structuresIn({ messages }: ClusterState<ShownFields>): VersionStructure[] {
  return messages
    .filter(({ type }) => type === 'commit')
    .map(({ content }) => (content as { readonly structure: VersionStructure }).structure)
    .slice(-SHOWN_STRUCTURES);
}

/**
 * Returns an edge from each version structure to its direct successors in the partial order of
 * version vectors.
 */
function edgesOf(structures: readonly VersionStructure[]): GraphEdge[] {
  const isBefore = (x: VersionStructure, y: VersionStructure): boolean =>
    x.signature < y.signature && precedes(x.content.vector, y.content.vector);
  return structures.flatMap((x) =>
    structures
      .filter((y) => isBefore(x, y) && !structures.some((m) => isBefore(x, m) && isBefore(m, y)))
      .map((y) => ({ from: String(x.signature), to: String(y.signature) })),
  );
}

/** Returns each user's latest request, and its result. */
function latestOperations({ servers, messages }: ClusterState<ShownFields>): DataTable {
  const rows = servers
    .filter(({ id }) => id.startsWith('u'))
    .map(({ id }) => {
      const index = messages.findLastIndex(({ type, to }) => type === 'run' && to === id);
      if (index < 0) return { id, cells: ['none yet', ''] };
      const run = messages[index]!.content as FileRequest;
      const reply = messages
        .slice(index)
        .find(({ type, from }) => type === 'run.reply' && from === id);
      return {
        id,
        cells: [requestText(run), resultCell(run, reply?.content as FileResult | undefined)],
      };
    });
  return { columns: ['user', 'latest operation', 'result'], rows };
}

const requestText = (run: FileRequest): string =>
  run.op === 'fetch' ? `read ${run.owner}'s ${run.name}` : `write “${run.content}”`;

function resultCell({ op }: FileRequest, result: FileResult | undefined): DataCell {
  if (result === undefined) return 'waiting';
  if (result.status !== 'ok')
    return result.status === 'alarm' ? { text: 'alarm', tone: 'warn' } : result.status;
  return op === 'fetch' ? `“${result.content}”` : 'done';
}

const LIE_SENTENCES: Readonly<Record<string, (user: string) => string>> = {
  fork: (user) => `The server starts to hide the other users' operations from ${user}.`,
  reveal: (user) => `The server shows ${user} the operations that it has hidden.`,
  rollback: (user) => `The server discards the last operation of ${user}.`,
  alter: () => 'The server will alter the next file that a user reads.',
};

const request = (label: string, op: string, user: string) => ({ label, intent: { op, user } });

/** Returns the index of a user's color. Red is reserved for the lying server. */
const colorOf = (user: string): number => Number(user.slice(1)) + 1;

const cluster: ClusterView = clusterView<ShownFields>({
  // The applications only tell the users and the server what to do next.
  isHidden: (id) => id === 'auditor' || /^c\d+$/.test(id),
  playground: {
    scenario: 'sundr/quiet',
    seed: '1',
    params: { clients: 1, operations: 4, thinkMs: 300, chaosMs: 5000 },
  },
  node({ id, fields: { alarm, lie, isWaitingForBox } }, state) {
    if (id === 'box') return { role: 'time stamp box' };

    if (id === 'server')
      return lie === undefined ? { role: 'honest' } : { role: 'lying', tone: 'bad' };
    if (alarm !== undefined) return { role: 'detected a lie', tone: 'warn', color: colorOf(id) };
    if (isWaitingForBox === true) return { role: 'stopped', tone: 'warn', color: colorOf(id) };
    const isForked = state.node('server').fields.forked?.includes(id) === true;
    return { role: isForked ? 'deceived' : undefined, color: colorOf(id) };
  },
  narrate({ id, fields: { alarm, lie, isWaitingForBox } }, before) {
    if (alarm !== before.alarm) return `${id} detects a lie and stops: ${alarm}.`;
    if (isWaitingForBox === true && before.isWaitingForBox !== true)
      return `${id} stops, because the latest time stamp is too old.`;
    if (lie === undefined || lie === before.lie) return undefined;
    const [kind, user] = lie.split(' ');
    return LIE_SENTENCES[kind!]?.(user!) ?? `The server starts to lie (${lie}).`;
  },
  requests: [
    request('u0 writes a file', 'modify', 'u0'),
    request("u1 reads u0's file", 'fetch', 'u1'),
    request('Lie: fork u1', 'fork', 'u1'),
    request('Lie: show u1 everything', 'reveal', 'u1'),
    request('Lie: roll u1 back', 'rollback', 'u1'),
  ],
  panels: [
    { kind: 'table', title: 'Users', read: latestOperations },
    {
      kind: 'graph',
      title: 'Signed vectors',
      caption:
        'Each box has a signer, and the number of operations that it has seen of u0, u1, ... An ' +
        'arrow leads to a vector that includes the one before, so a branch is a fork.',
      read(state) {
        const users = state.servers.map(({ id }) => id).filter((id) => id.startsWith('u'));
        const structures = structuresIn(state);
        const vertices = structures.map(({ by, signature, content: { vector } }) => {
          const detail = users.map((user) => vector[user] ?? 0).join(',');
          return { id: String(signature), label: by, detail, color: colorOf(by) };
        });
        return { vertices, edges: edgesOf(structures) };
      },
    },
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    run: requestText,
    'run.reply': (result: FileResult) =>
      result.status === 'ok' ? result.content || 'ok' : result.status,
    lock: () => 'lock',
    'lock.reply': (grant: Grant | null) => (grant === null ? 'busy' : 'latest vectors'),
    commit({ structure }: { structure: VersionStructure }) {
      const counts = Object.entries(structure.content.vector).map(
        ([user, count]) => `${count} of ${user}`,
      );
      return {
        short: 'signed vector',
        told: `signs a version vector, which counts these operations: ${counts.join(', ')}`,
      };
    },
    'commit.reply': (isInstalled: boolean) => (isInstalled ? 'ok' : 'rejected'),
    store: () => 'file',
    'store.reply': () => 'ok',
    retrieve: () => 'get data',
    'retrieve.reply': () => 'data',
    lie: ({ lie, user }: { lie: string; user: string }) => `${lie} ${user}`,
    'lie.reply': () => 'ok',
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
