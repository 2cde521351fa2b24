import {
  bankRequestsPanel,
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataTable,
  type FieldsView,
  type MessagesView,
  type PackView,
  type ShardOwners,
  type Tone,
  transfer,
} from '../../framework/authoring/index.ts';
import { type ClusterParams, layoutOf } from './cluster.ts';
import type {
  LockReply,
  ObjectRead,
  TransactionAtRegion,
  TransactRequest,
  WriteRecord,
} from './contract.ts';
import { machinesPanel } from './machines-panel.ts';
import { type Configuration, initialReplicasOf, replicasOf } from './manager.ts';
import type { RecoveryVote } from './recovery.ts';
import type { RegionState } from './region.ts';

/** The fields that a machine publishes for the viewer. */
interface Shown {
  readonly is: 'member' | 'recovering' | 'out';
  readonly configuration: number;
}

/** A message that appends a record to the receiving machine's log. */
interface Logged<Content> {
  readonly content: Content;
}

const TONES: Readonly<Record<Shown['is'], Tone>> = {
  member: 'quiet',
  recovering: 'warn',
  out: 'bad',
};

/**
 * Returns the replicas of each region, starting with its primary.
 * @param machine the machine whose latest configuration is used. Default: the newest of any machine
 */
function replicasByRegion(
  { params, messages }: ClusterState<Shown>,
  machine?: string,
): (readonly [region: string, replicas: readonly string[]])[] {
  if (!('machines' in params)) return [];
  const layout = layoutOf(params as unknown as ClusterParams);
  const latest = messages.findLast(
    ({ type, to, content }) => type === 'ask.reply' && to === (machine ?? to) && content,
  );
  const configuration = latest?.content as Configuration | undefined;
  return layout.regions.map((id) => [
    id,
    configuration ? replicasOf(layout, configuration, id) : initialReplicasOf(layout, id),
  ]);
}

function readRegions(state: ClusterState<Shown>): ShardOwners {
  const primary = { detail: 'primary', tone: 'strong' } as const;
  const backup = { detail: 'backup', tone: 'quiet' } as const;
  const owners = replicasByRegion(state).map(([id, replicas]) => ({
    id,
    shards: replicas.map((machine, i) => ({ id: machine, ...(i === 0 ? primary : backup) })),
  }));
  return { owners };
}

/** Returns the most important job that a machine believes it has, such as `r0 primary`. */
function jobOf(machine: string, state: ClusterState<Shown>): string {
  const regions = replicasByRegion(state, machine);
  const led = regions.find(([, replicas]) => replicas[0] === machine);
  if (led !== undefined) return `${led[0]} primary`;
  const copied = regions.find(([, replicas]) => replicas.includes(machine));
  return copied === undefined ? 'member' : `${copied[0]} backup`;
}

/**
 * The types of log record that the commit protocol writes. The value is true if the coordinator
 * waits for the receiver's CPU to process the record, and false if an acknowledgement from the
 * network card is enough.
 */
const COMMIT_STEPS = {
  LOCK: true,
  'COMMIT-BACKUP': false,
  'COMMIT-PRIMARY': false,
  TRUNCATE: false,
};

/** Returns a table of the machines that received each type of log record in the latest commit. */
function readCommit({ messages }: ClusterState<Shown>): DataTable {
  const recent = messages.slice(-400).filter(({ type }) => type !== 'ask' && type !== 'ask.reply');
  const txOf = (content: unknown) => (content as Logged<TransactionAtRegion>).content.tx;
  const lock = recent.findLast(({ type }) => type === 'LOCK');
  const rows = Object.entries(COMMIT_STEPS).map(([id, needsCpu]) => {
    const records = recent.filter(
      (m) => lock && m.type === id && txOf(m.content) === txOf(lock.content),
    );
    const receivers = [...new Set(records.map(({ to }) => to))].toSorted().join(' ');
    if (receivers === '') return { id, cells: ['-', '-'] };
    return {
      id,
      cells: [
        receivers,
        { text: needsCpu ? 'CPU' : 'network card', tone: needsCpu ? 'warn' : 'quiet' },
      ] as const,
    };
  });
  return { columns: ['record', 'stored at', 'waits for'], rows };
}

