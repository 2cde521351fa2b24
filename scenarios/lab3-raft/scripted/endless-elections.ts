import type { ScriptedTest } from '../scripted.ts';
import { Voters } from './voters.ts';

const DURATION_MS = 30_000;

/**
 * No server can win, so the servers of each pair keep voting for each other, at every phase of
 * their election timers. A server that does not reset its timer when it grants a vote soon becomes
 * a candidate right after a vote.
 */
export const endlessElections: ScriptedTest = {
  name: 'raft/endless-elections',
  description: 'pairs of servers vote for each other for 30 s; a vote restarts the election timer',
  servers: 5,
  atLeast: { leaders: 1 },
  async script(official, cluster, t) {
    const voters = new Voters(cluster);
    cluster.whenSpoken = (id, message) => voters.onMessage(id, message);
    const groups = [cluster.ids.slice(0, 2), cluster.ids.slice(2, 4), cluster.ids.slice(4)];
    t.world.begin({ id: 'pairs', kind: 'partition', groups });
    await t.sleep(DURATION_MS);
    voters.expectPatience();
    t.world.lift('pairs');
    await official.checkOneLeader();
  },
};
