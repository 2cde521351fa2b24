import type { Change } from '../../source-changes.ts';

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
