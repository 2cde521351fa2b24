/**
 * What the objects of the user's code held during a replay, as plain JSON. A location is a key of
 * an object, so it has one history, whichever names the code uses for it.
 */

/** The text of a primitive value or a function, or else the ID of an object. */
export type Held = string | number;

/** One statement's change of one object. An object's first changes give it its initial members. */
export interface StateChange {
  /** Orders the changes of all objects. Those that happen together have the same number. */
  readonly order: number;
  readonly event: number;
  readonly node?: string | undefined;
  /** The ID of the writing step, and its site. Undefined if that code was not recorded. */
  readonly step?: number | undefined;
  readonly site?: number | undefined;
  /** The key of each value. Undefined for a list. */
  readonly keys?: readonly string[] | undefined;
  /** In a list, the values replace `removed` elements from the position `at` on. */
  readonly at?: number | undefined;
  readonly removed?: number | undefined;
  /** Null for a key that is deleted. */
  readonly values: readonly (Held | null)[];
}

export interface StateObject {
  /**
   * A `scope` has the variables of one call, block or module. An `opaque` object, such as a promise
   * or `env`, belongs to code that is not recorded, and has no members.
   */
  kind: 'object' | 'list' | 'map' | 'set' | 'scope' | 'opaque';
  /** The class of an instance, the function of a scope, or the text of an opaque object. */
  name: string;
  /** True if the object has had too many members, of which only the first were followed. */
  isPartial?: boolean;
  readonly changes: StateChange[];
}

/** A scope, or an object that the code has used as `this`. A node's state is what these reach. */
export interface StateRoot {
  readonly node: string;
  readonly object: number;
  /** The first event after which the node has the object. */
  readonly from: number;
  /** The first event after which the node no longer has it. Default: none. */
  readonly until?: number | undefined;
  /** True if the incarnation has no other instance of this class, or call of this function. */
  readonly isSingle: boolean;
  /** True if the incarnation has started with the object. */
  readonly isInitial?: boolean;
}

export interface StateLog {
  /** By their IDs. */
  readonly objects: Readonly<Record<number, StateObject>>;
  readonly roots: readonly StateRoot[];
  /** If set, the state before this event was left out. */
  readonly knownFrom?: number | undefined;
  /** If set, a limit was reached, and the state is unknown from this event on. */
  readonly unknownFrom?: number | undefined;
}

/** Says which state a replay records. */
export interface StateRequest {
  /**
   * A name that is also followed in local variables and in new objects, such as messages. The other
   * local variables of waiting calls are then left out. Default: none.
   */
  readonly name?: string | undefined;
  /** The last event whose state is needed. Default: the run's last. */
  readonly until?: number | undefined;
}

/** Returns true if a log has the state after an event. */
export function knowsEvent(
  { knownFrom = 0, unknownFrom = Infinity }: StateLog,
  event: number,
): boolean {
  return knownFrom <= event && event < unknownFrom;
}

/** Returns the objects that some objects have ever reached, including themselves. */
export function reachableObjects(
  objects: StateLog['objects'],
  starts: Iterable<number>,
): StateLog['objects'] {
  const reached: Record<number, StateObject> = {};
  const ids = new Set(starts);
  // The loop also visits the IDs that it adds.
  for (const id of ids) {
    reached[id] = objects[id]!;
    for (const { values } of reached[id].changes)
      for (const value of values) if (typeof value === 'number') ids.add(value);
  }
  return reached;
}
