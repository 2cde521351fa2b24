import {
  type ClusterState,
  clusterView,
  type FileInput,
  type LogCell,
  type LogRow,
  type MessagesView,
  type PackView,
} from '../../framework/authoring/index.ts';
import type { ChunkVersion, GfsEvent, GfsReply } from './contract.ts';
import { run } from './lesson-runs.ts';
import type { Location } from './master.ts';
import { classifyRegions } from './regions.ts';
import { settingsOf } from './reference.ts';

interface Shown {
  readonly version: number;
  readonly primary: string;
  readonly chunk: string;
}

const { chunkBlocks } = settingsOf({ leaseMs: 0 });
const DIVIDERS = [1, 2, 3].map((i) => ({ index: i * chunkBlocks, label: 'next chunk' }));
const REGION_WORDS = { defined: 'whole', consistent: 'mixed', inconsistent: 'differ' } as const;

/** Returns the colour of a client, or of the client that wrote a block. */
const colorOf = (text: string): number => Number(/\d+/.exec(text)?.[0] ?? 0) + 1;

/** Returns the blocks of every write that overlapped a concurrent write's range of offsets. */
function mingledBlocks({ operations, nowMs }: ClusterState<Shown>): Set<string> {
  const writes = operations
    .map(({ input, fromMs, untilMs = nowMs }) => ({
      ...(input as Required<FileInput>),
      fromMs,
      untilMs,
    }))
    .filter(({ op }) => op === 'write');
  type Write = (typeof writes)[number];
  const reaches = (a: Write, b: Write): boolean =>
    a.fromMs <= b.untilMs && a.offset! < b.offset! + b.blocks!.length;
  const mingled = writes.filter((a) =>
    writes.some((b) => a !== b && reaches(a, b) && reaches(b, a)),
  );
  return new Set(mingled.flatMap(({ blocks }) => blocks!));
}

/**
 * Returns the rows of the replica table for the most recently changed file. There is one row of
 * blocks per chunkserver, and a final row that marks each offset as defined, consistent or
 * inconsistent.
 */
function rowsOf(state: ClusterState<Shown>): LogRow[] {
  const events = state.node('').revealed<GfsEvent & { node: string }>('replicas');
  const file = events.at(-1)?.chunk.split('.')[0];
  const replicas = [
    ...new Map(events.map((event) => [`${event.node} ${event.chunk}`, event])).values(),
  ].filter(({ chunk }) => chunk.startsWith(`${file}.`));
  const currentOf = (chunk: string): typeof replicas => {
    const all = replicas.filter((one) => one.chunk === chunk);
    return all.filter(({ version }) => all.every((other) => other.version <= version));
  };
  const startOf = (chunk: string): number => Number(chunk.split('.')[1]) * chunkBlocks;
  const cellsOf = (replica: (typeof replicas)[number]): LogCell[] =>
    replica.blocks.map((block, i) => ({
      index: startOf(replica.chunk) + i,
      text: block === '' ? 'pad' : block,
      color: block === '' ? 0 : colorOf(block),
      isFinal: currentOf(replica.chunk).includes(replica),
      detail: `${block || 'padding'}, version ${replica.version}`,
    }));
  const mingled = mingledBlocks(state);
  const regions = [...new Set(replicas.map(({ chunk }) => chunk))].flatMap((chunk) =>
    classifyRegions(
      currentOf(chunk).map(({ blocks }) => blocks),
      (block) => mingled.has(block),
    ).map((region, i) => ({
      index: startOf(chunk) + i,
      text: currentOf(chunk).some(({ blocks }) => blocks[i]) ? REGION_WORDS[region] : 'pad',
      isFinal: true,
      detail: region,
    })),
  );
  const servers = state.servers.filter(({ id }) => id !== 'master');
  return [
    ...servers.map(({ id }) => ({
      id,
      cells: replicas.filter(({ node }) => node === id).flatMap(cellsOf),
    })),
    { id: 'all', cells: regions },
  ];
}

/** Returns the rows of the HDFS panel, in which a block is final once every replica has it. */
function pipelineRowsOf(state: ClusterState<Shown>): LogRow[] {
  const rows = rowsOf(state).slice(0, -1);
  const current = rows.filter(({ cells }) => cells.some(({ isFinal }) => isFinal));
  const isEverywhere = ({ index }: LogCell): boolean =>
    current.every(({ cells }) => cells.some((cell) => cell.index === index));
  return rows.map(({ id, cells }) => ({
    id,
    cells: cells.map((cell) => ({ ...cell, isFinal: cell.isFinal === true && isEverywhere(cell) })),
  }));
}

