import {
  type ClusterState,
  clusterView,
  type MessagesView,
  type PackView,
} from '../../harness/index.ts';
import type { FileCall, FileReply } from './contract.ts';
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

const cluster = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => (id.startsWith('s') ? 'File servers' : undefined),
  background: ['renew', 'mount', 'connect'],
  isHidden: (id) => id === 'auditor',
  node({ id, isClient, fields: { lease, recovering } }) {
    if (isClient) return {};
    if (id === PETAL || id === LOCKS)
      return { role: id === PETAL ? 'virtual disk' : 'lock service', tone: 'strong' };
    const detail = lease === undefined ? undefined : `lease ${lease}`;
    return typeof recovering === 'number'
      ? { role: 'replays a log', tone: 'warn', detail }
      : { role: 'file server', tone: 'quiet', detail };
  },
  narrate({ id, fields: { expired, recovering } }, before) {
    if (expired !== undefined) return `The lease of ${expired.split(' ')[0]} has expired.`;
    if (recovering === before.recovering) return undefined;
    return recovering === null
      ? `${id} has finished replaying the log of an expired lease.`
      : `${id} replays the log of lease ${recovering}.`;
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
      label: `Unlink /f0 on s${server}`,
      intent: { op: 'unlink', path: '/f0', server, thinkMs: 0 },
    },
    { label: `List / on s${server}`, intent: { op: 'list', path: '/', server, thinkMs: 0 } },
  ]),
  panels: [
    {
      kind: 'table',
      title: 'Locks and logs',
      caption: 'R = shared, W = exclusive',
      read: (state) => ({
        columns: ['server', 'lease', 'locks', 'log records'],
        rows: snapshotOf(state).leases.flatMap(({ server, state: lease, locks, records }) => {
          const badge =
            lease === 'valid'
              ? ({ text: 'valid', tone: 'good' } as const)
              : ({ text: 'expired', tone: 'bad' } as const);
          return lease === 'ended' ? [] : [{ id: server, cells: [badge, locks, records] }];
        }),
      }),
    },
    {
      kind: 'tree',
      title: 'Directory tree in Petal',
      caption: 'excludes changes that servers have cached and logged but not written back',
      read: (state) => ({
        items: snapshotOf(state).paths.map(({ path, version }) => ({
          id: path,
          parent: path === '/' ? undefined : path.slice(0, path.lastIndexOf('/')) || '/',
          detail: version === 0 && path !== '/' ? 'inode not written yet' : `version ${version}`,
        })),
      }),
    },
  ],
});

const inodeName = (inode: number): string => (inode === 0 ? '/' : 'inode');
const blockName = (name: string): string =>
  name.startsWith('d') ? 'data' : inodeName(Number(name.slice(1)));

const labels: MessagesView = {
  kind: 'messages',
  words: {
    call: ({ call }: { call?: FileCall }) =>
      call === undefined ? 'connect' : `${call.op} ${call.path}`,
    'call.reply': (content?: { reply?: FileReply }) =>
      content?.reply?.error ?? content?.reply?.value ?? 'ok',
    request: ({ inode }: LockRequest) => `lock ${inodeName(inode)}`,
    'request.reply': () => 'grant',
    revoke: ({ inode }: LockRequest) => `revoke ${inodeName(inode)}`,
    release: ({ inode }: LockRequest) => `release ${inodeName(inode)}`,
    read: ({ name }: PetalRequest) => `read ${blockName(name)}`,
    write: ({ name }: PetalRequest) => `write ${blockName(name)}`,
    log: ({ record }: PetalRequest) => `log record ${record.sequence}`,
    fence: ({ lease }: PetalRequest) => `reject lease ${lease}`,
  },
};

export const views: readonly PackView[] = [cluster, labels];
