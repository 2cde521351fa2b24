/** Answers when a field has changed, from the best source that knows the field. */
import { nearest } from '../../harness/define/registry.ts';
import { NO_RECORDING, type Recording } from '../../harness/record/recording.ts';
import { fieldChanges, fieldNames, type FieldChange } from '../state/field-changes.ts';
import { ObjectHistory } from '../state/object-history.ts';
import { assignedChanges, publishedChanges } from '../state/traced-changes.ts';
import { Changes } from '../timeline/changes.ts';
import type { Past } from '../timeline/fact.ts';

export interface FieldAnswer {
  /** The recorded objects, the recorded assignments of Go, or what the nodes publish and save. */
  readonly source: 'objects' | 'assignments' | 'published';
  /** In the order of time. Never empty. */
  readonly changes: readonly FieldChange[];
}

/** A message about a missing part of a field quotes this many of the field's last changes. */
const EXAMPLES_MAX = 30;

/** Returns the changes of a field, or else a phrase that says why there are none. */
export function answerField(
  past: Past,
  path: readonly string[],
  recording: Recording = NO_RECORDING,
): FieldAnswer | string {
  const { state, sites, events } = recording;
  const history = state && new ObjectHistory(state);
  const all = history === undefined ? [] : fieldChanges(history, path);
  // A parameter only passes a value on.
  const own = all.filter(({ site = -1 }) => sites[site]?.kind !== 'function');
  if (all.length > 0) return { source: 'objects', changes: own.length > 0 ? own : all };
  const assigned = history === undefined ? assignedChanges(recording, path) : [];
  if (assigned.length > 0) return { source: 'assignments', changes: assigned };
  const traced = new Changes(past);
  const published = publishedChanges(traced, path);
  if (published.length > 0) return { source: 'published', changes: published };
  const name = path.at(-1)!;
  if (path.length > 1) {
    const outer = answerField(past, path.slice(0, -1), recording);
    if (typeof outer === 'string') return outer;
    const paths = outer.changes.slice(-EXAMPLES_MAX).map((one) => one.describe(0).path);
    const similar = nearest(path.join('.'), [...new Set(paths)]).join(', ');
    return `"${path.at(-2)}" never has a part "${name}"; similar paths: ${similar}`;
  }
  const fields = [...traced.states.values()].flatMap((one) => [...one.fields.keys()]);
  if (fields.includes(name)) return `"${name}" keeps its initial value in this run`;
  const names = new Set([
    ...(history === undefined ? [] : fieldNames(history)),
    ...events
      .flatMap(({ dependencies = [] }) => dependencies.flatMap(({ writes }) => writes))
      .map((write) => write.field ?? write.name),
    ...fields,
    ...traced.changes.flatMap(({ parts }) => parts.flatMap((part) => part.path.map(String))),
  ]);
  const similar = nearest(
    name,
    [...names].filter((one) => one !== name && /^\D/.test(one)),
  );
  const verb = sites.length === 0 ? 'publishes or saves' : 'sets';
  const advice = similar.length === 0 ? '' : `; similar names: ${similar.join(', ')}`;
  return `no node ${verb} a field "${name}" in this run${advice}`;
}
