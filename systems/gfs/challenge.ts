import type { Challenge, ClusterState, FileResult } from '../../framework/authoring/index.ts';
import { append, readThirdReplica, run } from './lesson-runs.ts';

/** Returns the time at which a record was first appended without s2, or Infinity if none was. */
function missedAtMs({ operations, messages }: ClusterState): number {
  const received = messages.filter(({ type, to }) => type === 'apply' && to === 's2');
  const missed = operations.find(
    ({ output, fromMs, untilMs = 0 }) =>
      (output as FileResult | undefined)?.offset !== undefined &&
      !received.some(({ atMs }) => fromMs <= atMs && atMs <= untilMs),
  );
  return missed?.untilMs ?? Infinity;
}

export const challenge: Challenge = {
  title: 'Read a stale replica that lacks a record',
  text:
    'This master does not increase the chunk version when it grants a lease. Make a client read ' +
    'the file and miss a record whose append has succeeded.',
  run,
  bug: 'GF1',
  goal: { check: 'records are at their offsets' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'With this bug, a chunkserver that was down during an append still has the current version ' +
      'number.',
    'Crash s2 and append a record. When the append has succeeded, restart s2 and read from the ' +
      'third replica, which is on s2.',
  ],
  milestones: [
    { text: 'An append succeeds without s2', isReached: (state) => missedAtMs(state) < Infinity },
    {
      text: 'The master then sends a reader to s2',
      isReached(state) {
        const sinceMs = missedAtMs(state);
        return state.messages.some(
          ({ type, to, atMs }) => type === 'read' && to === 's2' && atMs > sinceMs,
        );
      },
    },
  ],
  diff: {
    file: 'systems/gfs/master.ts',
    correct: 'return chunk.tried + 1;',
    buggy: 'return chunk.version || chunk.tried + 1;',
  },
  solution: [
    { do: 'crash', node: 's2', atMs: 100 },
    append(110),
    { do: 'restart', node: 's2', atMs: 1000 },
    readThirdReplica(1050),
  ],
  debrief:
    's2 had missed the append, but reported the same version as the other replicas, so the ' +
    'master sent a reader to s2. If each lease had a new version, the master would have known ' +
    'that s2 was stale.',
};
