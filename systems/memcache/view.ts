import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataCell,
  type MessagesView,
  type NodeState,
  operationsPanel,
  type PackView,
  valueCell,
} from '../../framework/authoring/index.ts';
import type { GetReply, Item, SetRequest } from './cache-server.ts';
import type { LogEntry } from './contract.ts';

/** The fields that the caches (`item`) and the databases (`row`) publish for the viewer. */
interface Shown {
  readonly item: Item & {
    readonly isCached: boolean;
    readonly token: string | null;
    readonly incarnation: number;
  };
  readonly row: Item;
}

const ROLES: Readonly<Record<string, string>> = {
  db: 'database',
  daemon: 'sends deletes',
  marker: 'markers',
  gutter: 'spare cache',
};

const roleOf = (id: string): string => ROLES[id.slice(3)] ?? 'cache';

function rowOf({ updates }: NodeState<Shown>, key: string): string | null {
  return updates.findLast(({ changed }) => changed.row?.key === key)?.changed.row?.value ?? null;
}

/**
 * Returns a table cell with a key's value in one database or cache. The value is marked as stale if
 * it differs from the value in the master database.
 */
function cellOf(node: NodeState<Shown>, key: string, state: ClusterState<Shown>): DataCell {
  const compared = (value: string | null): DataCell =>
    value === rowOf(state.node('us-db'), key)
      ? valueCell(value)
      : { text: `${value ?? 'empty'} (stale)`, tone: 'bad' };
  if (roleOf(node.id) === 'database') return compared(rowOf(node, key));
  const item = node.updates.findLast(({ changed }) => changed.item?.key === key)?.changed.item;
  const isInMemory = node.status !== 'down' && item?.incarnation === node.fields.item?.incarnation;
  if (item === undefined || !isInMemory) return 'not cached';
  if (item.isCached) return compared(item.value);
  return item.token === null ? 'not cached' : { text: 'lease handed out', tone: 'warn' };
}

const regions: ClusterView = clusterView<Shown>({
  layout: 'regions',
  groupOf: (id) => (id.startsWith('us') ? 'US (master)' : id.slice(0, 2).toUpperCase()),
  background: ['tail'],
  isHidden: (id) => id.startsWith('auditor'),
  node({ id, isClient }) {
    if (isClient) return {};
    return { role: roleOf(id), tone: roleOf(id) === 'database' ? 'strong' : 'quiet' };
  },
  narrate({ id, fields: { row, item } }) {
    if (row !== undefined) return `${id} commits ${row.key} = "${row.value}".`;
    if (item === undefined) return undefined;
    if (item.isCached && (item.value ?? null) === null)
      return `${id} caches that ${item.key} has no value.`;
    if (item.isCached) return `${id} caches ${item.key} = "${item.value}".`;
    return item.token === null
      ? `${id} deletes ${item.key} and invalidates its lease token.`
      : `${id} has a miss for ${item.key}, and issues lease token ${item.token}.`;
  },
  playground: {
    scenario: 'memcache/stale-set',
    seed: '1',
    params: { clusters: 2, chaosMs: 5000 },
    edits: { withoutFaults: true },
  },
  requests: [
    { label: 'Write name', intent: { op: 'write', key: 'name', site: 0 } },
    { label: 'Read name', intent: { op: 'read', key: 'name', site: 0 } },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Copies',
      caption: 'A copy is stale if it differs from the master database, us-db.',
      read(state) {
        const written = state
          .node('us-db')
          .updates.flatMap(({ changed }) => changed.row?.key ?? []);
        const keys = written.length > 0 ? [...new Set(written)].slice(0, 3) : ['any key'];
        const holders = ['database', 'cache'].flatMap((role) =>
          state.servers.filter(({ id }) => roleOf(id) === role),
        );
        return {
          columns: ['server', ...keys],
          rows: holders.map((node) => ({
            id: node.id,
            cells: keys.map((key) => cellOf(node, key, state)),
          })),
        };
      },
    },
    operationsPanel(),
  ],
});

const describeGet = (reply: GetReply): string => {
  if (reply.status === 'hit') return `hit: ${reply.value ?? 'empty'}`;
  if (reply.status === 'stale') return `stale: ${reply.value ?? 'empty'}`;
  return reply.status === 'miss' ? `miss, lease ${reply.token}` : 'wait';
};
const describeStored = (isStored: boolean): string => (isStored ? 'stored' : 'rejected');

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    get: ({ key }: Item) => `get ${key}`,
    'get.reply': describeGet,
    peek: ({ key }: Item) => `warm get ${key}`,
    'peek.reply': (reply: GetReply) => (reply.status === 'hit' ? describeGet(reply) : 'miss'),
    set: ({ value }: SetRequest) => `set ${value ?? 'empty'}`,
    'set.reply': describeStored,
    add: ({ value }: Item) => `add ${value ?? 'empty'}`,
    'add.reply': describeStored,
    delete: ({ key }: Item) => `delete ${key}`,
    'delete.reply': () => 'deleted',
    select: ({ key }: Item) => `select ${key}`,
    'select.reply': ({ value }: Item) => value ?? 'empty',
    commit: ({ value }: LogEntry) => `commit ${value}`,
    'commit.reply': () => 'committed',
    tail: () => 'read the log',
    'tail.reply': (entries: readonly LogEntry[]) => `${entries.length} new entries`,
    mark: ({ key }: Item) => `mark ${key}`,
    'mark.reply': () => 'marked',
    unmark: ({ key }: Item) => `unmark ${key}`,
    'unmark.reply': () => 'unmarked',
    is_marked: ({ key }: Item) => `${key} marked?`,
    'is_marked.reply': (isMarked: boolean) => (isMarked ? 'yes' : 'no'),
    gutter_get: ({ key }: Item) => `get ${key}`,
    'gutter_get.reply': ({ value }: Partial<Item>) => (value === undefined ? 'miss' : 'hit'),
    gutter_set: ({ value }: Item) => `set ${value ?? 'empty'}`,
    'gutter_set.reply': describeStored,
  },
};

/**
 * The view for some scenarios of the lesson. It hides the gutter (spare) caches and the remote
 * markers, which play no part in them.
 */
const withoutGutters: ClusterView = {
  ...regions,
  scenarios: ['lagging-replica', 'stale-values', 'buffered-delete'].map(
    (name) => `memcache/${name}`,
  ),
  isHidden: (id) => id.startsWith('auditor') || /(gutter|marker)$/.test(id),
};

export const views: readonly PackView[] = [withoutGutters, regions, messageLabels];
