import type { Challenge, ClusterState } from '../../framework/authoring/index.ts';
import type { FileCall, FileReply } from './contract.ts';
import { call, create, run } from './lesson-runs.ts';

/** Returns the servers that have completed a call of the kind `op`. */
const serversThatDid = (op: FileCall['op'], { messages }: ClusterState): string[] =>
  messages.flatMap(({ type, from, request, content }) => {
    const isCall =
      type === 'call.reply' && (request as { call?: FileCall } | undefined)?.call?.op === op;
    return isCall && (content as { reply?: FileReply }).reply?.error === undefined ? [from] : [];
  });

export const challenge: Challenge = {
  title: 'Bring back a deleted file',
  text:
    'This buggy recovery replays every log record without comparing block versions. Make it ' +
    'bring back the name of a file that was deleted.',
  run,
  bug: 'FR3',
  goal: { check: 'the file system is consistent after all logs have been replayed' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'A record stays in the log for a while after its blocks have been written.',
    'Create /todo on s0, delete it on s1, and list / on s0. Then crash s0.',
  ],
  milestones: [
    {
      text: 'One server creates the file, and the other deletes it',
      isReached: (state) =>
        serversThatDid('create', state).some((creator) =>
          serversThatDid('unlink', state).some((other) => other !== creator),
        ),
    },
    {
      text: 'The log of a crashed server is replayed while it still has a record',
      isReached: ({ messages }) =>
        messages.some(
          ({ type, content }) => type === 'read-log.reply' && (content as unknown[]).length > 0,
        ),
    },
  ],
  diff: {
    file: 'systems/frangipani/server.ts',
    correct: 'return stored.version < logged.version;',
    buggy: 'return true;',
  },
  solution: [
    create,
    call('unlink', '/f0', 1, 150),
    call('list', '/', 0, 200),
    { do: 'crash', node: 's0', atMs: 250 },
  ],
  debrief:
    'The log of s0 still held the record that created /todo. Replaying it overwrote the newer ' +
    'directory, from which s1 had removed /todo. A correct recovery sees that the directory ' +
    'block in Petal has a higher version, and skips the record.',
};
