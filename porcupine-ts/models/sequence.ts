import { isSameValue } from '../model/same-value.ts';

/** An element of the built-in list, log and set models. */
export type Element = string | number;

/**
 * An immutable append-only list. A list shares its storage with the lists that extend it, so a
 * model can keep every state of a long history. Appending takes constant time, and only a second
 * append to the same list makes a copy.
 */
export interface Sequence {
  readonly length: number;
  /** The elements, possibly followed by those of longer lists that share this array. */
  readonly store: readonly Element[];
  /**
   * The elements as comma-separated JSON. The search compares this string to detect equal states.
   * Building it is cheap, because JavaScript engines concatenate strings lazily.
   */
  readonly text: string;
}

/** The empty sequence. */
export const EMPTY: Sequence = { length: 0, store: [], text: '' };

/** Returns the sequence with one element appended. */
export function push({ length, store, text }: Sequence, element: Element): Sequence {
  // Several sequences can share one array, because each ignores the elements beyond its own
  // `length`. Append in place if this sequence ends at the end of the array, and otherwise copy the
  // array. Always copy the array of the empty sequence, because all histories share it.
  const grown =
    length > 0 && store.length === length ? (store as Element[]) : store.slice(0, length);
  grown.push(element);
  const json = JSON.stringify(element);
  return { length: length + 1, store: grown, text: length === 0 ? json : `${text},${json}` };
}

/** Returns the element at a zero-based index, or undefined if there is none. */
export function elementAt({ length, store }: Sequence, place: number): Element | undefined {
  return place < length ? store[place] : undefined;
}

/** Returns true if the sequence consists of exactly these elements, in order. */
export function holdsExactly({ length, store }: Sequence, elements: readonly Element[]): boolean {
  if (length !== elements.length) return false;
  for (let place = 0; place < length; place++) {
    if (!isSameValue(store[place], elements[place])) return false;
  }
  return true;
}
