/** Finds the changes of a field, and of everything in it, in the recorded objects. */
import { lowerBound } from '../../common/lists.ts';
import {
  reachableObjects,
  type Held,
  type StateChange,
} from '../../definitions/recording/state-log.ts';
import { keysNamed, pathTo } from './field-path.ts';
import { SIZE_KEYS, type Key, type ObjectHistory } from './object-history.ts';
import { placesOf } from './state-tree.ts';

/** One change of a field. */
export interface FieldChange extends Pick<StateChange, 'event' | 'node' | 'site' | 'step'> {
  /** The time in µs of a change that has no event in the trace. `event` is then the one before. */
  readonly laterUs?: number | undefined;
  /** Formats the change, with about `room` characters per value. */
  describe(room: number): ChangeTexts;
}

export interface ChangeTexts {
  readonly path: string;
  /** Undefined if the location did not exist before the change, or does not exist after it. */
  readonly old?: string | undefined;
  readonly value?: string | undefined;
}

/** An object, for as long as a path leads to it. */
interface Visit {
  readonly id: number;
  /** The visit of the object that holds this one, and the key under which it does. */
  readonly outer?: readonly [Visit, Key] | undefined;
  /** The steps of the question's path that are still to be taken. */
  readonly rest: readonly string[];
  /** The changes whose order is between these two count. */
  readonly after: number;
  readonly before: number;
}

/**
 * Returns the changes in the order of time. The path may start at any object or variable.
 * @param isHolder selects the objects and scopes at which it may start. Default: all
 */
export function fieldChanges(
  history: ObjectHistory,
  path: readonly string[],
  isHolder: (id: number) => boolean = () => true,
): FieldChange[] {
  return new FieldSearch(history).find(path, isHolder);
}

/** Returns the names of all fields and variables. */
export function fieldNames({ log }: ObjectHistory): Set<string> {
  const named = Object.values(log.objects).filter(({ kind }) => /object|scope/.test(kind));
  return new Set(named.flatMap(({ changes }) => changes.flatMap(({ keys = [] }) => keys)));
}

class FieldSearch {
  private readonly history: ObjectHistory;
  /** By their order, object and key, because several paths can lead to one location. */
  private readonly found = new Map<string, FieldChange & { readonly order: number }>();
  private readonly queue: Visit[] = [];
  /** For each object, the last period in which all of it was visited. This also ends cycles. */
  private readonly visited = new Map<number, Visit>();
  private readonly orders = new Map<number, number[]>();
  private readonly lastOrders: ReadonlyMap<number, number>;

  constructor(history: ObjectHistory) {
    this.history = history;
    this.lastOrders = lastOrdersOf(history);
  }

  find(path: readonly string[], isHolder: (id: number) => boolean): FieldChange[] {
    const names = keysNamed(path[0]!);
    const { objects, roots } = this.history.log;
    const starts = Object.keys(objects)
      .map(Number)
      .filter(isHolder)
      .filter((id) =>
        objects[id]!.changes.some(({ keys }) => keys?.some((key) => names.includes(key))),
      );
    const state = reachableObjects(
      objects,
      roots.map(({ object }) => object),
    );
    // A message or a result that refers to a field has not changed any part of that field.
    const stored = starts.filter((id) => id in state || objects[id]!.kind === 'scope');
    for (const id of path.length > 1 && stored.length > 0 ? stored : starts)
      this.queue.push({ id, rest: path, after: -1, before: Infinity });
    for (const visit of this.queue) this.visit(visit);
    return [...this.found.values()].toSorted((a, b) => a.order - b.order);
  }

  private visit(visit: Visit): void {
    const { history } = this;
    const { id, rest, after, before } = visit;
    const { changes } = history.object(id);
    const names = rest.length === 0 ? undefined : keysNamed(rest[0]!);
    const isWanted = (key: Key): boolean => names?.includes(String(key)) ?? true;
    /** For each object in a wanted member, the key and the order from which it has been there. */
    const held = new Map<Held | undefined, { key: Key; since: number; count: number }>();
    const hold = (key: Key, value: Held | undefined, since: number): void => {
      if (typeof value !== 'number' || this.lastOrders.get(value)! <= since) return;
      if (held.has(value)) held.get(value)!.count++;
      else held.set(value, { key, since, count: 1 });
    };
    const release = (value: Held | undefined, until: number): void => {
      const { key, since } = held.get(value)!;
      held.delete(value);
      const outer = [visit, key] as const;
      this.enqueue({
        id: value as number,
        outer,
        rest: rest.slice(1),
        after: since,
        before: until,
      });
    };
    for (const [key, { value }] of history.members(id, { order: after }))
      if (isWanted(key)) hold(key, value, after);
    if (!this.orders.has(id))
      this.orders.set(
        id,
        changes.map(({ order }) => order),
      );
    const [first, end] = [after + 1, before].map((one) => lowerBound(this.orders.get(id)!, one));
    for (const change of changes.slice(first, end)) {
      const replaced = this.replacements(id, change, rest[0]).filter(([key]) => isWanted(key));
      for (const [key, old, value] of replaced) {
        this.add(visit, change, key, old, value);
        hold(key, value, change.order);
        if (held.has(old) && --held.get(old)!.count === 0) release(old, change.order);
      }
    }
    for (const value of held.keys()) release(value, before);
  }

