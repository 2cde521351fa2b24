/**
 * Keeps a shallow copy of each object in the nodes' state, and logs how the object has come to
 * differ from it. The log is therefore made of what the objects hold, and not of what a statement
 * appears to do.
 */
import { captureValue } from '../../../common/value-text.ts';
import type { Held, StateChange, StateObject } from '../../../definitions/recording/state-log.ts';
import { ABSENT, classNameOf, keysOf, kindOf, memberOf, MEMBERS_MAX } from './members.ts';
import type { StepOrigins } from './step-origins.ts';
import { isObject, type Writers } from './writers.ts';

export interface Mirror {
  readonly id: number;
  readonly object: object;
  readonly logged: StateObject;
  /** The copy of a list, or of any other object. */
  copy: unknown[] | Map<unknown, unknown>;
}

/** The parts of the recorder that say when and by which step an object was changed. */
export interface ChangeSource {
  readonly log: { readonly event: number; readonly node: string | undefined };
  readonly writers: Writers;
  readonly origins: StepOrigins;
}

type Members = Pick<StateChange, 'keys' | 'at' | 'removed' | 'values'>;

/** A change takes about as much memory as this many of its values. */
const CHANGE_COST = 30;

export class Mirrors {
  readonly objects: StateObject[] = [];
  /** The number of members that were read, plus a cost for each change. */
  cost = 0;
  private readonly source: ChangeSource;
  private readonly mirrors = new WeakMap<object, Mirror>();
  /** The new mirrors that have no members yet. Recursion would overflow on a linked list. */
  private readonly empty: (readonly [Mirror, step: number | undefined])[] = [];
  private order = 0;

  constructor(source: ChangeSource) {
    this.source = source;
  }

  get(value: unknown): Mirror | undefined {
    return isObject(value) ? this.mirrors.get(value) : undefined;
  }

  /** Returns a mirror without members, which only {@link Mirrors.set} changes if it is a scope. */
  create(object: object, kind: StateObject['kind'], name: string): Mirror {
    const logged = { kind, name, changes: [] };
    const id = this.objects.push(logged) - 1;
    const mirror = { id, object, logged, copy: kind === 'list' ? [] : new Map() };
    this.mirrors.set(object, mirror);
    return mirror;
  }

  /**
   * Starts to follow an object, and everything that it reaches.
   * @param isOwn true if the object is known to be the user's, so that it is not opaque
   */
  follow(object: object, isOwn: boolean): Mirror {
    const mirror = this.get(object) ?? this.add(object, undefined);
    if (isOwn && mirror.logged.kind === 'opaque' && kindOf(object, true) === 'object') {
      Object.assign(mirror.logged, { kind: 'object', name: classNameOf(object) });
      this.empty.push([mirror, undefined]);
    }
    this.complete();
    return mirror;
  }

  /** Logs a value that cannot be read from the object, such as that of a private field. */
  set(mirror: Mirror, key: unknown, value: unknown, step: number | undefined): void {
    if (Array.isArray(mirror.copy) || mirror.logged.kind === 'opaque') return;
    this.setMembers(mirror, [key], () => value, step);
    this.complete();
  }

  /**
   * Logs the differences between an object and its copy.
   * @param keys the keys to compare. Default: all
   */
  compare(mirror: Mirror, step: number | undefined, keys?: readonly unknown[]): void {
    const { object, copy, logged } = mirror;
    const { kind } = logged;
    if (kind === 'opaque' || kind === 'scope') return;
    const isKeyed = kind === 'map' || kind === 'set';
    // Converting an object to the name of a property would run the user's code.
    const own = isKeyed || keys?.every((key) => /^(string|number)$/.test(typeof key));
    const some = own === true ? keys : undefined;
    if (Array.isArray(copy)) this.compareList(mirror, copy, step, some?.map(Number));
    else {
      const all = (isKeyed ? some : some?.map(String)) ?? allKeysOf(mirror);
      this.setMembers(mirror, all, (key) => memberOf(kind, object, key), step);
    }
    this.complete();
  }

  /** Logs the changes that unrecorded code has made to anything that some objects reach. */
  compareReachable(starts: Iterable<Mirror>): void {
    const reached = new Set(starts);
    for (const mirror of reached) {
      this.compare(mirror, undefined);
      this.cost++;
      for (const value of mirror.copy.values()) if (isObject(value)) reached.add(this.get(value)!);
    }
  }

  private add(object: object, step: number | undefined): Mirror {
    const kind = kindOf(object, this.source.writers.isLiteral(object));
    if (kind === 'opaque') return this.create(object, kind, captureValue(object).text);
    const mirror = this.create(object, kind, kind === 'object' ? classNameOf(object) : '');
    this.empty.push([mirror, step]);
    return mirror;
  }

