import type { ScriptedTest } from '../scripted.ts';

/** Number of commands in each of the two conflicting logs. */
const PILE = 1500;

/**
 * Checks that a leader backs up quickly over a conflicting log. The course's `TestBackup3B` has 50
 * conflicting entries and no latency, so backing up one entry at a time passes. This test has 1,500
 * entries and a mean round trip of 14 ms. One index per round trip then far exceeds the 10 s limit,
 * while one term per round trip (§5.3) takes a fraction of a second.
 */
export const backupUnreliable: ScriptedTest = {
  name: 'raft/backup-unreliable',
  description: 'a new leader backs up over 1,500 conflicting entries, at 14 ms per round trip',
  servers: 5,
  atLeast: { leaders: 3, truncations: 2 },
  plan: () => ({ profile: 'lab-unreliable-long-delays' }),
  async script(official, cluster, t) {
    const { size } = cluster;
    const pile = async (leader: number): Promise<void> => {
      for (let i = 0; i < PILE; i++) await cluster.start(leader, official.command());
    };
    await official.agree();
    // Give the leader and one follower commands that the other servers never receive.
    const first = await official.checkOneLeader();
    const place = (offset: number): number => (first + offset) % size;
    const wrong = [place(0), place(1)];
    const others = [place(2), place(3), place(4)];
    for (const i of others) cluster.disconnect(i);
    await pile(first);
    await t.sleep(1000);
    for (const i of wrong) cluster.disconnect(i);
    // Let the other three servers commit different commands.
    for (const i of others) cluster.connect(i);
    const second = await official.checkOneLeader();
    await pile(second);
    await official.agree(others.length);
    // Force another election. The new leader initializes nextIndex to the end of its own log, so it
    // has to back up over all conflicting entries.
    cluster.disconnect(second);
    for (const i of wrong) cluster.connect(i);
    await official.checkOneLeader();
    await official.agree(size - 1);
  },
};
