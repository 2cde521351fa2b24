import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { byName } from '../../common/lists.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import { REPLY } from '../../explain/trace/messages.ts';
import { TraceReplay, type ReplayedNode } from './trace-replay.ts';

/** The state of a node as a report shows it. A node that is down has lost its fields. */
export interface NodeState extends Readonly<Omit<ReplayedNode, 'unanswered'>> {
  readonly node: string;
  /** The terms of the node's log, if the scenario reveals them. */
  readonly log?: string | undefined;
  /** The `send` records of the node's RPCs that have no reply yet. */
  readonly calls: readonly TraceRecord[];
}

/** Returns the state of the nodes, sorted by name, after each event of an ascending list. */
export function statesAfter(
  trace: Trace,
  events: readonly number[],
  history?: readonly HistoryLine[],
): NodeState[][] {
  const { records } = trace;
  const methods = methodsOf(records);
  const replay = new TraceReplay(history);
  return events.map((last, i) => {
    replay.apply(records.filter(({ event }) => event > (events[i - 1] ?? -1) && event <= last));
    const latest = records.findLast(({ event }) => event <= last);
    return [...replay.nodes]
      .toSorted(([a], [b]) => byName(a, b))
      .map(([node, { unanswered, ...state }]) => ({
        node,
        ...state,
        fields: state.status === 'down' ? {} : state.fields,
        operations: replay.operationsAt(node, latest!),
        calls: [...unanswered.values()].filter(({ label }) => methods.has(label)),
      }));
  });
}

/** Returns the message types that are RPCs, as shown by a reply, a failure or a timeout. */
function methodsOf(records: readonly TraceRecord[]): Set<string> {
  const methods = new Set<string>();
  for (const { kind, label, from } of records) {
    if (kind === 'gave-up' || (kind === 'answer' && from === undefined)) methods.add(label);
    if (label.endsWith(REPLY)) methods.add(label.slice(0, -REPLY.length));
  }
  return methods;
}
