import {
  type ClusterState,
  clusterView,
  type DataCell,
  type DataTable,
  type MessagesView,
  type PackView,
} from '../../framework/authoring/index.ts';
import type { Block, FileCall, FileReply } from './contract.ts';
import type { Snapshot } from './invariants.ts';
import { type LockRequest, LOCKS } from './lock-service.ts';
import { PETAL, type PetalRequest } from './petal.ts';

interface Shown {
  readonly lease: number;
  readonly recovering: number | null;
  /** The last lease that expired, as its server's name and its ID, such as "s0 2". */
  readonly expired: string;
}

function snapshotOf(state: ClusterState<Shown>): Snapshot {
  return (
    state.node('').revealed<Snapshot>('services').at(-1) ?? {
      paths: [{ path: '/', version: 0 }],
      leases: [],
    }
  );
}

const namesText = (names: Iterable<string>): string => [...names].toSorted().join(', ') || 'empty';

/** Returns the names in a directory's block, or undefined if the block is no directory. */
function entriesOf(block?: Block): string[] | undefined {
  const content = block?.content;
  return typeof content === 'object' && content.type === 'directory'
    ? Object.keys(content.entries)
    : undefined;
}

/**
 * Returns the names in a server's cached copy of the root directory, or undefined if it has none.
 * The copy is the block that the server last read, with the calls that it has completed since.
 */
function cachedRoot({ messages }: ClusterState<Shown>, server: string): Set<string> | undefined {
  let names: Set<string> | undefined;
  for (const { type, from, to, content, request } of messages) {
    if (type === 'read.reply' && to === server && (request as PetalRequest).name === 'i0')
      names = new Set(entriesOf(content as Block));
    if (from !== server) continue;
    const { inode, keepsShared, reply } = (content ?? {}) as {
      inode?: number;
      keepsShared?: boolean;
      reply?: FileReply;
    };
    if (type === 'release' && inode === 0 && keepsShared !== true) names = undefined;
    if (type !== 'call.reply' || reply === undefined || reply.error !== undefined) continue;
    const { call } = (request ?? {}) as { call?: FileCall };
    if (call === undefined) continue;
    const { op, path, to: target = path } = call;
    if (op === 'unlink' || op === 'rename') names?.delete(path.slice(1));
    if (['create', 'mkdir', 'rename'].includes(op) && target.lastIndexOf('/') === 0)
      names?.add(target.slice(1));
  }
  return names;
}

/** Returns one row per file server with its lock and its copy of the root, and one for Petal. */
function rootTable(state: ClusterState<Shown>): DataTable {
  const { leases, paths } = snapshotOf(state);
  const servers = state.servers.filter(({ id }) => id.startsWith('s'));
  const rows = servers.map(({ id, status }) => {
    const lease = leases.findLast(({ server }) => server === id);
    const mode = /(?:^|, )\/ \((.)\)/.exec(lease?.locks ?? '')?.[1];
    const names = mode === undefined ? undefined : cachedRoot(state, id);
    const copy: DataCell =
      status === 'down'
        ? { text: 'lost', tone: 'bad' }
        : names === undefined
          ? 'no copy'
          : { text: namesText(names), tone: 'strong' };
    const lock: DataCell =
      (lease?.state ?? 'valid') === 'valid'
        ? ({ R: 'read', W: 'write' }[mode ?? ''] ?? 'none')
        : { text: 'expired', tone: 'bad' };
    return { id, cells: [copy, lock, lease?.records ?? 0] };
  });
  const stored = paths.flatMap(({ path }) => /^\/([^/]+)$/.exec(path)?.[1] ?? []);
  return {
    columns: ['machine', 'its copy of /', 'lock', 'log records'],
    rows: [...rows, { id: PETAL, cells: [{ text: namesText(stored), tone: 'strong' }, '', ''] }],
  };
}

