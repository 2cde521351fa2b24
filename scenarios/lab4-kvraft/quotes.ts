/** Shortens requests, results and snapshots for failure messages. */

/** Maximum length of a string quoted in a failure message. */
const BRIEF = 100;

export function brief(text: string): string {
  return text.length <= BRIEF ? text : `${text.slice(0, BRIEF)}...`;
}

/** Returns excerpts of two strings that start shortly before their first difference. */
export function excerptsAtDifference(one: string, other: string): readonly [string, string] {
  let same = 0;
  while (same < one.length && one[same] === other[same]) same++;
  const from = same < BRIEF / 2 ? 0 : same - BRIEF / 2;
  const quote = (text: string): string => `${from > 0 ? '...' : ''}${brief(text.slice(from))}`;
  return [quote(one), quote(other)];
}
