import { hasTrait } from '../../../sim/faults/facts.ts';
import { nodesOf, targetsOf } from '../../../sim/faults/target.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import type { StartedAction } from './started-action.ts';

/** The interval during which a fault was active. */
export interface FaultSpan {
  readonly id: string;
  readonly text: string;
  readonly action: StartedAction;
  readonly fromUs: number;
  /** Infinity if the fault was still active when the trace ended. */
  untilUs: number;
  /** The nodes that the fault targets. */
  readonly nodes: ReadonlySet<string>;
}

/** Returns the faults of a trace that targeted at least one node, ordered by start time. */
export function faultSpans(trace: Iterable<TraceRecord>): FaultSpan[] {
  const all = new Set<string>();
  for (const { node } of trace) if (node !== undefined) all.add(node);
  const spans: FaultSpan[] = [];
  for (const { kind, label: id, text = '', payload, timeUs: fromUs } of trace) {
    // A change of network profile is also a `fault` record. It has no text and is skipped.
    if (kind === 'fault' && text !== '') {
      const action = payload as StartedAction;
      const targets = targetsOf(action).map(({ target }) => nodesOf(target));
      // One side of a partition may be empty.
      if (action.groups === undefined && targets.some(({ length }) => length === 0)) continue;
      const nodes = reachesAll(action) ? all : targets.flat().filter((node) => all.has(node));
      spans.push({ id, text, action, fromUs, untilUs: Infinity, nodes: new Set(nodes) });
    } else if (kind === 'heal') {
      const last = spans.findLast((span) => span.id === id);
      if (last !== undefined) last.untilUs = fromUs;
    }
  }
  return spans;
}

/** Returns true if an action affects messages from or to any node. */
function reachesAll({ kind, node, groups, between, from, to }: StartedAction): boolean {
  if (hasTrait(kind, 'untargeted') || (node ?? groups ?? between) !== undefined) return false;
  return from === undefined || to === undefined;
}
