/** Answers when a field has changed, from the best source that knows the field. */
import { nearest } from '../../pack/registry.ts';
import {
  NO_RECORDING,
  type Recording,
  type CodeSite,
} from '../../definitions/recording/recording.ts';
import { reachableObjects, type StateLog } from '../../definitions/recording/state-log.ts';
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

/**
 * Returns the changes of a field, or else a phrase that says why there are none.
 * @param withCopies true to include the local variables and messages that have the field's name.
 *   Default: only if no node's state has that name
 */
export function answerField(
  past: Past,
  path: readonly string[],
  recording: Recording = NO_RECORDING,
  withCopies: boolean = false,
): FieldAnswer | string {
  const { state, sites, events } = recording;
  const history = state && new ObjectHistory(state);
  if (!withCopies) {
    const changes = history
      ? fieldChanges(history, path, holderTest(history.log, sites, path[0]!))
      : assignedChanges(recording, path, false);
    if (changes.length > 0) return { source: history ? 'objects' : 'assignments', changes };
  }
  const all = history === undefined ? [] : fieldChanges(history, path);
  // A parameter only passes a value on.
  const own = all.filter(({ site = -1 }) => sites[site]?.kind !== 'function');
  if (all.length > 0) return { source: 'objects', changes: own.length > 0 ? own : all };
  const assigned = history === undefined ? assignedChanges(recording, path, true) : [];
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
  const part = recording.isPart === true ? 'this part of the run' : 'this run';
  return `no node ${verb} a field "${name}" in ${part}${advice}`;
}

/**
 * Returns a test for the objects and scopes in which a name is more than a local copy. Either a
 * statement assigns to it there, or it belongs to an instance or to what a node has started with.
 */
function holderTest(
  { objects, roots }: StateLog,
  sites: readonly CodeSite[],
  name: string,
): (id: number) => boolean {
  const lasting = roots.filter(
    ({ object, isInitial }) => isInitial === true || objects[object]!.kind !== 'scope',
  );
  const state = reachableObjects(
    objects,
    lasting.map(({ object }) => object),
  );
  return (id) =>
    id in state ||
    objects[id]!.changes.some(
      ({ keys, site = -1 }) => keys?.includes(name) === true && sites[site]?.target !== undefined,
    );
}
