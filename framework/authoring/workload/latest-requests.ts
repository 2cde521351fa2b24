/** Summaries of the clients' operations, for cluster views, sliders and milestones. */
import type { ClientOperation, ClusterState } from '../../pack/cluster-state.ts';
import type { DataRow, Panel } from '../../pack/panels.ts';

/** Returns the operations of one kind that have returned, oldest first. Audits are omitted. */
export function completedOperations(state: ClusterState, op: string): ClientOperation[] {
  return state.operations.filter(
    ({ client, input, untilMs }) =>
      untilMs !== undefined &&
      (input as { op?: string }).op === op &&
      !client.startsWith('auditor'),
  );
}

/** Returns the duration in ms of the slowest completed operation of one kind, or 0. */
export function longestWaitMs(state: ClusterState, op: string): number {
  const waits = completedOperations(state, op).map(({ fromMs, untilMs }) => untilMs! - fromMs);
  return Math.max(0, ...waits);
}

/** Describes the operations of one workload. */
export interface RequestWords<Input, Output> {
  /** Returns the text of a request, or undefined if the operation belongs to another workload. */
  request(input: Input): string | undefined;
  reply(input: Input, output: Output): string;
}

/** Returns a panel with one row per client, which shows its latest request and the reply. */
export function requestsPanel<F, Input, Output>(words: RequestWords<Input, Output>): Panel<F> {
  const rowsOf = ({ client, input, output, untilMs }: ClientOperation): DataRow[] => {
    const request = words.request(input as Input);
    if (request === undefined) return [];
    const isWaiting = untilMs === undefined || output === undefined;
    const reply = isWaiting
      ? ({ text: 'waiting', tone: 'warn' } as const)
      : words.reply(input as Input, output as Output);
    return [{ id: client, cells: [request, reply] }];
  };
  return {
    kind: 'table',
    title: 'Requests',
    read: ({ clients, operations }) => ({
      columns: ['client', 'latest request', 'reply'],
      rows: clients
        .flatMap(({ id }) => operations.findLast(({ client }) => client === id) ?? [])
        .flatMap(rowsOf),
    }),
  };
}