const cluster: ClusterView = clusterView<Shown>({
  layout: 'ring',
  isHidden: (id) => id === 'auditor',
  background: ['ask', 'ack'],
  node({ id, isClient, fields: { is, configuration } }, state) {
    if (id === 'manager') return { role: 'grants leases' };
    if (isClient) return {};
    if (is === undefined) return {};
    return {
      role: is === 'member' ? jobOf(id, state) : is === 'out' ? 'removed' : is,
      tone: TONES[is],
      detail: `config ${configuration}`,
    };
  },
  narrate({ id, fields: { is, configuration } }, before) {
    if (is === before.is) return undefined;
    if (is === 'out') return `${id} learns that it has been removed from the configuration.`;
    return is === 'recovering'
      ? `${id} learns of configuration ${configuration}, and stops serving until it is committed.`
      : `${id} resumes in configuration ${configuration}.`;
  },
  playground: {
    scenario: 'farm/quiet',
    seed: '1',
    params: { machines: 4, regions: 2, backups: 1, clients: 2, thinkMs: 400, chaosMs: 5000 },
  },
  requests: [
    { label: 'Transfer from k0 to k1', intent: { ...transfer('k0', 'k1'), thinkMs: 0 } },
    { label: 'Read k0', intent: { op: 'read', steps: [{ key: 'k0' }], thinkMs: 0 } },
    {
      label: 'Read k0 and k1',
      intent: { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 0 },
    },
  ],
  panels: [
    machinesPanel,
    {
      kind: 'shards',
      title: 'Regions',
      caption: 'Each row is a region, a block of memory that holds accounts.',
      read: readRegions,
    },
    {
      kind: 'table',
      title: 'Latest commit',
      caption: "The coordinator writes each record directly into the receiver's memory.",
      read: readCommit,
    },
    bankRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Machines',
  fields: ['is', 'configuration', 'transaction', 'state'].map((name) => ({ name })),
  strip: { field: 'is', tones: TONES, beside: { name: 'configuration' } },
  story: [
    { field: 'is', becomes: 'recovering', words: 'stops', beside: { name: 'configuration' } },
    { field: 'is', becomes: 'out', words: 'learns that it was removed' },
    { field: 'state', becomes: 'ABORTED', words: 'aborts', beside: { name: 'transaction' } },
  ],
};

const keysOf = ({ writes }: WriteRecord): string => writes.map(({ key }) => key).join(', ');

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    transact: ({ steps }: TransactRequest) => steps.map(({ key }) => key).join(', '),
    'transact.reply': (values?: readonly number[] | string) =>
      typeof values === 'object' ? `read ${values.join(', ')}` : 'not a member',
    read: ({ key }: { readonly key: string }) => `read ${key}`,
    'read.reply': (object?: ObjectRead) => {
      if (object === undefined) return 'not serving';
      return object.isLocked ? 'locked' : `$${object.value}, version ${object.version}`;
    },
    LOCK: ({ content }: Logged<WriteRecord>) => `lock ${keysOf(content)}`,
    'LOCK-REPLY': ({ content: { tx, isLocked } }: Logged<LockReply>) =>
      isLocked
        ? 'locked'
        : {
            short: 'no',
            told: `cannot lock the objects of ${tx}, because one is locked or has changed`,
          },
    'COMMIT-BACKUP': ({ content }: Logged<WriteRecord>) => `back up ${keysOf(content)}`,
    'COMMIT-PRIMARY': ({ content: { tx } }: Logged<TransactionAtRegion>) => ({
      short: 'commit',
      told: `commits ${tx} at the primaries, because all backups have its writes`,
    }),
    ABORT: () => 'abort',
    TRUNCATE: () => 'truncate',
    ack: () => 'stored',
    attach: () => 'may I run here?',
    ask: () => 'renew lease',
    'ask.reply': ({ epoch, isCommitted }: Configuration) =>
      `config ${epoch}${isCommitted ? '' : ': stop'}`,
    'NEED-RECOVERY': ({ content: { region, known } }: Logged<RegionState>) =>
      `${region}: ${known.length} to recover`,
    'REPLICATE-TX-STATE': ({ content: { region } }: Logged<RegionState>) => `state of ${region}`,
    'REQUEST-VOTE': ({ content: { region } }: Logged<TransactionAtRegion>) => `vote of ${region}?`,
    'RECOVERY-VOTE': ({ content: { tx, region, vote } }: Logged<RecoveryVote>) => ({
      short: vote,
      told: `sends the recovery vote "${vote}" of region ${region} on ${tx}`,
    }),
    'COMMIT-RECOVERY': ({ content: { tx } }: Logged<TransactionAtRegion>) => `commit ${tx}`,
    'ABORT-RECOVERY': ({ content: { tx } }: Logged<TransactionAtRegion>) => `abort ${tx}`,
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