const cluster = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => (id.startsWith('s') ? 'Workstations' : undefined),
  background: ['renew', 'mount', 'connect'],
  isHidden: (id) => id === 'auditor',
  node({ id, isClient, fields: { recovering } }) {
    if (isClient) return {};
    if (id === PETAL || id === LOCKS)
      return { role: id === PETAL ? 'shared disk' : 'grants locks' };
    return typeof recovering === 'number' ? { role: 'replays a log', tone: 'warn' } : {};
  },
  narrate({ id, fields: { expired, recovering } }, before) {
    if (expired !== undefined) return `The lease of ${expired.split(' ')[0]} has expired.`;
    if (recovering === before.recovering) return undefined;
    return recovering === null
      ? `${id} has finished replaying the log.`
      : `${id} replays the log of a server whose lease has expired.`;
  },
  playground: {
    scenario: 'frangipani/quiet',
    seed: '1',
    params: { servers: 2, clients: 2, operations: 4, thinkMs: 600, chaosMs: 5000 },
  },
  requests: [0, 1].flatMap((server) => [
    {
      label: `Create /f0 on s${server}`,
      intent: { op: 'create', path: '/f0', server, thinkMs: 0 },
    },
    {
      label: `Delete /f0 on s${server}`,
      intent: { op: 'unlink', path: '/f0', server, thinkMs: 0 },
    },
    { label: `List / on s${server}`, intent: { op: 'list', path: '/', server, thinkMs: 0 } },
  ]),
  panels: [
    {
      kind: 'table',
      title: 'Copies of the root directory',
      caption: 'A workstation caches / only while it holds the lock. Its log is stored in Petal.',
      read: rootTable,
    },
    {
      kind: 'tree',
      title: 'Directory tree in Petal',
      caption: 'Changes that are only in a cache or a log do not appear here.',
      read: (state) => ({
        items: snapshotOf(state).paths.map(({ path, version }) => ({
          id: path,
          parent: path === '/' ? undefined : path.slice(0, path.lastIndexOf('/')) || '/',
          detail: version === 0 && path !== '/' ? 'name only, so far' : `version ${version}`,
        })),
      }),
    },
  ],
});

const inodeName = (inode: number): string => (inode === 0 ? '/' : 'file');
const blockName = (name: string): string =>
  name.startsWith('d') ? 'data' : inodeName(Number(name.slice(1)));

const labels: MessagesView = {
  kind: 'messages',
  words: {
    call: ({ call }: { call?: FileCall }) =>
      call === undefined ? 'connect' : `${call.op === 'unlink' ? 'delete' : call.op} ${call.path}`,
    'call.reply': (content?: { reply?: FileReply }) =>
      content?.reply?.error ??
      (content?.reply?.value === '' ? 'empty' : content?.reply?.value) ??
      'ok',
    request: ({ inode }: LockRequest) => `lock ${inodeName(inode)}`,
    'request.reply': () => 'grant',
    revoke: ({ inode }: LockRequest) => `give back ${inodeName(inode)}`,
    release: ({ inode }: LockRequest) => `release ${inodeName(inode)}`,
    read: ({ name }: PetalRequest) => `read ${blockName(name)}`,
    write: ({ name }: PetalRequest) => `write ${blockName(name)}`,
    'read.reply'(block?: Block) {
      const names = entriesOf(block);
      return names === undefined ? 'block' : `directory: ${namesText(names)}`;
    },
    log: () => 'log record',
    fence: () => 'lease expired',
    'read-log': () => 'read the log',
    'read-log.reply': () => 'the log',
    trim: () => 'shorten the log',
    'free-log': () => 'discard the log',
    ...Object.fromEntries(
      ['log', 'write', 'release', 'fence', 'trim', 'recovered', 'free-log'].map((type) => [
        `${type}.reply`,
        () => 'ok',
      ]),
    ),
  },
};

export const views: readonly PackView[] = [cluster, labels];
