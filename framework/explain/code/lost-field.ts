/** Finds the write that a check names when a node has lost the value of one of its fields. */
import type { SubjectParts } from '../../definitions/judge/subject.ts';
import { isChange, type Write } from '../../definitions/recording/recording.ts';
import type { CitedStep } from './excerpts.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { isNodeStart, type RunEvent } from '../trace/run-index.ts';

/**
 * Returns the event up to which a node had a value that it has lost, and the event in which a check
 * has found that. Such a check names one field, and either two events of one node or its restart.
 */
export function lossOf(
  { index }: DependencyGraph,
  { fields, events, nodes }: SubjectParts,
  failedEvent: number = -1,
): { readonly held: number; readonly found: RunEvent } | undefined {
  const found = index.at(failedEvent);
  if (fields.length !== 1 || found === undefined || found.node !== nodes[0]) return undefined;
  if (events.length === 0)
    return isNodeStart(found.record) ? { held: failedEvent - 1, found } : undefined;
  const held = Math.min(...events);
  return held < failedEvent && index.at(held)?.node === found.node ? { held, found } : undefined;
}

/**
 * Returns the statement that has replaced the lost value. If a crash has destroyed the value
 * instead, returns the statement that had set it.
 * @param names the field's name in the check, and then its other names in the code
 */
export function lostWrite(
  graph: DependencyGraph,
  { held, found }: NonNullable<ReturnType<typeof lossOf>>,
  names: readonly string[],
): CitedStep | undefined {
  const { droppedUntil = 0 } = graph.recording;
  const writeOf = ({ writes }: GraphStep): Write | undefined =>
    writes.find((write) => isChange(write) && names.some((name) => isOfField(graph, write, name)));
  // A change may be missing from the part of a recording that was thinned out.
  const changes = graph.steps.filter(
    (step) =>
      step.event.node === found.node &&
      step.event.record.event > droppedUntil &&
      step.event.record.event < found.record.event &&
      !isNodeStart(step.event.record) &&
      writeOf(step) !== undefined,
  );
  const setting = changes.findLast(({ event }) => event.record.event <= held);
  if (setting === undefined) return undefined;
  const { name, value } = writeOf(setting)!;
  const next = changes.slice(changes.indexOf(setting) + 1).find((s) => writeOf(s)!.name === name);
  if (next !== undefined && writeOf(next)!.old === value)
    return { step: next, remark: `replaced the ${names[0]} that the check names` };
  if (graph.startOf(setting.event) === graph.startOf(found)) return undefined;
  return { step: setting, remark: `made the last change of ${names[0]} before the crash` };
}

/** Returns true for a write to a field or to a part of it, such as `log.entries[3]` for `log`. */
export function isOfField(graph: DependencyGraph, { name }: Write, field: string): boolean {
  return hasField(graph, name.split('[')[0]!, field);
}

/**
 * Returns true if some code names a field that a check reads. Unless the recording has the code's
 * own names for the field, the check's name counts in upper or lower case.
 */
export function hasField({ recording }: DependencyGraph, code: string, field: string): boolean {
  const words = code.split(/[^\w$]/);
  return (
    recording.fieldNames?.[field]?.some((name) => words.includes(name)) ??
    words.some((word) => word.toLowerCase() === field.toLowerCase())
  );
}
