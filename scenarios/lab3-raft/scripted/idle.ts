import type { ScriptedTest } from '../scripted.ts';

const IDLE_MS = 60_000;

/** The course's test watches an idle cluster for only two election timeouts. */
export const idle: ScriptedTest = {
  name: 'raft/idle',
  description: 'nothing fails for a minute, and the leader and the term stay the same',
  servers: 5,
  atLeast: { leaders: 1 },
  async script(official, cluster, t) {
    await official.checkOneLeader();
    // A second election can follow the first, if two servers timed out at almost the same time.
    await t.sleep(2000);
    const term = await official.checkTerms();
    await t.sleep(IDLE_MS);
    const later = await official.checkTerms();
    t.expect('the leader and the term do not change while nothing fails', later === term, () => ({
      kind: 'the term changes in an idle cluster',
      subject: { node: cluster.ids, term: term + 1 },
      message: `the term went from ${term} to ${later} during ${IDLE_MS / 1000} s without faults`,
    }));
  },
};
