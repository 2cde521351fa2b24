import type { ScriptedTest } from '../scripted.ts';

/**
 * Clock drift that makes a restarted server's clock run 50% fast, so that the server is the first
 * to start an election.
 */
const DRIFT_PPM = 500_000;
const FAST_MS = 1000;
/** Time to wait for a restarted server to reply to a heartbeat, in ms. */
const HEARTBEATS_MS = 250;

/**
 * Checks that a new term is persisted even if nothing else changes. A leader crashes right after
 * its election, and must remember its vote for itself. A follower crashes after a heartbeat, and
 * must remember the heartbeat's term. Neither has stored an entry or voted for a peer in that term,
 * which would have saved the term as a side effect. The invariants that `Cluster` always checks
 * detect a violation.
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
    t.inject({ id: 'fast', kind: 'clock', node: cluster.ids[behind]!, driftPpm: DRIFT_PPM });
    // End the clock drift after a while. If the server with the fast clock cannot win, its frequent
    // elections would keep the other server from winning.
    await t.sleep(FAST_MS);
    t.heal('fast');
    await official.checkOneLeader();

    cluster.restart(voter);
    await t.sleep(HEARTBEATS_MS);
    reboot(voter);
    await official.agree();
  },
};
