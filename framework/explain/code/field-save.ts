/** Finds the write to a disk that has determined the value which a field has after a restart. */
import type { TraceRecord } from '../../../sim/index.ts';
import { fieldOf } from '../../definitions/recording/recording.ts';
import type { CitedStep } from './excerpts.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import type { RunEvent } from '../trace/run-index.ts';

/**
 * Returns the last save before a restart that has written a field. A save writes the field if its
 * data comes from the field, or if it replaces the file that should hold the field.
 * @param names the field's name in the check, and then its other names in the code
 */
export function lastSaveOf(
  graph: DependencyGraph,
  restart: RunEvent,
  names: readonly string[],
): CitedStep | undefined {
  const { droppedUntil = 0 } = graph.recording;
  const saves = graph.savesBefore(restart);
  const fields = new Set(names.map((name) => name.toLowerCase()));
  const carrying = new Set(saves.filter((save) => dependsOn(graph, save, fields)));
  const files = new Set([...carrying].flatMap(diskWritesAt).map(({ payload }) => payload));
  const isReplacement = ({ label, payload, text, n }: TraceRecord): boolean =>
    label !== 'append' && (text?.length ?? n) === n && (files.size === 0 || files.has(payload));
  const step = saves.findLast((one) => carrying.has(one) || diskWritesAt(one).some(isReplacement));
  // A later save may be missing from the part of a recording that was thinned out.
  if (step === undefined || step.event.record.event <= droppedUntil) return undefined;
  const what = step === saves.at(-1) ? 'save' : `save of ${names[0]}`;
  return { step, remark: `made the last ${what} before the crash` };
}

function diskWritesAt({ event }: GraphStep): TraceRecord[] {
  return event.notes.filter(({ kind, n }) => kind === 'save' && n !== undefined);
}

/** Returns true if a step has used one of some fields, directly or through steps of its event. */
function dependsOn(graph: DependencyGraph, start: GraphStep, fields: ReadonlySet<string>): boolean {
  // The loop also visits the steps that it adds.
  const steps = new Set([start]);
  for (const { site, parent, reads } of steps) {
    if (reads.some((read) => fields.has(fieldOf(read)))) return true;
    for (const id of site.kind === 'function' ? [parent] : reads.map(({ from }) => from)) {
      const source = graph.step(id);
      if (source?.event === start.event) steps.add(source);
    }
  }
  return false;
}
