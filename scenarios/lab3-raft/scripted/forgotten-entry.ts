import type { ScriptedTest } from '../scripted.ts';

const UNCOMMITTED_COMMANDS = 3;

/**
 * Checks that overwriting log entries is persisted. A follower replaces its conflicting entries
 * with a new entry, which commits with the follower's acknowledgement. The follower then crashes,
 * and must restart with the new entry instead of the old ones.
 */
export const forgottenEntry: ScriptedTest = {
  name: 'raft/forgotten-entry',
  description:
    'a server overwrites conflicting entries and crashes; the old entries must not reappear',
  servers: 3,
  atLeast: { agreements: 4, crashes: 2 },
  async script(official, cluster) {
    await official.agree();
    const old = await official.checkOneLeader();
    cluster.disconnect(old);
    for (let i = 0; i < UNCOMMITTED_COMMANDS; i++) await cluster.start(old, official.command());
    const leader = await official.checkOneLeader();
    const third = 3 - old - leader;
    cluster.disconnect(third);
    cluster.connect(old);
    await official.agree(2);
    for (const i of [old, leader]) cluster.crash(i);
    cluster.restart(old);
    cluster.connect(third);
    await official.agree(2);
    cluster.restart(leader);
    await official.agree();
  },
};
