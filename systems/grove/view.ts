import {
  type ClusterView,
  clusterView,
  type FieldsView,
  type MessagesView,
  type PackView,
  type Sent,
  textRequestsPanel,
  type Tone,
} from '../../framework/authoring/index.ts';
import { lastAppend, type Reply, type Request } from '../parts/group-client.ts';
import type { InEpoch } from '../parts/member.ts';
import type { Configuration, WriteResult } from './configuration.ts';
import type { LogPrefix, Operation } from './replica.ts';
import type { State } from './store.ts';

/** The fields that the replicas and the configuration service publish for the viewer. */
interface ShownFields {
  readonly role: 'primary' | 'backup' | 'sealed';
  readonly epoch: number;
  readonly next: number;
  readonly committed: number;
  readonly leaseUntil: number;
}

const TONES: Readonly<Record<ShownFields['role'], Tone>> = {
  primary: 'strong',
  backup: 'good',
  sealed: 'warn',
};

const isReplica = ({ id }: { readonly id: string }): boolean => /^s\d/.test(id);

const cluster: ClusterView = clusterView<ShownFields>({
  layout: 'groups',
  groupOf: (id) => (isReplica({ id }) ? 'Replicas' : undefined),
  isHidden: (id) => id === 'auditor',
  background: ['committed', 'lease', 'ask', 'epoch'],
  node({ id, isClient, fields: { role, epoch = 0 } }) {
    if (id.startsWith('a')) return { role: 'changes the list' };
    if (id === 'watch') return { role: 'monitor' };
    if (id === 'config')
      return { role: 'list of replicas', detail: `epoch ${epoch}`, color: epoch };
    if (isClient || role === undefined) return {};
    return { role, tone: TONES[role], detail: `epoch ${epoch}`, color: epoch };
  },
  narrate({ id, fields: { role, epoch } }, before) {
    if (role === before.role) return undefined;
    if (role === 'sealed') return `${id} is sealed, so epoch ${epoch} can commit no more writes.`;
    return role === 'primary' ? `${id} becomes the primary of epoch ${epoch}.` : undefined;
  },
  playground: {
    scenario: 'grove/quiet',
    seed: '1',
    params: { clients: 2, operations: 6, keys: 1, thinkMs: 600, chaosMs: 4000 },
  },
  requests: [
    { label: 'Append to k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Read k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'intervals',
      title: 'Read leases',
      caption: "Each bar is a replica's latest lease, in the colour of its epoch.",
      read: ({ servers }) => ({
        rows: servers.filter(isReplica).map(({ id, updates }) => {
          const grant = updates.findLast(({ changed }) => changed.leaseUntil !== undefined);
          if (grant === undefined) return { id };
          const { epoch = 0, leaseUntil: untilMs } = grant.fields;
          return {
            id,
            bars: [{ fromMs: grant.atMs, untilMs, color: epoch, label: `lease of epoch ${epoch}` }],
          };
        }),
      }),
    },
    {
      kind: 'table',
      title: 'Writes',
      caption: "The counts include the monitor's test writes.",
      read: ({ servers }) => ({
        columns: ['replica', 'applied', 'known to be committed'],
        rows: servers.filter(isReplica).map(({ id, fields: { next = 0, committed = 0 } }) => {
          return { id, cells: [next, committed] };
        }),
      }),
    },
    textRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Replicas',
  fields: [{ name: 'role' }, { name: 'epoch' }, { name: 'next' }, { name: 'committed' }],
  strip: { field: 'role', tones: TONES, beside: { name: 'epoch' } },
  story: [{ field: 'role', becomes: 'primary', words: 'is primary', beside: { name: 'epoch' } }],
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    read: ({ key }: Request) => `read ${key}`,
    write: ({ key }: Request) => `add to ${key}`,
    reply: ({ value }: Reply) => `reply "${lastAppend(value)}"`,
    apply: ({ sn }: Operation) => `operation ${sn}`,
    durable: ({ next }: LogPrefix) => `${next} on disk`,
    committed: ({ next }: LogPrefix) => `${next} committed`,
    stale: ({ epoch }: InEpoch) => ({
      short: 'rejected',
      told: `rejects the primary's message, because epoch ${epoch} has ended for this replica`,
    }),
    ask: () => 'get configuration',
    'ask.reply': ({ epoch }: InEpoch) => `epoch ${epoch}`,
    lease: () => 'renew lease',
    'lease.reply': (until: number | undefined) =>
      until === undefined ? 'denied' : `until ${Math.floor(until)} ms`,
    epoch: () => 'ping',
    'epoch.reply': () => 'pong',
    reserve: () => 'reserve an epoch',
    'reserve.reply': ({ epoch }: Configuration) => `epoch ${epoch}`,
    getState: ({ epoch }: InEpoch) => `seal for epoch ${epoch}`,
    'getState.reply': (state: State | undefined) =>
      state === undefined ? 'rejected' : `state (${state.next} writes)`,
    setState: ({ epoch }: InEpoch) => `install epoch ${epoch}`,
    'setState.reply': (isInstalled: boolean) => (isInstalled ? 'installed' : 'rejected'),
    writeConfig: ({ epoch }: Configuration) => `start epoch ${epoch}`,
    'writeConfig.reply': (result: WriteResult, { request }: Sent<Configuration>) => {
      const { epoch, servers } = request;
      if (result === 'stale') return 'rejected';
      if (result === 'written') {
        return { short: 'started', told: `starts epoch ${epoch} with ${servers.join(', ')}` };
      }
      const told = `delays epoch ${epoch} for ${result} ms, until the last lease has expired`;
      return { short: `wait ${result} ms`, told };
    },
    becomePrimary: ({ epoch }: InEpoch) => `lead epoch ${epoch}`,
    'becomePrimary.reply': (isPrimary: boolean) => (isPrimary ? 'leading' : 'rejected'),
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
