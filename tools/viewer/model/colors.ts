/** The colour scheme that the cluster view and the timeline share. */
import type { ColorKey } from '../../../framework/pack/panels.ts';

/** The number of hues in the palette, without grey. */
const HUES = 7;

/**
 * The order in which values get their hues. The two blues are far apart, and vermilion comes last
 * because it resembles the colour of a failure.
 */
const HUE_ORDER = [0, 5, 3, 2, 1, 4, 6];

/** The index of grey in the palette. */
export const GREY = 7;

/** Returns the palette index for a value such as a Raft term. Equal values get the same colour. */
export function hueOf(key: ColorKey): number {
  const number = typeof key === 'number' ? key : Number(/\d+$/.exec(key)?.[0] ?? NaN);
  if (number === 0) return typeof key === 'number' ? GREY : HUES - 1;
  if (Number.isInteger(number)) return HUE_ORDER[(Math.abs(number) - 1) % HUES]!;
  let hash = 0;
  for (const char of String(key)) hash = (hash * 43 + char.codePointAt(0)!) % 1_000_003;
  // Do not give a string key the last hue, vermilion, because it would look like an error.
  return hash % (HUES - 1);
}

/**
 * Returns the palette index for a message type, which is the same in all runs of a system.
 * Vermilion is not used, because it is too close to the colour of lost messages.
 * @param declared the message types that the system's view lists; they get distinct hues in order
 */
export function hueOfMessage(type: string, declared: readonly string[]): number {
  const place = declared.indexOf(type);
  return (place < 0 ? hueOf(type) : place) % (HUES - 1);
}
