import type { ScriptedTest } from '../scripted.ts';

const ROUNDS = 8;
/** How much longer an fsync of the follower takes, in ms. */
const FSYNC_MS = 10;
/** The rounds end the process at times that are this far apart, so that they hit each fsync. */
const STEP_MS = 4;
/** The time in which the leader repeats its request, and the follower acknowledges it. */
const RETRY_MS = 500;

/**
 * Checks that a server syncs the state that it recovers. A follower's process ends while it stores
 * an entry. The next process reads the entry from the cache and acknowledges it, so that it
 * commits. The follower then loses power, and must still have the entry.
 */
export const latePowerCut: ScriptedTest = {
  name: 'raft/late-power-cut',
  description: 'a process ends with unsynced writes, and its machine later loses power',
  servers: 3,
  storage: 'disk',
  atLeast: { agreements: 2 * ROUNDS, crashes: 3 * ROUNDS },
  plan: () => ({ profile: 'lan', disk: 'lossy' }),
  async script(official, cluster, t) {
    for (let round = 0; round < ROUNDS; round++) {
      if (t.skips(`round ${round + 1}`)) continue;
      await official.agree();
      const leader = await official.checkOneLeader();
      const [follower, third] = [(leader + 1) % 3, (leader + 2) % 3];
      const node = cluster.ids[follower]!;
      cluster.disconnect(third);
      const slow = t.inject({ kind: 'disk-slow', node, extraMs: [FSYNC_MS, FSYNC_MS] });
      await cluster.start(leader, official.command());
      await t.sleep(round * STEP_MS + official.random.between(1, STEP_MS));
      if (t.world.disk(node).hasUnsynced(node)) t.count('exits with unsynced writes');
      const stop = t.inject({ kind: 'terminate', node, graceMs: 0 });
      await t.sleep(1);
      for (const fault of [stop, slow]) t.heal(fault);
      await t.sleep(RETRY_MS);
      for (const i of [follower, leader]) cluster.crash(i);
      cluster.restart(follower);
      cluster.connect(third);
      await official.agree(2);
      cluster.restart(leader);
    }
  },
};
