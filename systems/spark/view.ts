import {
  clusterView,
  type ClusterState,
  type Graph,
  type MessagesView,
  type PackView,
  type Panel,
  taskGraphPanel,
} from '../../framework/authoring/index.ts';
import type { Location, Task, TaskResult } from './messages.ts';
import { pagesPanel } from './pages-panel.ts';

/** Removes the job's ID from the name of an RDD or a partition. */
const shortName = (name: string): string => name.slice(name.indexOf('/') + 1);

const jobOf = (name: string): string => name.slice(0, name.indexOf('/'));

const tasks = taskGraphPanel('Lineage') as Extract<Panel, { kind: 'graph' }>;

/** Returns the latest job's task graph, with one column per RDD and tasks ordered by partition. */
function readLineage(state: ClusterState): Graph {
  const { vertices, edges } = tasks.read(state);
  const rddOf = (id: string): string => id.slice(0, id.lastIndexOf('['));
  const rdds = [...new Set(vertices.map(({ id }) => rddOf(id)))];
  const placed = vertices.map((vertex) => ({ ...vertex, column: rdds.indexOf(rddOf(vertex.id)) }));
  return { vertices: placed.toSorted((a, b) => (a.id < b.id ? -1 : 1)), edges };
}

const cluster = clusterView<{ cached: readonly string[]; lost: Location }>({
  layout: 'groups',
  groupOf: (id) => (id === 'driver' ? undefined : 'Workers'),
  background: ['heartbeat'],
  node({ id, isClient, status, fields: { cached = [] } }) {
    if (isClient) return {};
    if (id === 'driver') return { role: 'assigns tasks', tone: 'strong' };
    return { role: status === 'down' ? undefined : `${cached.length} in memory` };
  },
  narrate: ({ fields: { lost } }) =>
    lost && `The driver gives up on ${lost.worker}, and counts everything in its memory as lost.`,
  playground: {
    scenario: 'spark/quiet',
    seed: '1',
    params: { clients: 1, operations: 2, thinkMs: 0, chaosMs: 5000 },
  },
  requests: [
    { label: 'Run PageRank', intent: { op: 'pagerank', seed: 1, thinkMs: 0 } },
    { label: 'Run logistic regression', intent: { op: 'regression', seed: 1, thinkMs: 0 } },
  ],
  panels: [
    {
      ...tasks,
      caption:
        'Each box is a partition, with the worker that computed it. Arrows lead from inputs to ' +
        'results. Orange partitions were computed more than once.',
      read: readLineage,
    },
    {
      kind: 'shards',
      title: 'Partitions kept in memory',
      read: ({ servers }) => ({
        owners: servers
          .filter(({ id }) => id !== 'driver')
          .map(({ id, status, fields: { cached = [] } }) => ({
            id,
            shards: (status === 'down' ? [] : cached).map((name) => ({
              id: shortName(name),
              detail: cached.every((other) => jobOf(other) === jobOf(name))
                ? undefined
                : `job ${jobOf(name)}`,
            })),
          })),
      }),
    },
    pagesPanel,
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    submit: ({ program }: { program: string }) => program,
    'submit.reply': () => 'job result',
    heartbeat: () => 'heartbeat',
    task({ rdd, partition, location }: Task) {
      const short = `${shortName(rdd.id)}[${partition}]`;
      return { short, told: `asks ${location.worker} to compute ${short}` };
    },
    result: ({ outcome: { status } }: TaskResult) =>
      status === 'unfetched' ? 'fetch failed' : status,
    fetch: () => 'fetch my share',
    'fetch.reply': ({ records }: { records?: unknown[] }) =>
      records === undefined
        ? 'output is gone'
        : `${records.length} record${records.length === 1 ? '' : 's'}`,
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
