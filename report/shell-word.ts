import { visible } from './text/fold.ts';

/** Quotes a string as one shell argument, if it needs quoting. */
export function quoted(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  // Escape control characters inside $'...', so that printing them cannot affect the terminal.
  if (visible(word) !== word) return `$'${visible(word.replaceAll(/['\\]/g, '\\$&'))}'`;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
