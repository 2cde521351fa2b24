/**
 * Defines how the playground draws the key/value server and its clients. Labs 4 and 5 reuse parts
 * of this file.
 */
import {
  clusterView,
  type ClientPlan,
  type ClientRequest,
  type ClusterState,
  type ClusterView,
  type DataCell,
  type NodeLook,
  type NodeState,
  type Panel,
} from '../../framework/authoring/index.ts';
import { callText, valueText } from '../../framework/common/value-text.ts';
import type { ClientOperation } from '../../framework/pack/cluster-state.ts';

/** Returns a client that performs operations such as `put k0`, with a pause after each. */
export function scriptedClient(
  id: string,
  thinkMs: number,
  ...operations: readonly string[]
): ClientPlan {
  const intents = operations.map((operation) => {
    const [op = '', key = ''] = operation.split(' ');
    return { op, key, thinkMs };
  });
  return { id, settings: {}, intents };
}

/** Returns a put and a get for each key, as requests that a user can send in the playground. */
export function keyRequests(...keys: readonly string[]): ClientRequest[] {
  return keys.flatMap((key) => [
    { label: `Put ${key}`, intent: { op: 'put', key, thinkMs: 0 } },
    { label: `Get ${key}`, intent: { op: 'get', key, thinkMs: 0 } },
  ]);
}

/** Abbreviates an operation, so that it fits below its client in the diagram. */
function statusText(input: unknown): string {
  const { op, key, name } = input as { op: string; key?: string; name?: string };
  return `${op} ${key ?? name ?? ''}`;
}

/**
 * Returns the label of a client in the diagram: the lock that it holds, its pending operation, or
 * "idle".
 */
export function clientLook(
  { id, fields }: NodeState<object>,
  { operations }: ClusterState<object>,
): NodeLook {
  const [held] = Object.entries(fields).find(([, value]) => value === 'held') ?? [];
  if (held !== undefined) return { role: `holds ${held}`, tone: 'good' };
  const last = operations.findLast(({ client }) => client === id);
  return {
    role: last !== undefined && last.untilMs === undefined ? statusText(last.input) : 'idle',
  };
}

/** The maximum length of the result of a declared operation, in characters. */
const RESULT_ROOM = 80;

function resultCell({ label, output }: ClientOperation): DataCell {
  const { err = 'OK', value, version: _, ...rest } = (output ?? {}) as Record<string, string>;
  // A declared operation may return any value, which is neither good nor bad.
  if (label !== undefined || Object.keys(rest).length > 0) return valueText(output, RESULT_ROOM);
  const text = err === 'OK' && value !== undefined ? `"${value}"` : err;
  return { text, tone: err === 'OK' ? 'good' : err === 'ErrVersion' ? 'bad' : 'warn' };
}

/** The panel that lists the clients' most recent operations and their results. */
export const operationsPanel: Panel<object> = {
  kind: 'table',
  title: 'Client operations',
  read: ({ operations, clients }) => ({
    columns: ['client', 'operation', 'result'],
    rows: operations
      .filter(({ client }) => clients.some(({ id }) => id === client))
      .slice(-5)
      .map((one) => ({
        id: one.client,
        cells: [
          one.label ?? callText(one.input),
          one.untilMs === undefined ? 'pending' : resultCell(one),
        ],
      })),
  }),
};

const keysPanel: Panel<object> = {
  kind: 'table',
  title: 'Keys on the server',
  caption: 'A key that has never been written has version 0.',
  read: (state) => ({
    columns: ['key', 'version', 'value'],
    rows: [...state.node('server').table('keys')].map(([id, { version = 0, value = '' }]) => {
      return { id, cells: [version, `"${value}"`] };
    }),
  }),
};

const common = {
  // Hide the `reader` clients. They only read the final state for the linearizability check.
  isHidden: (id: string) => id.startsWith('reader'),
  node: (node: NodeState<object>, state: ClusterState<object>): NodeLook =>
    node.isClient ? clientLook(node, state) : { role: 'key/value store', tone: 'strong' },
  panels: [keysPanel, operationsPanel].map((panel) => ({ ...panel, isObserved: true })),
};

export const kvClusters: readonly ClusterView[] = [
  clusterView({
    ...common,
    scenarios: ['lock/chaos'],
    requests: [{ label: 'Take the lock', intent: { op: 'hold', locks: ['l0'], holdMs: 50 } }],
  }),
  clusterView({
    ...common,
    scenarios: ['kv/chaos'],
    requests: keyRequests('k0', 'k1'),
    playground: {
      scenario: 'kv/chaos',
      seed: '1',
      params: { chaosMs: 1500 },
      world: { profile: 'steady' },
      edits: {
        withoutFaults: true,
        clients: [
          scriptedClient('c0', 300, 'put k0', 'get k0', 'put k0', 'get k0'),
          scriptedClient('c1', 200, 'get k0', 'get k0', 'put k0', 'put k1'),
        ],
      },
    },
  }),
  clusterView(common),
];
