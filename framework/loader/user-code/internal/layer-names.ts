import { distance } from 'fastest-levenshtein';

/** Returns true if the name of an export resembles that of a layer. */
export function isSimilarTo(layer: string, name: string): boolean {
  return differenceOf(layer, name) <= 1 / 3;
}

/**
 * Returns true if an export is surely meant to be the layer. Only a very close name counts, because
 * a helper such as `makeClock` also resembles `makeLock`.
 */
export function isTypoOf(layer: string, name: string): boolean {
  return name[0] === layer[0] && differenceOf(layer, name) < 1 / 10;
}

function differenceOf(layer: string, name: string): number {
  const lettersOf = (text: string): string => text.toLowerCase().replaceAll('_', '');
  return distance(lettersOf(name), lettersOf(layer)) / layer.length;
}
