/** Works out, for each element of a set, which operation added it and which one removed it. */
import { NEVER, type Timeline } from '../../history/timeline.ts';
import { NONE } from '../../order/graph.ts';

/** An operation on a set. A result is undefined if it is unknown. */
export type SetEffect =
  | {
      readonly kind: 'add' | 'remove';
      readonly value: unknown;
      readonly changed: boolean | undefined;
    }
  | { readonly kind: 'contains'; readonly value: unknown; readonly present: boolean | undefined }
  | { readonly kind: 'read'; readonly values: readonly unknown[] | undefined };

/** The interval in which an element is in the set, and the operations that tested for it. */
export interface Lifetime {
  readonly value: unknown;
  /** The operation that makes the element present, or {@link NONE} if it never is. */
  add: number;
  /** The operation that makes the element absent again, or {@link NONE}. */
  remove: number;
  /**
   * The operations that found the element present, and those that found it absent. Reads of the
   * whole set are not listed.
   */
  readonly present: number[];
  readonly absent: number[];
  /**
   * How reliably the `add` and `remove` fields identify the operations that added and removed the
   * element.
   * - `exact`: no other operation can have added or removed it.
   * - `guess`: another operation may have added or removed it instead.
   * - `none`: the element was added or removed several times, so one pair cannot describe it.
   */
  certainty: 'exact' | 'guess' | 'none';
}

/** The adds and removes of one element, from which its {@link Lifetime} is derived. */
interface Changes {
  readonly lifetime: Lifetime;
  /** The adds and removes that may have changed the set, in call order. */
  readonly adds: number[];
  readonly removes: number[];
  /**
   * The latest call time of an operation that saw this element in the set, or -1 if none saw it.
   */
  lastFoundAt: number;
}

/**
 * For every element that the history mentions, works out which operations added it to the set,
 * removed it, and tested for it.
 */
export function lifetimesOf(
  effects: readonly SetEffect[],
  timeline: Timeline,
): Map<unknown, Lifetime> {
  const changesOf = new Map<unknown, Changes>();
  const get = (value: unknown): Changes => {
    let changes = changesOf.get(value);
    if (changes === undefined) {
      const lifetime: Lifetime = {
        value,
        add: NONE,
        remove: NONE,
        present: [],
        absent: [],
        certainty: 'exact',
      };
      changesOf.set(value, (changes = { lifetime, adds: [], removes: [], lastFoundAt: -1 }));
    }
    return changes;
  };
  for (const [position, operation] of timeline.entries.entries()) {
    const effect = effects[operation];
    if (effect === undefined) continue;
    if (effect.kind === 'read') {
      for (const value of effect.values ?? []) get(value).lastFoundAt = position;
      continue;
    }
    const changes = get(effect.value);
    // An add or remove that reports no change only reveals whether the element was present.
    if (effect.kind !== 'contains' && effect.changed !== false) {
      (effect.kind === 'add' ? changes.adds : changes.removes).push(operation);
      continue;
    }
    const isPresent = effect.kind === 'contains' ? effect.present : effect.kind === 'add';
    if (isPresent === true) changes.lastFoundAt = position;
    if (isPresent !== undefined) changes.lifetime[isPresent ? 'present' : 'absent'].push(operation);
  }
  return new Map(
    Array.from(changesOf, ([value, changes]) => [value, interpret(changes, effects, timeline)]),
  );
}

function interpret(
  { lifetime, adds, removes, lastFoundAt }: Changes,
  effects: readonly SetEffect[],
  { callAt, returnAt }: Timeline,
): Lifetime {
  const hasChanged = (operation: number): boolean =>
    (effects[operation] as { changed?: boolean }).changed === true;
  const hasReturned = (operation: number): boolean => returnAt[operation] !== NEVER;
  if (adds.filter(hasChanged).length > 1 || removes.filter(hasChanged).length > 1) {
    return { ...lifetime, certainty: 'none' };
  }
  // An add that never returned may have had no effect. Assume that the element was added only if an
  // operation found it, a remove reported removing it, or an add returned.
  const isNeeded = lastFoundAt >= 0 || removes.some(hasChanged) || adds.some(hasReturned);
  const add = isNeeded ? (adds.find(hasChanged) ?? adds[0] ?? NONE) : NONE;
  let remove = removes.find(hasChanged) ?? NONE;
  if (add === NONE) {
    if (remove !== NONE) lifetime.present.push(remove);
    return lifetime;
  }
  if (remove === NONE) {
    const isPossible = (each: number): boolean =>
      returnAt[each]! > Math.max(callAt[add]!, lastFoundAt);
    remove = removes.find(isPossible) ?? NONE;
  }
  const isRemoveCertain =
    remove === NONE ||
    hasChanged(remove) ||
    !hasReturned(remove) ||
    returnAt[add]! < callAt[remove]!;
  if (adds.length > 1 || removes.length > 1 || !isRemoveCertain) lifetime.certainty = 'guess';
  for (const each of adds) if (each !== add && hasReturned(each)) lifetime.present.push(each);
  for (const each of removes) if (each !== remove && hasReturned(each)) lifetime.absent.push(each);
  lifetime.add = add;
  lifetime.remove = remove;
  return lifetime;
}
