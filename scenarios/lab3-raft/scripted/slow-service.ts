import type { ScriptedTest } from '../scripted.ts';

/** Maximum time that the service takes to apply one entry, in ms of its server's clock. */
const APPLY_MS = 20;

/**
 * Clock drift, in parts per million. It slows down one server and speeds up the others, so that the
 * slow server's service falls behind.
 */
const DRIFT_PPM = 500_000;

const FIRST = 60;
const SECOND = 30;

/**
 * A follower installs the leader's snapshot while its service is still applying much older entries.
 * The service then takes its own snapshots at indices that the log no longer contains. Raft must
 * ignore these older snapshots.
 */
export const slowService: ScriptedTest = {
  name: 'raft/slow-service',
  description: 'a slow service creates snapshots that are older than the installed snapshot',
  servers: 3,
  atLeast: { 'far behind': 1, 'snapshots installed': 1 },
  snapshotEvery: 10,
  applyMs: APPLY_MS,
  async script(official, cluster, t) {
    const { size, ids } = cluster;
    await official.agree();
    const leader = await official.checkOneLeader();
    const slow = (leader + 1) % size;
    const start = async (commands: number): Promise<void> => {
      for (let i = 0; i < commands; i++) await cluster.start(leader, official.command());
    };
    for (const [i, node] of ids.entries()) {
      const driftPpm = i === slow ? -DRIFT_PPM : DRIFT_PPM;
      t.inject({ id: `clock of ${node}`, kind: 'clock', node, driftPpm });
    }
    await start(FIRST);
    await t.sleep(150);
    cluster.disconnect(slow);
    await start(SECOND);
    const everything = 1 + FIRST + SECOND;
    const applied = (i: number): number => cluster.server(i)?.service.lastApplied ?? 0;
    for (let waited = 0; waited < 5000 && applied(leader) < everything; waited += 10) {
      await t.sleep(10);
    }
    if (applied(slow) < FIRST) t.count('far behind');
    cluster.connect(slow);
    await official.agree();
    await official.agree();
  },
};
