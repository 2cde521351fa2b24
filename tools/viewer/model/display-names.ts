/** The words that a lesson shows instead of IDs and generated values, such as `S1` for `s0`. */
export type DisplayNames = Readonly<Record<string, string>>;

/** Replaces every ID or value in a string that has a display name. */
export function withNames(text: string, names: DisplayNames): string {
  const nameOf = (word: string): string | undefined =>
    Object.hasOwn(names, word) ? names[word] : undefined;
  // A value such as `c1.0:0` or `#1` may have a name as a whole. If not, its parts may have one.
  const rename = (word: string): string => {
    const [, first, rest] = /^([^:]*):(.*)$/.exec(word) ?? [];
    if (first !== undefined) return nameOf(word) ?? `${rename(first)}:${rename(rest!)}`;
    return nameOf(word) ?? word.replace(/[^#]+/, (part) => nameOf(part) ?? part);
  };
  return text.replaceAll(/#?\w+(?:[.:-]\w+)*/g, rename);
}

/** Returns the ID or value with a display name, ignoring case. Returns other text unchanged. */
export function withoutName(text: string, names: DisplayNames): string {
  const wanted = text.trim().toLowerCase();
  return Object.keys(names).find((id) => names[id]!.toLowerCase() === wanted) ?? text;
}
