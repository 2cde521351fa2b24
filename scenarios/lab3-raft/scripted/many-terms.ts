import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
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
  description: 'after 12 leader changes, an idle cluster sends about as many RPCs as before',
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
    t.expectWithin(
      'a leader stops its background work when its term ends',
      later <= 1.5 * atFirst,
      () => ({
        subject: { node: cluster.ids },
        kind: `${atFirst} calls in ${SPAN_MS / 1000} s at first, ${later} after ${TERMS} elections`,
        message:
          `the idle cluster sent ${atFirst} RPCs in ${SPAN_MS / 1000} s at the start, but ` +
          `${later} after ${TERMS} elections; tasks of earlier terms may still be running`,
      }),
    );
  },
};

/**
 * Tests "Reply false if term < currentTerm" (Figure 2, both RPCs) by delivering requests again in
 * later terms. All logs are equal, and a deposed leader has not voted in the new term. A deposed
 * leader that omits the term check therefore has no other reason to reject such a request.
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
    const again = { ppm: 1_000_000, laterMs: [2000, 6000] } as const;
    t.inject({ id: 'twice', kind: 'duplicate', from: ids, to: ids, ...again });
    for (let i = 0; i < TERMS; i++) await deposeLeader(official, cluster);
  },
};

/**
 * Forces an election by disconnecting the leader. It does not crash the leader, because a crash
 * would also stop the leftover background tasks that the test looks for.
 */
async function deposeLeader(official: Official, cluster: Cluster): Promise<void> {
  const leader = await official.checkOneLeader();
  cluster.disconnect(leader);
  await official.checkOneLeader();
  cluster.connect(leader);
  await official.checkOneLeader();
}
