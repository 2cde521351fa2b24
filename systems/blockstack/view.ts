import {
  type ClusterView,
  clusterView,
  type MessagesView,
  type PackView,
  type TreeItem,
} from '../../framework/authoring/index.ts';
import { GENESIS, type Transaction } from '../bitcoin/contract.ts';
import type { ShownBlock } from '../bitcoin/view.ts';
import { isOperation } from './operation-shape.ts';
import type { NameRecord } from './contract.ts';

interface ShownNode {
  readonly head: string;
  readonly height: number;
  readonly consensus: string;
  readonly owners: readonly (readonly [name: string, owner: string])[];
  readonly ignored: string;
  readonly rewrittenAt: number;
  readonly isCopying: boolean;
}

function describeOperation({ data }: Transaction): string {
  if (!isOperation(data)) return 'payment';
  const { by, content } = data;
  return `${by} ${content.op}s`;
}

const ownersText = (owners: ShownNode['owners'] = []): string =>
  owners.map(([name, owner]) => `${name} → ${owner}`).join(', ');

const cluster: ClusterView = clusterView<ShownNode>({
  layout: 'groups',
  groupOf: (id) => ({ m: 'Bitcoin miners', n: 'Name nodes' })[id[0]!],
  background: ['inventory', 'getData', 'chain', 'progress', 'block', 'level'],
  playground: { scenario: 'blockstack/quiet', seed: '1', params: { chaosMs: 5000 } },
  node({ id, isClient, fields: { height = 0, rewrittenAt, isCopying } }) {
    if (isClient) return {};
    if (id === 'x0')
      return isCopying === true ? { role: 'cheating relay', tone: 'bad' } : { role: 'relay' };
    const detail = `block ${height}`;
    return rewrittenAt === undefined ? { detail } : { detail, role: 'stopped', tone: 'warn' };
  },
  narrate({ id, fields: { owners, ignored, rewrittenAt } }, before) {
    if (rewrittenAt !== before.rewrittenAt)
      return `${id} stops, because a fork has replaced its confirmed block ${rewrittenAt}.`;
    if (ignored !== before.ignored) return `${id} ignores an operation: ${ignored}.`;
    return ownersText(owners) === ownersText(before.owners)
      ? undefined
      : `According to ${id}, the names and their owners are now: ${ownersText(owners)}.`;
  },
  requests: [
    { label: 'Register bob.id', intent: { op: 'register', name: 'bob.id', via: 'x0' } },
    { label: 'Attack: copy registrations', intent: { op: 'copy' } },
    { label: 'Attack: lie to a thin client', intent: { op: 'verify', lie: 'hash' } },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Names',
      caption: 'Each name node computes this by itself, from the blocks that are ten deep.',
      read: ({ servers }) => ({
        columns: ['node', 'read up to block', 'name → owner'],
        rows: servers
          .filter(({ id }) => id.startsWith('n'))
          .map(({ id, fields: { height = 0, owners } }) => ({
            id,
            cells: [height, ownersText(owners) || 'none yet'],
          })),
      }),
    },
    {
      kind: 'tree',
      title: 'Blocks with operations',
      caption: 'Blocks without operations on names are left out.',
      read(state) {
        const blocks = new Map(
          state
            .node('')
            .revealed<ShownBlock>('blocks')
            .map((block) => [block.id, block]),
        );
        const ancestorsOf = ({ parent }: ShownBlock): ShownBlock[] => {
          const block = blocks.get(parent);
          return block === undefined ? [] : [block, ...ancestorsOf(block)];
        };
        const hasOperations = ({ transactions }: ShownBlock): boolean => transactions.length > 0;
        const items = [...blocks.values()].filter(hasOperations).map((block): TreeItem => {
          const ancestors = ancestorsOf(block);
          const detail = block.transactions.map(describeOperation).join(', ');
          const label = `block ${ancestors.length + 1}`;
          return {
            id: block.id,
            parent: ancestors.find(hasOperations)?.id ?? GENESIS,
            label,
            detail,
          };
        });
        return { shape: 'branches', items: [{ id: GENESIS, label: 'start' }, ...items] };
      },
    },
  ],
});

const acknowledged = ['submit', 'copy', 'outrun', 'hold', 'putZone'].map(
  (method) => [`${method}.reply`, () => 'ok'] as const,
);

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    ...Object.fromEntries(acknowledged),
    submit: describeOperation,
    transaction: describeOperation,
    block: () => 'block',
    inventory: () => 'inventory',
    getData: () => 'get data',
    chain: () => 'get chain',
    'chain.reply': () => 'blocks',
    progress: () => 'settled?',
    'progress.reply': ({ height }: { height: number }) => `at block ${height}`,
    level: ({ height }: { height: number }) => `get level ${height}`,
    'level.reply': () => 'level',
    copy: () => 'start copying',
    outrun: () => 'hold the next registration',
    getRecord: ({ name }: { name: string }) => `who is ${name}?`,
    'getRecord.reply': (record: NameRecord | null) =>
      record === null ? 'no owner' : 'owner and hash',
    hold: () => 'hold this back',
    putZone: () => 'zone file',
    getZone: () => 'get zone file',
    'getZone.reply': (zone: string | null) => (zone === null ? 'not here' : zone || 'empty file'),
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
