import type { Official } from '../assertions.ts';
import type { ScriptedTest } from '../scripted.ts';

const IDLE_MS = 60_000;
/** How long a follower is unreachable, in ms. Several calls to it fail slowly in that time. */
const UNREACHABLE_MS = 20_000;
const POLL_MS = 200;

/** The course's test watches an idle cluster for only two election timeouts. */
export const idle: ScriptedTest = {
  name: 'raft/idle',
  description: 'a leader keeps its term for a minute, and then while a follower is unreachable',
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
    await loseFollower(official);
  },
};

/**
 * Disconnects a follower, so that calls to it take seconds to fail. A leader that waits for such a
 * call sends no heartbeats to the other followers, which then depose it.
 */
async function loseFollower(official: Official): Promise<void> {
  const { cluster, random } = official;
  const { t, ids, size } = cluster;
  const leader = await official.checkOneLeader();
  const term = await official.checkTerms();
  const follower = (leader + random.between(1, size - 1)) % size;
  cluster.disconnect(follower);
  for (let waitedMs = 0; waitedMs < UNREACHABLE_MS; waitedMs += POLL_MS) {
    await t.sleep(POLL_MS);
    const state = await cluster.state(leader);
    const isLeading = state?.isLeader === true && state.term === term;
    t.expect('a leader keeps its term while a follower is unreachable', isLeading, () => ({
      kind: 'the leader is deposed',
      subject: { node: ids.toSpliced(follower, 1), term: term + 1 },
      message: `${ids[leader]} stopped leading term ${term} while ${ids[follower]} was cut off`,
    }));
  }
}