const pipeline = clusterView<Shown>({
  scenarios: ['hdfs/'],
  layout: 'chain',
  background: ['heartbeat'],
  isHidden: (id) => id === 'auditor',
  node({ id, isClient, fields: { version } }) {
    if (isClient) return { role: 'client', color: colorOf(id) };
    if (id === 'master') return { role: 'NameNode' };
    const detail = version === undefined ? undefined : `stamp ${version}`;
    return { role: 'DataNode', detail, place: Number(id.slice(1)) };
  },
  narrate: ({ id, fields: { version } }) =>
    id === 'master' && version !== undefined
      ? `The replicas now have generation stamp ${version}, and the same length.`
      : undefined,
  panels: [
    {
      kind: 'log',
      title: 'Replicas of the file',
      caption:
        'Each colour is a writer. Dashed data has not reached the end of the pipeline, or is on ' +
        'a stale replica.',
      read: (state) => ({ rows: pipelineRowsOf(state), indexLabel: 'offset' }),
    },
  ],
});

const cluster = clusterView<Shown>({
  layout: 'groups',
  groupOf: (id) => (id === 'master' ? undefined : 'Chunkservers'),
  background: ['heartbeat'],
  isHidden: (id) => id === 'auditor',
  node({ id, isClient, fields: { version } }, state) {
    if (isClient) return { color: colorOf(id) };
    if (id === 'master') return { role: 'tracks the chunks' };
    const isPrimary = state.node('master').fields.primary === id;
    return {
      role: isPrimary ? 'primary' : undefined,
      tone: isPrimary ? 'strong' : 'quiet',
      detail: version === undefined ? undefined : `v${version}`,
    };
  },
  narrate: ({ id, fields: { chunk, version, primary } }) =>
    id === 'master' && chunk !== undefined
      ? `The master raises the version of a chunk to ${version}, and makes ${primary} its primary.`
      : undefined,
  playground: { ...run, params: { ...run.params, chaosMs: 5000 } },
  requests: [
    { label: 'Append a record', intent: { op: 'append', path: '/log0', thinkMs: 0 } },
    {
      label: 'Read the first replica',
      intent: { op: 'read', path: '/log0', replica: 0, thinkMs: 0 },
    },
    {
      label: 'Read the third replica',
      intent: { op: 'read', path: '/log0', replica: 2, thinkMs: 0 },
    },
  ],
  panels: [
    {
      kind: 'log',
      title: 'Replicas of the file',
      caption:
        'Each colour is a writer. A dashed replica is stale. In the last row, the replicas hold ' +
        'one whole write, hold the same mix of writes, or differ.',
      read: (state) => ({ rows: rowsOf(state), dividers: DIVIDERS, indexLabel: 'offset' }),
    },
  ],
});

const confirmation = ({ ok }: GfsReply): string => (ok ? 'ok' : 'failed');

const labels: MessagesView = {
  kind: 'messages',
  words: {
    name: ({ path, to }: { path: string; to?: string }) =>
      `${to === undefined ? 'create' : 'rename'} ${path}`,
    'name.reply': (reply?: { error?: string }) => reply?.error ?? 'ok',
    count: () => 'more chunks?',
    'count.reply': (chunks?: number) => `chunks: ${chunks}`,
    locate: () => 'where is it?',
    'locate.reply': (reply?: Partial<Location>) =>
      reply?.error ?? (reply?.replicas ? `on ${reply.replicas.join(', ')}` : 'try again'),
    version: ({ version }: ChunkVersion) => `version ${version}`,
    copy: ({ chunk }: ChunkVersion) => `copy chunk ${chunk}`,
    push: () => 'data',
    mutate: ({ offset }: GfsReply) => (offset === undefined ? 'append' : 'write'),
    'mutate.reply': ({ ok, offset, isFull }: GfsReply) =>
      isFull === true ? 'chunk is full' : ok ? `at offset ${offset}` : 'failed',
    apply: ({ offset }: GfsReply) => `store at ${offset}`,
    'read.reply': ({ ok, blocks = [] }: GfsReply) =>
      ok ? blocks.map((block) => block || 'pad').join(' ') || 'no data' : 'failed',
    packet: ({ offset }: GfsReply) => `packet at ${offset}`,
    'length.reply': ({ offset }: GfsReply) => `length ${offset ?? 'unknown'}`,
    truncate: ({ length }: { length: number }) => `cut to ${length}`,
    ...Object.fromEntries(
      ['packet', 'truncate', 'version', 'copy', 'push', 'apply', 'lease', 'release'].map((type) => [
        `${type}.reply`,
        confirmation,
      ]),
    ),
  },
};

export const views: readonly PackView[] = [pipeline, cluster, labels];
