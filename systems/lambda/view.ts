import {
  clusterView,
  type ClusterState,
  type Job,
  type ShardOwners,
  type MessagesView,
  type PackView,
  type Tone,
} from '../../framework/authoring/index.ts';
import type { TierCounts } from './worker.ts';
import { publish, start } from './workload.ts';

interface ShownNode {
  readonly hits: TierCounts;
  readonly stripes: number;
  readonly roots: readonly { id: number; status: string; images: number }[];
}

const GROUPS: Readonly<Record<string, string>> = { w: 'Workers', z: 'Cache servers' };
const TONES: Readonly<Record<string, Tone>> = { active: 'good', retired: 'warn', alarm: 'bad' };

/** Returns the display name of the chunk whose hash is `name`. */
const chunkName = (name: string): string => name.replace('#', 'chunk');

/** The panel of chunks names at most this many per machine, and only counts a larger number. */
const MAX_CHIPS = 10;

/** Returns the chunks that were uploaded to the origin, and those that each worker has loaded. */
function chunksByMachine({ servers, messages }: ClusterState<ShownNode>): ShardOwners {
  const ids = servers.map(({ id }) => id).filter((id) => id === 'origin' || id.startsWith('w'));
  const chunks = new Map(ids.map((id) => [id, new Set<string>()]));
  for (const { type, to, content, request } of messages) {
    const { name, key } = (request ?? content ?? {}) as { name?: string; key?: string };
    const { sealed, stripe } = (content ?? {}) as { sealed?: string; stripe?: unknown };
    const hasData =
      ['upload', 'getChunk.reply', 'getStripe.reply'].includes(type) &&
      (sealed ?? stripe) !== undefined;
    const chunk = name ?? key?.split('/')[0];
    if (hasData && chunk !== undefined) chunks.get(to)?.add(chunk);
  }
  return {
    owners: [...chunks].map(([id, names]) => ({
      id,
      shards:
        names.size > MAX_CHIPS
          ? [{ id: `${names.size} chunks` }]
          : [...names].map((name) => ({ id: chunkName(name) })),
    })),
  };
}

const cluster = clusterView<ShownNode>({
  layout: 'groups',
  isClient: (id) => id === 'owner' || /^c\d+$/.test(id),
  groupOf: (id) => GROUPS[id[0]!],
  node({ id, fields: { stripes = 0 } }) {
    if (id === 'origin') return { tone: 'strong' };
    return stripes > 0 ? { role: `${stripes} stripes` } : {};
  },
  narrate({ id, fields: { hits, roots } }, before) {
    const active = roots?.[0]?.id;
    if (before.roots !== undefined && active !== before.roots[0]?.id) {
      return `The origin now writes to root ${active}, and the previous root becomes read-only.`;
    }
    if (hits === undefined) return undefined;
    if (hits.origin > (before.hits?.origin ?? 0)) return `${id} gets a chunk from the origin.`;
    if (hits.zone > (before.hits?.zone ?? 0))
      return `${id} restores a chunk from four stripes that the cache servers returned.`;
    return `${id} finds a chunk on its own disk.`;
  },
  playground: {
    scenario: 'lambda/quiet',
    seed: '1',
    params: { clients: 1, operations: 4, images: 1, caches: 5, chaosMs: 5000 },
  },
  requests: [
    { label: 'Start image0 on w0', intent: start(0, 0) },
    { label: 'Start image0 on w1', intent: start(0, 1) },
    { label: 'Publish image1', intent: publish(1) },
    { label: 'Start image1 on w0', intent: start(1, 0) },
  ],
  panels: [
    {
      kind: 'shards',
      title: 'Chunks',
      caption: 'The origin has the uploaded chunks, and each worker has those that it loaded.',
      read: chunksByMachine,
    },
    {
      kind: 'table',
      title: 'Where chunks came from',
      caption: 'Each number counts the reads of chunks that were served from that place.',
      read: ({ servers }) => ({
        columns: ['worker', 'own disk', 'cache servers', 'origin'],
        rows: servers
          .filter(({ id }) => id.startsWith('w'))
          .map(({ id, fields: { hits } }) => ({
            id,
            cells: [hits?.local ?? 0, hits?.zone ?? 0, hits?.origin ?? 0],
          })),
      }),
    },
    {
      kind: 'table',
      title: 'Roots',
      caption:
        'A root is a generation of stored chunks. It is first active, then retired, then ' +
        'expired, and is deleted unless a read raises an alarm.',
      read: (state) => ({
        columns: ['', 'status', 'images'],
        rows: (state.node('origin').fields.roots ?? []).map(({ id, status, images }) => ({
          id: `root ${id}`,
          cells: [{ text: status, tone: TONES[status] ?? 'quiet' }, images],
        })),
      }),
    },
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    submit: ({ program, seed }: Job) => `${program} image${seed}`,
    'submit.reply': () => 'done',
    findMissing: () => 'which are new?',
    'findMissing.reply': ({ missing }: { missing: string[] }) => `${missing.length} are new`,
    upload: ({ name }: { name: string }) => `upload ${chunkName(name)}`,
    'upload.reply': ({ isSaved }: { isSaved: boolean }) => (isSaved ? 'saved' : 'root retired'),
    saveManifest: () => ({ short: 'save manifest', told: 'sends the manifest to the origin' }),
    'saveManifest.reply': ({ isSaved }: { isSaved: boolean }) =>
      isSaved ? 'saved' : 'root retired',
    deleteImage: ({ image }: { image: string }) => `delete ${image}`,
    'deleteImage.reply': () => 'ok',
    getManifest: () => 'get manifest',
    'getManifest.reply': ({ root }: { root?: number }) =>
      root === undefined ? 'none' : 'manifest',
    getChunk: ({ name }: { name: string }) => `get ${chunkName(name)}`,
    'getChunk.reply': () => 'chunk',
    putStripe: () => 'put stripe',
    getStripe: () => 'get stripe',
    'getStripe.reply': ({ stripe }: { stripe?: unknown }) =>
      stripe === undefined ? 'miss' : 'stripe',
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