  /** Returns the keys of a change, each with its old and its new value. */
  private replacements(
    id: number,
    { order, keys, at = 0, removed = 0, values }: StateChange,
    step: string | undefined,
  ): (readonly [Key, old: Held | undefined, value: Held | undefined])[] {
    const read = (key: Key, when: number): Held | undefined =>
      this.history.member(id, key, { order: when })?.value;
    if (step !== undefined && step === SIZE_KEYS[this.history.object(id).kind])
      return [[step, read(step, order - 1), read(step, order)]];
    if (keys !== undefined)
      return keys.map((key, i) => [key, read(key, order - 1), values[i] ?? undefined]);
    if (step === undefined) {
      return Array.from({ length: Math.max(removed, values.length) }, (_, i) => [
        at + i,
        i < removed ? read(at + i, order - 1) : undefined,
        values[i] ?? undefined,
      ]);
    }
    // One position also gets another value when the elements move.
    const position = Number(step);
    const isInside = position < at + values.length;
    if (!(position >= at) || (!isInside && removed === values.length)) return [];
    const moved = read(position + removed - values.length, order - 1);
    return [[position, read(position, order - 1), isInside ? values[position - at]! : moved]];
  }

  private enqueue(visit: Visit): void {
    if (visit.rest.length === 0) {
      // A reference back to the server is not a part of the field.
      if (visit.outer![0].rest.length === 0 && !this.history.isNested(visit.id)) return;
      const known = this.visited.get(visit.id);
      if (known !== undefined && known.after <= visit.after && visit.before <= known.before) return;
      for (let at = visit.outer?.[0]; at !== undefined; at = at.outer?.[0])
        if (at.id === visit.id) return;
      this.visited.set(visit.id, visit);
    }
    this.queue.push(visit);
  }

  private add(visit: Visit, change: StateChange, key: Key, ...values: (Held | undefined)[]): void {
    const { history } = this;
    const { order, event, node, site, step } = change;
    const [old, now] = values.map((one, i) =>
      this.resolve(one, visit.rest.slice(1), order - 1 + i),
    );
    // A class declares a field without a value before its constructor sets it.
    const isDeclaration = site === undefined && old === undefined && now?.value === 'undefined';
    const identity = `${order} ${visit.id} ${key}`;
    if (old?.value === now?.value || isDeclaration || this.found.has(identity)) return;
    const describe = (room: number): ChangeTexts => ({
      path: (now ?? old)!.steps.reduce(
        (path, [id, own]) => pathTo(path, history.object(id), own),
        pathTo(this.pathOf(visit, change), history.object(visit.id), key),
      ),
      old: old && history.text(old.value, { order: order - 1 }, room),
      value: now && history.text(now.value, { order }, room),
    });
    this.found.set(identity, { order, event, node, site, step, describe });
  }

  /** Follows a path from a value. Returns undefined if the value has no such part. */
  private resolve(
    start: Held | undefined,
    path: readonly string[],
    order: number,
  ): { value: Held; steps: (readonly [id: number, Key])[] } | undefined {
    const steps: (readonly [number, Key])[] = [];
    let value = start;
    for (const name of path) {
      const id = value;
      if (typeof id !== 'number') return undefined;
      const key = keysNamed(name).find((one) => this.history.member(id, one, { order })) ?? name;
      steps.push([id, key]);
      value = this.history.member(id, key, { order })?.value;
    }
    return value === undefined ? undefined : { value, steps };
  }

  /** Returns the path of a visited object at the time of a change. */
  private pathOf(visit: Visit, { order, event, node = '' }: StateChange): string {
    const { history } = this;
    const steps: (readonly [number, Key])[] = [];
    let inner = visit;
    for (; inner.outer !== undefined; inner = inner.outer[0]) {
      const [[{ id }, key], own] = [inner.outer, inner.id];
      const members = history.members(id, { order }).filter(([, { value }]) => value === own);
      steps.unshift([id, members.some(([one]) => one === key) ? key : (members[0]?.[0] ?? key)]);
    }
    const roots = history.isNested(inner.id) ? history.rootsAfter(node, event) : [];
    // A new object is stored only after it has got its fields.
    const start =
      placesOf(history, roots, { order }).get(inner.id) ??
      placesOf(history, roots, { event }).get(inner.id);
    return steps.reduce((path, [id, key]) => pathTo(path, history.object(id), key), start ?? '');
  }
}

/**
 * Returns for each object the order of the last change to anything that it ever reaches. The search
 * can then skip the many objects that never change again, such as the entries of a log.
 */
function lastOrdersOf({ log: { objects } }: ObjectHistory): Map<number, number> {
  const holders = new Map<number, number[]>();
  const ids = Object.keys(objects).map(Number);
  for (const id of ids) holders.set(id, []);
  for (const id of ids) {
    for (const { values } of objects[id]!.changes)
      for (const value of values) if (typeof value === 'number') holders.get(value)!.push(id);
  }
  const ownOrder = (id: number): number => objects[id]!.changes.at(-1)?.order ?? -1;
  const orders = new Map<number, number>();
  for (const id of ids.toSorted((a, b) => ownOrder(b) - ownOrder(a))) {
    const queue = [id];
    for (const one of queue) {
      if (orders.has(one)) continue;
      orders.set(one, ownOrder(id));
      for (const holder of holders.get(one)!) if (!orders.has(holder)) queue.push(holder);
    }
  }
  return orders;
}
