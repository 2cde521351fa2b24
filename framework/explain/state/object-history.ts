/** Rebuilds the members that the recorded objects had at any moment. */
import type {
  Held,
  StateChange,
  StateLog,
  StateObject,
} from '../../definitions/recording/state-log.ts';
import { capturedText, valueText, Verbatim } from '../../common/value-text.ts';

/** The end of an event, or the moment after the changes with some {@link StateChange.order}. */
export type Moment = { readonly event: number } | { readonly order: number };

/** The value of a key or a position, and the change that has stored it. */
export interface Member {
  readonly value: Held;
  readonly change: StateChange;
}

/** A list has positions as its keys. */
export type Key = string | number;

/** The key under which each kind of collection has the number of its members. */
export const SIZE_KEYS: Partial<Record<string, Key>> = { list: 'length', map: 'size', set: 'size' };

/** The members of an object after its first `count` changes. */
interface Version {
  count: number;
  readonly members: Member[] | Map<Key, Member>;
}

/** The text of a value is made from at most this many members of each object, and in total. */
const TEXT_LIMITS = { members: 80, total: 2000, depth: 5 };

const VALUE_ROOM = 110;

export class ObjectHistory {
  readonly log: StateLog;
  /** The objects that are shown on their own, and only by name inside other values. */
  private readonly singles: ReadonlySet<number>;
  /** The latest version that was asked for, from which a later one is quickly made. */
  private readonly versions = new Map<number, Version>();
  private readonly rootsByNode: ReadonlyMap<string, StateLog['roots']>;

  constructor(log: StateLog) {
    this.log = log;
    const singles = log.roots.filter((one) => one.isSingle && this.object(one.object).name !== '');
    this.singles = new Set(singles.map(({ object }) => object));
    this.rootsByNode = Map.groupBy(log.roots, ({ node }) => node);
  }

  object(id: number): StateObject {
    return this.log.objects[id]!;
  }

  /** Returns true for a value that is shown as a part of the objects that hold it. */
  isNested(value: Held | undefined): value is number {
    return typeof value === 'number' && !this.singles.has(value);
  }

  /** Returns the roots that a node has after an event. */
  rootsAfter(node: string, event: number): StateLog['roots'] {
    const roots = this.rootsByNode.get(node) ?? [];
    return roots.filter(({ from, until = Infinity }) => from <= event && event < until);
  }

  members(id: number, moment: Moment): [Key, Member][] {
    return [...this.versionAt(id, moment).entries()];
  }

  member(id: number, key: Key, moment: Moment): Pick<Member, 'value'> | undefined {
    const members = this.versionAt(id, moment);
    if (key === SIZE_KEYS[this.object(id).kind])
      return { value: String(Array.isArray(members) ? members.length : members.size) };
    return Array.isArray(members) ? members[Number(key)] : members.get(key);
  }

  /** Returns the last change of an object's own members. */
  lastChange(id: number, moment: Moment): StateChange | undefined {
    this.versionAt(id, moment);
    return this.object(id).changes[this.versions.get(id)!.count - 1];
  }

  /** Formats a value as it was at a moment, in about `room` characters. */
  text(value: Held, moment: Moment, room: number = VALUE_ROOM): string {
    return valueText(this.rebuilt(value, moment, [], { left: TEXT_LIMITS.total }), room);
  }

  private rebuilt(
    value: Held,
    moment: Moment,
    outer: readonly number[],
    budget: { left: number },
  ): unknown {
    if (typeof value === 'string') return new Verbatim(capturedText(value));
    const { kind, name, isPartial } = this.object(value);
    if (kind === 'opaque') return new Verbatim(name);
    const isTooDeep = outer.length === TEXT_LIMITS.depth || budget.left < 0;
    if (isTooDeep || isPartial === true || outer.includes(value) || this.singles.has(value))
      return new Verbatim(kind === 'list' ? '[…]' : `${name} {…}`.trimStart());
    const all = this.members(value, moment);
    // A list is shown by its end, and any other object by its start.
    const shown = (kind === 'list' ? all.toReversed() : all).slice(0, TEXT_LIMITS.members);
    budget.left -= shown.length;
    const items = shown.map(
      ([key, one]) => [key, this.rebuilt(one.value, moment, [...outer, value], budget)] as const,
    );
    if (kind === 'set') return new Set(items.map(([, item]) => item));
    if (kind === 'map')
      return new Map(items.map(([key, item]) => [new Verbatim(capturedText(`${key}`)), item]));
    const fields = Object.fromEntries(items);
    return kind === 'list' ? Object.assign([], fields) : fields;
  }

  private versionAt(id: number, moment: Moment): Version['members'] {
    const { kind, changes } = this.object(id);
    let version = this.versions.get(id);
    if (version === undefined || (version.count > 0 && !isBy(changes[version.count - 1], moment))) {
      version = { count: 0, members: kind === 'list' ? [] : new Map() };
      this.versions.set(id, version);
    }
    while (isBy(changes[version.count], moment)) apply(changes[version.count++]!, version.members);
    return version.members;
  }
}

function isBy(change: StateChange | undefined, moment: Moment): boolean {
  if (change === undefined) return false;
  return 'event' in moment ? change.event <= moment.event : change.order <= moment.order;
}

function apply(change: StateChange, members: Version['members']): void {
  const { keys = [], at = 0, removed = 0, values } = change;
  if (Array.isArray(members)) {
    members.splice(at, removed, ...values.map((value) => ({ value: value!, change })));
    return;
  }
  for (const [i, value] of values.entries()) {
    if (value === null) members.delete(keys[i]!);
    else members.set(keys[i]!, { value, change });
  }
}
