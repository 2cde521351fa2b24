/** A node's state after an event, as a tree in which each value has its last change. */
import {
  knowsEvent,
  type Held,
  type StateChange,
  type StateRoot,
} from '../../definitions/recording/state-log.ts';
import { pathTo } from './field-path.ts';
import type { Moment, ObjectHistory } from './object-history.ts';

/** An instance, or the variables of a call. */
export interface StateGroup {
  readonly root: StateRoot;
  /** The name of the class or the function. */
  readonly title: string;
  readonly entries: readonly StateEntry[];
}

export interface StateEntry {
  /** The key as a step of a path, such as `term` or `[3]`. */
  readonly name: string;
  readonly value: Held;
  /** The last change of the value, or of anything in it. */
  readonly change: StateChange;
}

/** Returns the groups that make up a node's state after an event. A crashed node has none. */
export function stateGroups(history: ObjectHistory, node: string, event: number): StateGroup[] {
  if (!knowsEvent(history.log, event)) return [];
  const moment = { event };
  const places = placesOf(history, history.rootsAfter(node, event), moment);
  // A function, or an object such as `env`, is a part of the program unless it has been replaced.
  const isData = (root: StateRoot, { value, change }: StateEntry): boolean =>
    change.event > root.from || hasData(history, value, moment);
  return history
    .rootsAfter(node, event)
    .filter(({ object }) => places.get(object) === '')
    .map((root) => ({
      root,
      title: history.object(root.object).name || 'object',
      entries: entriesOf(history, root.object, moment).filter((one) => isData(root, one)),
    }))
    .filter(({ entries }) => entries.length > 0);
}

/** Returns the members of an object. */
export function entriesOf(history: ObjectHistory, id: number, moment: Moment): StateEntry[] {
  return history.members(id, moment).map(([key, { value, change }]) => ({
    name: pathTo('', history.object(id), key),
    value,
    // Only the entries that are shown pay for the search.
    get change(): StateChange {
      return lastChangeIn(history, value, change, moment);
    },
  }));
}

/**
 * Returns a path for each object that some roots reach. It is empty for the roots that no earlier
 * one holds. An object is named after a field rather than after a local variable that refers to it.
 */
export function placesOf(
  history: ObjectHistory,
  roots: readonly StateRoot[],
  moment: Moment,
): Map<number, string> {
  const places = new Map<number, string>();
  const rankOf = ({ object, isSingle }: StateRoot): number => {
    if (history.object(object).kind === 'scope') return isSingle ? 1 : 2;
    return history.isNested(object) ? 3 : 0;
  };
  for (const { object } of roots.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    if (places.has(object)) continue;
    places.set(object, '');
    const queue = [object];
    for (const id of queue) {
      for (const [key, { value }] of history.members(id, moment)) {
        if (!history.isNested(value) || places.has(value)) continue;
        places.set(value, pathTo(places.get(id)!, history.object(id), key));
        queue.push(value);
      }
    }
  }
  return places;
}

function lastChangeIn(
  history: ObjectHistory,
  value: Held,
  stored: StateChange,
  moment: Moment,
): StateChange {
  let last = stored;
  const reached = new Set(history.isNested(value) ? [value] : []);
  for (const id of reached) {
    const members = history.members(id, moment).map(([, one]) => one);
    for (const change of [history.lastChange(id, moment), ...members.map((one) => one.change)])
      if (change !== undefined && isLater(change, last)) last = change;
    for (const one of members) if (history.isNested(one.value)) reached.add(one.value);
  }
  return last;
}

/** A variable is logged at the end of its event, so only the steps have the true order. */
function isLater(a: StateChange, b: StateChange): boolean {
  return a.step === undefined || b.step === undefined ? a.order > b.order : a.step > b.step;
}

/** Returns false for a function, an opaque object, another group, and a collection of those. */
function hasData(history: ObjectHistory, value: Held, moment: Moment): boolean {
  const isData = (one: Held): boolean =>
    typeof one === 'string'
      ? one !== 'function'
      : history.isNested(one) && history.object(one).kind !== 'opaque';
  if (typeof value === 'string' || !isData(value)) return isData(value);
  const members = history.members(value, moment);
  return members.length === 0 || members.some(([, one]) => isData(one.value));
}