  /** Gives the new mirrors their members, as part of the change that has reached them. */
  private complete(): void {
    for (let next = this.empty.pop(); next !== undefined; next = this.empty.pop()) {
      const [mirror, step] = next;
      const { object, logged } = mirror;
      const isList = logged.kind === 'list';
      const keys = isList ? range(0, this.lengthOf(mirror)) : keysOf(logged.kind, object);
      const values = keys.map((key) => memberOf(logged.kind, object, key));
      const steps = keys.map((key, i) =>
        this.source.writers.writerOf(object, key, logged.kind === 'set' || values[i], step),
      );
      for (let from = 0, to = 1; from < keys.length; from = to++) {
        while (to < keys.length && steps[to] === steps[from]) to++;
        const some = values.slice(from, to);
        if (isList) this.splice(mirror, from, 0, some, steps[from]);
        else this.setMembers(mirror, keys.slice(from, to), (_, i) => some[i], steps[from]);
      }
    }
    this.order++;
  }

  private setMembers(
    { copy, logged }: Mirror,
    candidates: readonly unknown[],
    read: (key: unknown, i: number) => unknown,
    step: number | undefined,
  ): void {
    const known = copy as Map<unknown, unknown>;
    const [keys, values]: [string[], (Held | null)[]] = [[], []];
    this.cost += candidates.length;
    for (let i = 0; i < candidates.length; i++) {
      const key = candidates[i];
      const value = read(key, i);
      const isKnown = known.has(key);
      if (Object.is(value, isKnown ? known.get(key) : ABSENT)) continue;
      if (!isKnown && known.size >= MEMBERS_MAX) {
        logged.isPartial = true;
        continue;
      }
      if (value === ABSENT) known.delete(key);
      else known.set(key, value);
      const isName = logged.kind === 'object' || logged.kind === 'scope';
      keys.push(isName ? (key as string) : this.keyText(key, step));
      values.push(value === ABSENT ? null : this.held(value, step));
    }
    if (keys.length > 0) this.log(logged, step, { keys, values });
  }

  /** An element that only moves, as after `shift`, keeps its writer. */
  private compareList(
    mirror: Mirror,
    copy: unknown[],
    step: number | undefined,
    positions: readonly number[] | undefined,
  ): void {
    const length = this.lengthOf(mirror);
    const read = (i: number): unknown => memberOf('list', mirror.object, i);
    const common = Math.min(length, copy.length);
    let [head, tail] = [common, 0];
    this.cost += positions?.length ?? length;
    if (positions === undefined && length !== copy.length) {
      for (head = 0; head < common && Object.is(copy[head], read(head));) head++;
      while (head + tail < common && Object.is(copy.at(-1 - tail), read(length - 1 - tail))) tail++;
    } else {
      for (const i of positions ?? copy.keys()) {
        const isElement = Number.isInteger(i) && i >= 0 && i < common;
        if (isElement && !Object.is(copy[i], read(i))) this.splice(mirror, i, 1, [read(i)], step);
      }
    }
    if (length === copy.length) return;
    const added = range(head, length - tail).map(read);
    this.splice(mirror, head, copy.length - tail - head, added, step);
  }

  private lengthOf({ object, logged }: Mirror): number {
    const { length } = object as unknown[];
    if (length > MEMBERS_MAX) logged.isPartial = true;
    return Math.min(length, MEMBERS_MAX);
  }

  private splice(
    { copy, logged }: Mirror,
    at: number,
    removed: number,
    added: readonly unknown[],
    step: number | undefined,
  ): void {
    (copy as unknown[]).splice(at, removed, ...added);
    this.log(logged, step, { at, removed, values: added.map((value) => this.held(value, step)) });
  }

  private log({ changes }: StateObject, writer: number | undefined, members: Members): void {
    const { log, origins } = this.source;
    const { event, node } = log;
    // A writer from an earlier event would seem to have run in this one.
    const step = writer !== undefined && origins.eventOf(writer) === event ? writer : undefined;
    const site = step && origins.siteOf(step);
    changes.push({ order: this.order, event, node, step, site, ...members });
    this.cost += CHANGE_COST + members.values.length;
  }

  private held(value: unknown, step: number | undefined): Held {
    if (!isObject(value)) return captureValue(value).text;
    return (this.get(value) ?? this.add(value, step)).id;
  }

  /** Different keys need different texts, so a key is never abbreviated. */
  private keyText(key: unknown, step: number | undefined): string {
    if (typeof key === 'string') return JSON.stringify(key);
    if (typeof key === 'function')
      return `#${(this.mirrors.get(key) ?? this.create(key, 'opaque', 'function')).id}`;
    return `${isObject(key) ? '#' : ''}${this.held(key, step)}`;
  }
}

/** Returns the keys that an object has or had. A private field cannot be read from outside. */
function allKeysOf({ object, copy, logged: { kind } }: Mirror): unknown[] {
  const keys = new Set(keysOf(kind, object));
  for (const key of copy.keys())
    if (kind !== 'object' || !(key as string).startsWith('#')) keys.add(key);
  return [...keys];
}

function range(from: number, to: number): number[] {
  const numbers: number[] = [];
  for (let i = from; i < to; i++) numbers.push(i);
  return numbers;
}
