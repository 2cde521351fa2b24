import {
  type ClusterView,
  clusterView,
  type MessagesView,
  operationsPanel,
  type PackView,
  regionNames,
  valueCell,
} from '../../framework/authoring/index.ts';
import type { Numbered } from '../parts/stream.ts';
import type { QuorumMessage } from './eventual.ts';
import type { SessionReply, SessionRequest } from './session.ts';

/** The fields that a replica publishes for the viewer. */
interface ShownReplica {
  readonly stored: { readonly key: string; readonly value: string };
}

/** The display names of the regions, in the order of `regionNames`. */
const REGION_TITLES = ['US', 'Europe', 'Asia'];

const regionOf = (id: string): string => REGION_TITLES[Number(id.slice(1))] ?? id;

const regions: ClusterView = clusterView<ShownReplica>({
  layout: 'regions',
  groupOf: regionOf,
  background: ['gossip', 'ack'],
  isHidden: (id) => id.startsWith('auditor'),
  node({ id, isClient }, { params: { strength } }) {
    if (isClient) return {};
    const hasLog = strength === 'linearizable' || strength === 'sequential';
    return hasLog && id === 's0' ? { role: 'sequencer', tone: 'strong' } : { role: 'replica' };
  },
  narrate: ({ id, fields: { stored } }) =>
    stored && `${id} stores ${stored.key} = "${stored.value}".`,
  playground: {
    scenario: 'consistency/partition',
    seed: '1',
    params: { chaosMs: 5000 },
    edits: { withoutFaults: true },
  },
  requests: regionNames.flatMap((region, site) =>
    ['write', 'read'].map((op) => {
      const label = `${op === 'read' ? 'Read' : 'Write'} note in ${region.toUpperCase()}`;
      return { label, intent: { op, key: 'note', site } };
    }),
  ),
  panels: [
    {
      kind: 'table',
      title: 'Replicas',
      read({ servers }) {
        const stores = servers.map(({ updates }) => {
          return new Map(updates.map(({ fields: { stored } }) => [stored?.key, stored?.value]));
        });
        const written = [...new Set(stores.flatMap((store) => [...store.keys()]))].slice(0, 8);
        const keys = written.length > 0 ? written : ['any key'];
        return {
          columns: ['key', ...servers.map(({ id }) => regionOf(id))],
          rows: keys.map((key = '') => {
            return { id: key, cells: stores.map((store) => valueCell(store.get(key))) };
          }),
        };
      },
    },
    operationsPanel(),
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    read: ({ key }: SessionRequest) => `read ${key}`,
    'read.reply': (reply: SessionReply | undefined) => reply?.value ?? 'empty',
    write: ({ key }: SessionRequest) => `write ${key}`,
    'write.reply': () => 'written',
    order: ({ value }: SessionRequest) => (value === undefined ? 'order a read' : 'order a write'),
    'order.reply': () => 'ordered',
    update: ({ key, value }: SessionRequest) => (value === undefined ? 'log a read' : `new ${key}`),
    ack: ({ sn }: Numbered) => `ack ${sn}`,
    store: ({ version }: QuorumMessage) => `write ${version?.key}`,
    stored: () => 'written',
    fetch: ({ key }: QuorumMessage) => `read ${key}`,
    fetched: ({ version }: QuorumMessage) => version?.value ?? 'empty',
    gossip: () => 'gossip',
  },
};

export const views: readonly PackView[] = [regions, messageLabels];
