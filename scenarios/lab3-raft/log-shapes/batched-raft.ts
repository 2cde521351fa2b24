/** A replacement of text that occurs exactly once in a source file. */
export type Change = readonly [find: string, replace: string];

/**
 * Turns `examples/raft-async.ts` into another correct design. It sends small batches, backs up by
 * whole terms, and exposes no internal state.
 */
export const BATCHED_DESIGN: readonly Change[] = [
  ['log.from(prevLogIndex + 1);', 'log.from(prevLogIndex + 1).slice(0, 48);'],
  ['log.term(index) === xTerm ? index + 1 : xIndex;', 'xIndex;'],
  ['=== xTerm) xIndex--;', '=== xTerm && xIndex > this.commitIndex + 1) xIndex--;'],
  ['  view(): RaftView {\n    return this;\n  }\n', ''],
];

/** Applies changes in order. Throws if the text to find does not occur exactly once. */
export function withChanges(source: string, changes: readonly Change[]): string {
  return changes.reduce((code, [find, replace]) => {
    const parts = code.split(find);
    if (parts.length !== 2) throw new Error(`"${find}" occurs ${parts.length - 1} times, not once`);
    return parts.join(replace);
  }, source);
}
