import type { ScriptedTest } from '../scripted.ts';

/** Speeds up a restarted server's clock, so that it is the first to request votes. */
const DRIFT_PPM = 500_000;
const FAST_MS = 1000;
/** Long enough for a restarted server to reply to a heartbeat, in ms. */
const HEARTBEATS_MS = 250;

/**
 * Servers crash in a term in which they have stored no entry and granted no vote to a peer, so no
 * other write has saved the term for them. A leader must still remember its vote for itself, and a
 * follower must remember the term of a heartbeat. The cluster's own checks judge the run.
 */
export const forgottenElection: ScriptedTest = {
  name: 'raft/forgotten-election',
  description:
    'a new leader and then a follower crash before they have stored an entry of the term',
  servers: 3,
  atLeast: { leaders: 3, crashes: 5 },
  async script(official, cluster, t) {
    const reboot = (i: number): void => {
      cluster.crash(i);
      cluster.restart(i);
    };
    await official.agree();
    const first = await official.checkOneLeader();
    // Keep one server down, so that it stays in the old term.
    const behind = (first + 1) % cluster.size;
    cluster.crash(behind);
    reboot(first);
    const leader = await official.checkOneLeader();
    const voter = 3 - behind - leader;

    cluster.crash(voter);
    reboot(leader);
    cluster.restart(behind);
    t.world.begin({ id: 'fast', kind: 'clock', node: cluster.ids[behind]!, driftPpm: DRIFT_PPM });
    // The fast server may be unable to win, and would then keep the other one from winning.
    await t.sleep(FAST_MS);
    t.world.lift('fast');
    await official.checkOneLeader();

    cluster.restart(voter);
    await t.sleep(HEARTBEATS_MS);
    reboot(voter);
    await official.agree();
  },
};
