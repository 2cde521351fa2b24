import type { TraceRecord } from '../../sim/index.ts';

/** The interval during which a fault was active. */
export interface FaultSpan {
  readonly id: string;
  readonly text: string;
  readonly fromUs: number;
  /** Infinity if the fault was still active when the trace ended. */
  untilUs: number;
  /** The nodes that the fault targets. */
  readonly nodes: ReadonlySet<string>;
}

/** The word in a fault's description that stands for every node. */
const ALL = 'all';

/** The separators between node names in a fault's description. */
const SEPARATORS = /[\s,|>:]+/;

/** Returns true if a fault's description says that its target matched no node. */
export function hasNoTarget(text: string = ''): boolean {
  return text.split(SEPARATORS).includes('nobody');
}

/** Returns the faults of a trace that targeted at least one node, ordered by start time. */
export function faultSpans(trace: Iterable<TraceRecord>): FaultSpan[] {
  const nodes = new Set<string>();
  for (const { node } of trace) if (node !== undefined) nodes.add(node);
  const spans: FaultSpan[] = [];
  for (const { kind, label: id, text = '', timeUs: fromUs } of trace) {
    // A change of network profile is also a `fault` record. It has no text and is skipped.
    if (kind === 'fault' && text !== '' && !hasNoTarget(text)) {
      const words = text.split(SEPARATORS);
      const named = words.includes(ALL) ? nodes : words.filter((word) => nodes.has(word));
      spans.push({ id, text, fromUs, untilUs: Infinity, nodes: new Set(named) });
    } else if (kind === 'heal') {
      const last = spans.findLast((span) => span.id === id);
      if (last !== undefined) last.untilUs = fromUs;
    }
  }
  return spans;
}
