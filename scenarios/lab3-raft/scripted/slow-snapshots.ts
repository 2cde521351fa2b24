import type { ScriptedTest } from '../scripted.ts';

const ROUNDS = 15;
const SNAPSHOT_EVERY = 8;
/** Maximum time that a service takes to write a snapshot, in ms. */
const SNAPSHOT_MS = 200;
/**
 * Delay of the follower's replies, in ms. It makes the leader believe that the follower is further
 * behind than it is.
 */
const LATE_MS = 300;

/**
 * Services write snapshots in the background, so each is out of date when Raft gets it. A follower
 * with delayed replies is sent a snapshot that is older than its applied state. It must not install
 * that snapshot, which would undo later entries.
 */
export const slowSnapshots: ScriptedTest = {
  name: 'raft/slow-snapshots',
  description: 'snapshots lag far behind the applied state, including those sent to a follower',
  servers: 3,
  snapshotEvery: SNAPSHOT_EVERY,
  snapshotMs: SNAPSHOT_MS,
  atLeast: { agreements: ROUNDS, 'snapshots sent': 5 },
  async script(official, cluster, t) {
    const { size, ids } = cluster;
    await official.agree();
    const leader = await official.checkOneLeader();
    const follower = ids[(leader + 1) % size]!;
    cluster.whenSpoken = (id, { method, reply, isOwn }) => {
      const isSent = method === 'InstallSnapshot' && reply === undefined && isOwn;
      if (isSent && id === ids[leader]) t.count('snapshots sent');
    };
    t.inject({ id: 'late', kind: 'delay', from: follower, extraMs: [LATE_MS, LATE_MS] });
    // A leader may give up on a call before its late reply, and then cannot advance the follower.
    const needed = size - 1;
    for (let i = 0; i < ROUNDS; i++) {
      for (let n = 1; n < SNAPSHOT_EVERY; n++) await cluster.start(leader, official.command());
      await official.agree(needed);
      await t.sleep(SNAPSHOT_MS);
      // Submit another command, so that the leader sends its new snapshot before the follower's
      // delayed replies show that the follower does not need it.
      await official.agree(needed);
      await t.sleep(2 * LATE_MS);
    }
    t.heal('late');
    await official.agree();
  },
};
