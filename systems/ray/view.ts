import {
  clusterView,
  type MessagesView,
  type PackView,
  taskGraphPanel,
} from '../../harness/index.ts';
import type { TaskSpec } from './contract.ts';
import { type Address, type Envelope, nodeOf } from './session.ts';

interface ShownNode {
  readonly store: readonly { readonly task: string; readonly owner: Address }[];
  readonly owns: number;
  readonly dead: Address;
}

/** Removes the job's ID from the name of a task. */
const shortName = (name: string): string => name.slice(name.indexOf('/') + 1);

const cluster = clusterView<ShownNode>({
  layout: 'ring',
  background: ['heartbeat', 'view', 'hold', 'release', 'free', 'confirm', 'ok'],
  node: ({ id, isClient, fields: { owns = 0 } }) =>
    isClient
      ? {}
      : {
          role: `owns ${owns} ${owns === 1 ? 'value' : 'values'}`,
          tone: id === 'driver' ? 'strong' : 'quiet',
        },
  narrate: ({ fields: { dead } }, before) =>
    dead === undefined || dead === before.dead
      ? undefined
      : `The driver declares ${nodeOf(dead)} dead. The futures that it owned and the values that ` +
        'it stored are lost.',
  playground: {
    scenario: 'ray/quiet',
    seed: '1',
    params: { clients: 1, operations: 2, chaosMs: 5000 },
  },
  requests: [
    { label: 'Sum blocks twice', intent: { op: 'reuse', seed: 1, thinkMs: 0 } },
    { label: 'Run a tree of tasks', intent: { op: 'tree', seed: 1, thinkMs: 0 } },
    { label: 'Borrow a future', intent: { op: 'borrow', seed: 1, thinkMs: 0 } },
  ],
  panels: [
    {
      ...taskGraphPanel('Tasks'),
      caption:
        "the latest job's finished tasks and where they ran; an arrow leads from a task to one " +
        'that uses its result; orange tasks finished twice',
    },
    {
      kind: 'shards',
      title: 'Object stores',
      caption: 'the large values that each worker stores',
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

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    submit: ({ program }: { program: string }) => program,
    'submit.reply': () => 'job result',
    request({ method, body, to }: Envelope) {
      if (method !== 'execute') return method;
      const task = shortName((body as { spec: TaskSpec }).spec.name);
      return { short: `run ${task}`, told: `asks ${nodeOf(to)} to run ${task}` };
    },
    reply({ method, body }: Envelope) {
      if (method === 'fetch') return 'value';
      if (method !== 'execute' && method !== 'locate') return 'ok';
      return 'result' in body && body.result !== undefined ? 'result' : 'owner died';
    },
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
