import type { Challenge, ClusterState } from '../../framework/authoring/index.ts';
import type { Request } from './messages.ts';
import { crashS1, cutOffS0, run } from './lesson-runs.ts';

/** Returns the zxids of the client and of the server for each attempt to continue a session. */
function reconnections(state: ClusterState): { seen: number; applied: number }[] {
  return state.messages.flatMap(({ type, content, to, atMs }) => {
    const request = type === 'segment' ? (content as { content: Request }).content : undefined;
    if (request?.op !== 'connect' || request.session === 0) return [];
    const update = state.node(to).updates.findLast((one) => one.atMs <= atMs);
    return [{ seen: request.zxid, applied: Number(update?.fields['zxid'] ?? 0) }];
  });
}

export const challenge: Challenge = {
  title: 'Send a client back in time',
  text:
    'These servers accept any client, even one that has seen a newer state than they have. Make ' +
    'Ann see a lower zxid after a higher one.',
  run,
  bug: 'ZK1',
  goal: { check: 'the zxids that a client sees never decrease' },
  maxMoves: 4,
  startMs: 1000,
  hints: [
    'One server must fall behind while Ann keeps writing through another one.',
    'Cut one server off from the other two, and later crash the server that Ann uses.',
  ],
  milestones: [
    {
      text: 'Ann reconnects, reporting a zxid that she has seen',
      isReached: (state) => reconnections(state).length > 0,
    },
    {
      text: 'The server that she picks has not reached that zxid',
      isReached: (state) => reconnections(state).some(({ seen, applied }) => applied < seen),
    },
  ],
  diff: {
    file: 'systems/zookeeper/server.ts',
    correct: 'mayConnect: (seen: number, applied: number): boolean => applied >= seen,',
    buggy: 'mayConnect: (): boolean => true,',
  },
  solution: [cutOffS0, crashS1],
  debrief:
    'A server that lags may serve reads, but not to a client that has already seen newer state. ' +
    "The server can detect that case only by comparing its own zxid with the client's.",
};
