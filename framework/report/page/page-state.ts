/** Limits the recorded state of the nodes to a size that a page can hold. */
import { ObjectHistory } from '../../explain/state/object-history.ts';
import type { StateChange, StateLog, StateObject } from '../../definitions/recording/state-log.ts';

/** The approximate length of a change's JSON without its members, and of one member's. */
const [CHANGE_SIZE, MEMBER_SIZE] = [110, 16];

/**
 * Returns the state of as many events around one event as fit.
 * @param room the approximate number of characters
 */
export function pageState(log: StateLog, event: number, room: number): StateLog {
  const objects = Object.values(log.objects);
  if (objects.reduce((sum, one) => sum + sizeOf(one), 0) <= room) return log;
  const history = new ObjectHistory(log);
  const last = objects.reduce((max, { changes }) => Math.max(max, changes.at(-1)?.event ?? 0), 0);
  const center = Math.min(event, last);
  for (let reach = last >> 1; reach > 0; reach >>= 1) {
    const until = center + reach < last ? center + reach : undefined;
    const part = partOf(history, Math.max(0, center - reach), until ?? Infinity, room);
    if (part !== undefined) return { ...part, unknownFrom: until ?? log.unknownFrom };
  }
  return { objects: {}, roots: [], unknownFrom: 0 };
}

/** Returns the state between two events, or undefined if it does not fit. */
function partOf(
  history: ObjectHistory,
  from: number,
  until: number,
  room: number,
): StateLog | undefined {
  const roots = history.log.roots.filter(
    (one) => one.from < until && (one.until ?? Infinity) > from,
  );
  const objects: Record<number, StateObject> = {};
  const ids = new Set(roots.map(({ object }) => object));
  let size = 0;
  for (const id of ids) {
    const object = history.object(id);
    // Each member starts with its last earlier change, so that it still has its writer.
    const initial = history.members(id, { event: from }).map(([key, one]): StateChange => {
      const place = typeof key === 'number' ? { at: key, removed: 0 } : { keys: [key] };
      return { ...one.change, ...place, values: [one.value] };
    });
    // The last change of the object itself may have been a removal.
    const last = history.lastChange(id, { event: from });
    if (last !== undefined)
      initial.push({ ...last, keys: last.keys && [], removed: 0, values: [] });
    const later = object.changes.filter(({ event }) => from < event && event < until);
    objects[id] = { ...object, changes: [...initial, ...later] };
    if ((size += sizeOf(objects[id])) > room) return undefined;
    for (const { values } of objects[id].changes)
      for (const value of values) if (typeof value === 'number') ids.add(value);
  }
  return { objects, roots, knownFrom: from + 1 };
}

function sizeOf({ changes }: StateObject): number {
  return changes.reduce((sum, { values }) => sum + CHANGE_SIZE + MEMBER_SIZE * values.length, 0);
}
