import type { ScriptedTest } from '../scripted.ts';

/**
 * Number of entries that all logs share. It exceeds the usual limits on the entries per
 * AppendEntries request, such as 64, 100 and 256.
 */
const SHARED = 300;
const LOST = 20;
const AT_ONCE = 10;

/**
 * Checks "set commitIndex = min(leaderCommit, index of last new entry)" (Figure 2). A leader backs
 * up to the start of a term with hundreds of entries. If it limits its batch size, its first batch
 * contains only entries that the follower already has, and leaderCommit is far beyond them. The
 * follower must not commit the conflicting entries that follow the batch in its own log.
 */
export const longLogs: ScriptedTest = {
  name: 'raft/long-logs',
  description:
    'logs diverge at the end of a term with hundreds of entries, and later entries are ' +
    'committed',
  servers: 3,
  atLeast: { leaders: 3, truncations: 1 },
  async script(official, cluster, t) {
    const start = async (leader: number, commands: number): Promise<void> => {
      for (let i = 1; i <= commands; i++) {
        await cluster.start(leader, official.command());
        if (i % AT_ONCE === 0) await t.sleep(AT_ONCE);
      }
    };
    const first = await official.checkOneLeader();
    await start(first, SHARED);
    await official.agree();
    cluster.disconnect(first);
    await start(first, LOST);
    const second = await official.checkOneLeader();
    await start(second, LOST / 2);
    await official.agree(2);
    // Force another election, so that the new leader has to search for the index at which the first
    // leader's log diverges.
    cluster.disconnect(second);
    cluster.connect(first);
    await official.agree(2);
    cluster.connect(second);
    await official.agree();
  },
};
