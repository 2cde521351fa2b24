import { traceLayerCall } from '../../../framework/definitions/recording/layer-call.ts';
import type { ObservedMessage } from '../invariants/observed-message.ts';
import type { ScriptedTest } from '../scripted.ts';

/** The interval between two requests, in ms. Any valid election timeout is longer. */
const INTERVAL_MS = 50;
const ELECTION_MS = 5000;

/**
 * Plays the worst peers that a follower can have. The follower has lost its leader, but keeps
 * getting requests that it must reject. They are copies of earlier requests, so their format need
 * not be known. None of them may reset its election timer (Figure 2, followers).
 */
export const uselessRequests: ScriptedTest = {
  name: 'raft/useless-requests',
  description: 'a follower gets only requests that it must reject, and still starts an election',
  servers: 3,
  atLeast: { leaders: 2, 'rejected requests': 2 },
  async script(official, cluster, t) {
    const sent: (ObservedMessage & { readonly from: string })[] = [];
    cluster.whenSpoken = (from, message) => {
      if (message.isOwn && message.reply === undefined) sent.push({ ...message, from });
    };
    const old = await official.checkOneLeader();
    const outdated = sent.filter(({ from }) => from === cluster.ids[old]);
    cluster.disconnect(old);
    // Both remaining servers have voted for the new leader, because it needs a majority.
    const follower = 3 - old - (await official.checkOneLeader());
    cluster.disconnect(follower);
    const id = cluster.ids[follower]!;
    const { term } = (await cluster.state(follower))!;
    const rivals = outdated
      .filter(({ args }) => (args as { readonly candidateId?: unknown }).candidateId === old)
      .map((request) => ({ ...request, args: { ...(request.args as object), term } }));
    const requests = [outdated[0], outdated.at(-1), rivals.at(-1)].filter(
      (one) => one !== undefined,
    );

    sent.length = 0;
    const hasCampaigned = (): boolean => sent.some(({ from }) => from === id);
    const deadlineMs = t.now() + ELECTION_MS * official.limitFactor;
    while (!hasCampaigned() && t.now() < deadlineMs) {
      for (const { method, args } of requests) {
        await t.enter(id, () => {
          if (hasCampaigned()) return;
          traceLayerCall(t.world, id, () => ({ name: `the test delivers ${method}`, args }));
          cluster.server(follower)!.raft.handlers[method]!(args as never);
        });
        t.count('rejected requests');
      }
      await t.sleep(INTERVAL_MS);
    }
    t.expectInTime('a rejected request does not reset the election timer', hasCampaigned(), () => ({
      kind: 'no election starts',
      subject: { node: id },
      message:
        `${id} started no election for ` +
        `${(ELECTION_MS * official.limitFactor) / 1000} s, although ` +
        `it got only requests from terms before ${term}` +
        (rivals.length > 0
          ? `, and requests for the vote that it had already cast in that term`
          : ''),
    }));
  },
};
