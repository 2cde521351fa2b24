/** Panels for the cluster view of a system that uses {@link causalWorkload}. */
import type { ClientOperation } from '../../pack/cluster-state.ts';
import type { DataCell, Panel } from '../../pack/panels.ts';
import { callText } from '../../common/value-text.ts';
import type { CausalInput, CausalOutput } from './causal-history.ts';

const MAX_OPERATIONS = 8;

/** Returns a table cell for a value. Null is shown as `empty`. */
export function valueCell(value: string | null | undefined): DataCell {
  return value ?? { text: 'empty', tone: 'quiet' };
}

/**
 * Returns a panel that lists the most recent client operations, with results and latencies. The row
 * of the second operation of c0 has the ID `c0 #2`.
 */
export function operationsPanel<F>(): Panel<F> {
  return {
    kind: 'table',
    title: 'Operations',
    read({ operations }) {
      const counts = new Map<string, number>();
      const rows = operations
        .filter(({ client }) => !client.startsWith('auditor'))
        .map((operation) => {
          const number = (counts.get(operation.client) ?? 0) + 1;
          counts.set(operation.client, number);
          return { id: `${operation.client} #${number}`, cells: cellsOf(operation) };
        });
      return {
        columns: ['client', 'operation', 'result', 'took (ms)'],
        rows:
          rows.length > 0
            ? rows.slice(-MAX_OPERATIONS)
            : [{ id: 'none yet', cells: ['-', '-', '-'] }],
      };
    },
  };
}

function cellsOf({ fromMs, untilMs, ...operation }: ClientOperation): DataCell[] {
  const input = operation.input as CausalInput;
  const call = callText(input);
  if (untilMs === undefined) return [call, { text: 'waiting', tone: 'warn' }, ''];
  const { value, values } = operation.output as CausalOutput;
  const result =
    values?.map((one) => one ?? 'empty').join(', ') ??
    (input.op === 'write' ? 'done' : valueCell(value));
  return [call, result, Math.round(untilMs - fromMs)];
}
