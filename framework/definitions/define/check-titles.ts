import { PREMISE } from './stored-check-names.ts';

/**
 * Titles that reports print instead of the names of checks, keyed by name. They let a pack reword a
 * check whose name its users' saved regressions contain.
 */
export type CheckTitles = Readonly<Record<string, string>>;

/** Returns the words that reports print for a check. */
export function titleOfCheck(name: string, titles: CheckTitles = {}): string {
  if (name.startsWith(PREMISE)) {
    return `${titleOfCheck(name.slice(PREMISE.length), titles)} (an assumption of the test)`;
  }
  return Object.hasOwn(titles, name) ? titles[name]! : name;
}
