/** A replacement of text that occurs exactly once in a source file. */
export type Change = readonly [find: string, replace: string];

/** Applies changes in order. Throws if the text to find does not occur exactly once. */
export function withChanges(source: string, changes: readonly Change[]): string {
  return changes.reduce((code, [find, replace]) => {
    const parts = code.split(find);
    if (parts.length !== 2) throw new Error(`"${find}" occurs ${parts.length - 1} times, not once`);
    return parts.join(replace);
  }, source);
}
