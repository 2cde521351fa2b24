import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import { isPositive, termOf } from '../invariants/spoken.ts';
import type { ScriptedTest } from '../scripted.ts';

const TERMS = 12;
/** How long calls are counted, in ms. */
const SPAN_MS = 3000;
/** By then every call to a server that was cut off has failed, in ms. */
const SETTLE_MS = 8000;

/**
 * What a leader begins has to end with its term. A loop that sends heartbeats whenever its server
 * leads is there twice after the second election, and no answer is wrong.
 */
export const manyTerms: ScriptedTest = {
  name: 'raft/many-terms',
  description: 'a server that leads for the fifth time sends no more than in its first term',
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
    t.expectWithin('what a leader begins ends with its term', later <= 1.5 * atFirst, () => {
      return `${atFirst} calls in ${SPAN_MS / 1000} s at first, ${later} after ${TERMS} elections`;
    });
  },
};

/**
 * "Reply false if term < currentTerm" (Figure 2, both RPCs). A deposed leader has not voted in the
 * term that it comes back to, and all logs are alike: only its term speaks against an old request.
 */
export const oldRequests: ScriptedTest = {
  name: 'raft/old-requests',
  description: 'requests for votes and heartbeats arrive again some terms later, and are refused',
  servers: 3,
  atLeast: { leaders: TERMS },
  // On the networks of the lab nothing arrives twice.
  plan: () => ({ profile: 'lan' }),
  async script(official, cluster, t) {
    const { ids } = cluster;
    const terms = new Map<string, number>();
    // Judged as they arrive: an answer may take its time.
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

/** Without a crash, which would end all that it has begun. */
async function deposeLeader(official: Official, cluster: Cluster): Promise<void> {
  const leader = await official.checkOneLeader();
  cluster.disconnect(leader);
  await official.checkOneLeader();
  cluster.connect(leader);
  await official.checkOneLeader();
}
