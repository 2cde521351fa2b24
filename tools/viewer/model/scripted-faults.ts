import { hasTrait } from '../../../sim/faults/facts.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import { OUTAGES } from './fault-text.ts';
import type { RunData } from './run-data.ts';
import type { NodeHistory } from './states.ts';

/**
 * Adds the crashes and pauses that a scenario's script has caused directly. The trace has no fault
 * for them, but only the records of their nodes. The result is ordered by start time.
 */
export function withScriptedOutages(
  faults: readonly FaultSpan[],
  data: RunData,
  histories: ReadonlyMap<string, NodeHistory>,
): FaultSpan[] {
  // A failing disk with `restartMs` also crashes the nodes that use it.
  const known = faults.filter(
    ({ action }) =>
      OUTAGES.has(action.kind) || hasTrait(action.kind, 'crashes') || 'restartMs' in action,
  );
  const scripted = [...histories].flatMap(([node, history]) =>
    history.outages(data).flatMap(({ record, fromUs, untilUs }): FaultSpan[] => {
      const kind = data.kindAt(record);
      // A process that exits has stopped by itself.
      const isExit = data.string(data.label[record]!).startsWith('exit');
      const explains = (fault: FaultSpan): boolean =>
        fault.nodes.has(node) && fault.fromUs <= fromUs && fromUs <= fault.untilUs;
      if (!OUTAGES.has(kind) || isExit || known.some(explains)) return [];
      const text = `${kind} ${node}`;
      const times = { fromUs, untilUs: untilUs < data.endUs ? untilUs : Infinity };
      const id = `scripted ${record}`;
      return [{ id, text, action: { kind, node }, nodes: new Set([node]), ...times }];
    }),
  );
  return [...faults, ...scripted].toSorted((a, b) => a.fromUs - b.fromUs);
}
