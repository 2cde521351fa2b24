import {
  clusterView,
  type ClusterState,
  type DataCell,
  type DataTable,
  type MessagesView,
  type PackView,
  taskGraphPanel,
  type TaskRun,
} from '../../framework/authoring/index.ts';
import type { TaskSpec } from './contract.ts';
import { type Address, type Envelope, nodeOf } from './session.ts';

interface ShownNode {
  readonly store: readonly { readonly task: string; readonly owner: Address }[];

  readonly dead: Address;
}

/** Removes the job's ID from the name of a task. */
const shortName = (name: string): string => name.slice(name.indexOf('/') + 1);

/** The table of futures shows at most this many, the newest ones. */
const MAX_FUTURES = 8;

/** Returns the latest job's futures. The node that asks for a task to be run owns its future. */
function futureTable(state: ClusterState<ShownNode>): DataTable {
  const futures = new Map<string, { owner: string; worker: string }>();
  for (const { type, from, to, content } of state.messages) {
    const { method, body } = (content ?? {}) as Partial<Envelope>;
    if (type === 'request' && method === 'execute')
      futures.set((body as { spec: TaskSpec }).spec.name, { owner: from, worker: to });
  }
  const finished = state.node('').revealed<TaskRun>('tasks');
  const job = [...futures.keys()].at(-1)?.split('/')[0];
  const newest = [...futures].filter(([name]) => name.startsWith(`${job}/`)).slice(-MAX_FUTURES);
  const cellOf = (node: string, text: string): DataCell =>
    state.node(node).status === 'down' ? { text: `${node} is down`, tone: 'bad' } : text;
  return {
    columns: ['result of', 'owner', 'task'],
    rows: newest.map(([name, { owner, worker }]) => {
      const isDone = finished.some((run) => run.name === name && run.node === worker);
      return {
        id: shortName(name),
        cells: [
          cellOf(owner, owner),
          cellOf(worker, `${isDone ? 'done on' : 'sent to'} ${worker}`),
        ],
      };
    }),
  };
}

const cluster = clusterView<ShownNode>({
  layout: 'ring',
  background: ['heartbeat', 'view', 'hold', 'release', 'free', 'confirm', 'ok'],
  node: ({ id }) => (id === 'driver' ? { role: 'main program', tone: 'strong' } : {}),
  narrate: ({ fields: { dead } }, before) =>
    dead === undefined || dead === before.dead
      ? undefined
      : `The driver declares ${nodeOf(dead)} dead. The futures that it owned and the values that ` +
        'it stored are lost.',
  playground: {
    scenario: 'ray/quiet',
    seed: '1',
    params: { clients: 1, operations: 2, thinkMs: 0, chaosMs: 5000 },
  },
  requests: [
    { label: 'Sum blocks twice', intent: { op: 'reuse', seed: 1, thinkMs: 0 } },
    { label: 'Run a tree of tasks', intent: { op: 'tree', seed: 1, thinkMs: 0 } },
    { label: 'Borrow a future', intent: { op: 'borrow', seed: 1, thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'table',
      title: 'Futures',
      caption: "Each row is kept only by that future's owner.",
      read: futureTable,
    },
    {
      ...taskGraphPanel('Tasks'),
      caption:
        'Each box is a finished task, with its worker. An arrow leads to a task that uses its ' +
        'result. Orange tasks finished twice.',
    },
    {
      kind: 'shards',
      title: 'Object stores',
      caption: 'Each large result stays on the worker that computed it.',
      read: ({ servers }) => ({
        owners: servers
          .filter(({ id }) => id !== 'driver')
          .map(({ id, status, fields: { store = [] } }) => ({
            id,
            shards: (status === 'down' ? [] : store).map(({ task, owner }) => ({
              id: shortName(task),
              detail: `owner ${nodeOf(owner)}`,
            })),
          })),
      }),
    },
  ],
});

const REQUEST_LABELS: Readonly<Record<string, string>> = {
  locate: 'where is it?',
  create: 'new future',
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    submit: ({ program }: { program: string }) => program,
    'submit.reply': () => 'job result',
    request({ method, body, to }: Envelope) {
      if (method !== 'execute') return REQUEST_LABELS[method] ?? method;
      const task = shortName((body as { spec: TaskSpec }).spec.name);
      return { short: `run ${task}`, told: `asks ${nodeOf(to)} to run ${task}` };
    },
    reply({ method, body }: Envelope) {
      if (method === 'fetch') return 'value';
      if (method !== 'execute' && method !== 'locate') return 'ok';
      return 'result' in body && body.result !== undefined ? 'ready' : 'owner died';
    },
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
