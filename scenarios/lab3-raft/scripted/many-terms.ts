import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import { isPositive, termOf } from '../invariants/observed-message.ts';
import type { ScriptedTest } from '../scripted.ts';

const TERMS = 12;
/** Length of the window in which RPCs are counted, in ms. */
const SPAN_MS = 3000;
/** Time after which every RPC to a disconnected server has failed, in ms. */
const SETTLE_MS = 8000;

/**
 * Checks that a leader's background tasks end with its term. For example, a heartbeat loop that
 * only checks "am I leader?" runs twice after a re-election, which no safety check would notice.
 */
export const manyTerms: ScriptedTest = {
  name: 'raft/many-terms',
  description: 'a server that is leader for the fifth time sends no more than in its first term',
  servers: 3,
  atLeast: { leaders: TERMS },
  async script(official, cluster, t) {
    const { counters } = t.world.network;
    const idleCalls = async (): Promise<number> => {
      await official.checkOneLeader();
      await t.sleep(SETTLE_MS);
      const before = counters.calls;
      await t.sleep(SPAN_MS);
      return counters.calls - before;
    };
    const atFirst = await idleCalls();
    for (let i = 0; i < TERMS; i++) await deposeLeader(official, cluster);
    const later = await idleCalls();
    t.expectWithin('what a leader begins ends with its term', later <= 1.5 * atFirst, () => ({
      kind: `${atFirst} calls in ${SPAN_MS / 1000} s at first, ${later} after ${TERMS} elections`,
      message:
        `the idle cluster sent ${atFirst} RPCs in ${SPAN_MS / 1000} s at the start, but ` +
        `${later} after ${TERMS} elections; tasks of earlier terms may still be running`,
    }));
  },
};

/**
 * Checks "Reply false if term < currentTerm" (Figure 2, both RPCs). A deposed leader has not voted
 * in the new term and all logs are equal, so the term is its only reason to reject an old request.
 */
export const oldRequests: ScriptedTest = {
  name: 'raft/old-requests',
  description:
    'vote requests and heartbeats are redelivered several terms later and must be rejected',
  servers: 3,
  atLeast: { leaders: TERMS },
  // Use `lan`, because the lab's network profiles never duplicate messages.
  plan: () => ({ profile: 'lan' }),
  async script(official, cluster, t) {
    const { ids } = cluster;
    const terms = new Map<string, number>();
    // Mark requests as stale when they arrive, because the term may change before the reply is
    // sent.
    const old = new Map<unknown, string>();
    cluster.whenSpoken = (id, message) => {
      const { method, args, reply, isOwn } = message;
      const [term = Infinity, own = 0] = [termOf(message), terms.get(id)];
      if (!isOwn && reply === undefined && term < own) {
        t.count('old requests');
        old.set(args, `${id} is in term ${own} at least, and grants ${method} of term ${term}`);
      } else if (isOwn && (isPositive(reply, 'voteGranted') || isPositive(reply, 'success'))) {
        t.expect('requests of earlier terms are refused', !old.has(args), () => old.get(args)!);
      }
    };
    const again = { ppm: 1_000_000, laterMs: [2000, 6000] } as const;
    t.world.begin({ id: 'twice', kind: 'duplicate', from: ids, to: ids, ...again });
    for (let i = 0; i < TERMS; i++) {
      await deposeLeader(official, cluster);
      for (const [place, id] of ids.entries()) terms.set(id, (await cluster.state(place))!.term);
    }
  },
};

/** Forces an election by disconnecting the leader. A crash would also stop any leaked tasks. */
async function deposeLeader(official: Official, cluster: Cluster): Promise<void> {
  const leader = await official.checkOneLeader();
  cluster.disconnect(leader);
  await official.checkOneLeader();
  cluster.connect(leader);
  await official.checkOneLeader();
}
