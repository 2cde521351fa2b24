import {
  type ClusterView,
  clusterView,
  type DataCell,
  type MessagesView,
  type NodeState,
  operationsPanel,
  type PackView,
  valueCell,
} from '../../framework/authoring/index.ts';
import type { Numbered } from '../parts/stream.ts';
import type { Dependency, GetReply, GetRequest } from './messages.ts';

interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** The fields that a server publishes for the viewer. */
interface ShownServer {
  /** The last write that became visible. */
  readonly stored: KeyValue;
  /** The keys of the replicated writes that are waiting for their dependencies. */
  readonly held: readonly string[];
}

const datacenterOf = (id: string): string => id.slice(0, 2).toUpperCase();

/**
 * Returns a table cell for each key of a datacenter, with the value that clients can read. If a
 * replicated write to the key is still waiting for its dependencies, the cell adds the note "update
 * waits", but does not show the new value.
 */
function cellsOf(servers: readonly NodeState<ShownServer>[]): Map<string, DataCell> {
  const values = new Map<string, string>();
  for (const { changed } of servers.flatMap(({ updates }) => updates)) {
    if (changed.stored !== undefined) values.set(changed.stored.key, changed.stored.value);
  }
  const cells = new Map([...values].map(([key, value]) => [key, valueCell(value)]));
  for (const key of servers.flatMap(({ fields }) => fields.held ?? [])) {
    cells.set(key, { text: `${values.get(key) ?? 'empty'} (update waits)`, tone: 'warn' });
  }
  return cells;
}

const datacenters: ClusterView = clusterView<ShownServer>({
  layout: 'regions',
  groupOf: datacenterOf,
  background: ['checkpoint', 'ack'],
  isHidden: (id) => id.startsWith('auditor'),
  node({ isClient, fields: { held = [] } }) {
    if (isClient) return {};
    return held.length > 0 ? { role: `holds ${held[0]} back`, tone: 'warn' } : {};
  },
  narrate({ id, fields: { stored, held = [] } }, before) {
    if (stored !== undefined && stored.value !== before.stored?.value) {
      return `${id} commits ${stored.key} = "${stored.value}".`;
    }
    return held.length > 0
      ? `${id} delays a replicated write to ${held[0]} until its dependencies are committed.`
      : undefined;
  },
  playground: {
    scenario: 'cops/album',
    seed: '1',
    params: { chaosMs: 5000 },
    edits: { withoutFaults: true },
  },
  requests: ['US', 'EU'].flatMap((name, site) => [
    { label: `Put photo in ${name}`, intent: { op: 'write', key: 'photo', site } },
    {
      label: `Get album and photo in ${name}`,
      intent: { op: 'snapshot', keys: ['album', 'photo'], site },
    },
  ]),
  panels: [
    {
      kind: 'table',
      title: 'Visible values',
      caption: 'These are the values that a client in each datacenter would read now.',
      read({ servers }) {
        // Use the order of the servers, in which the diagram also draws the datacenters.
        const regions = [...new Set(servers.map(({ id }) => id.slice(0, 2)))];
        const cells = regions.map((name) =>
          cellsOf(servers.filter(({ id }) => id.startsWith(name))),
        );
        const written = [...new Set(cells.flatMap((one) => [...one.keys()]))]
          .toSorted()
          .slice(0, 8);
        const keys = written.length > 0 ? written : ['any key'];
        return {
          columns: ['key', ...regions.map(datacenterOf)],
          rows: keys.map((key) => {
            return {
              id: key,
              cells: cells.map((one) => one.get(key) ?? valueCell(null)),
            };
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
    put_after: ({ key }: Dependency) => `put ${key}`,
    'put_after.reply': () => 'committed',
    get_by_version: ({ key, version }: GetRequest) =>
      `get ${key}${version === undefined ? '' : ` v${version}`}`,
    'get_by_version.reply': ({ write }: GetReply) => write?.value ?? 'empty',
    replicate: ({ key }: Dependency) => `replicate ${key}`,
    dep_check: ({ key }: Dependency) => `have ${key}?`,
    'dep_check.reply': () => 'yes',
    ack: ({ sn }: Numbered) => `ack ${sn}`,
    checkpoint: () => 'checkpoint',
  },
};

export const views: readonly PackView[] = [datacenters, messageLabels];
