import type { ScriptedTest } from '../scripted.ts';

const UNCOMMITTED_COMMANDS = 10;
const SPAN_MS = 1000;
const POLL_MS = 5;
const TIMEOUT_MS = 5000;
const DRIFT_PPM = 500_000;

/**
 * Checks that matchIndex is "reinitialized after election" (Figure 2). Entries that followers
 * stored in a leader's earlier term may since have been overwritten, so they must not count.
 */
export const oldMatches: ScriptedTest = {
  name: 'raft/old-matches',
  description:
    'a re-elected leader does not count replicas from its earlier term that were overwritten',
  servers: 5,
  atLeast: { 'leads again': 1 },
  async script(official, cluster, t) {
    const { ids } = cluster;
    const until = async (leads: readonly number[]): Promise<number | undefined> => {
      for (let ms = 0; ms < TIMEOUT_MS; ms += POLL_MS) {
        for (const i of leads) if ((await cluster.state(i))?.isLeader === true) return i;
        await t.sleep(POLL_MS);
      }
      return undefined;
    };
    await official.agree();
    const old = await official.checkOneLeader();
    const [follower, ...others] = [...ids.keys()].filter((i) => i !== old);
    const groups = [[old, follower!], others].map((group) => group.map((i) => ids[i]!));
    t.inject({ id: 'split', kind: 'partition', groups });
    for (let i = 0; i < UNCOMMITTED_COMMANDS; i++) await cluster.start(old, official.command());
    const next = await until(others);
    if (next !== undefined) await cluster.start(next, official.command());
    t.heal('split');
    await official.agree();

    for (const [i, node] of ids.entries()) {
      const driftPpm = i === old ? DRIFT_PPM : -DRIFT_PPM;
      t.inject({ id: `clock of ${node}`, kind: 'clock', node, driftPpm });
    }
    const leader = await official.checkOneLeader();
    if (leader !== old) cluster.disconnect(leader);
    if ((await until([old])) === old) t.count('leads again');
    // Disconnect all servers except the old leader and one follower. With a stale matchIndex, the
    // leader would count a third replica and commit without a majority.
    const third = others.find((i) => i !== leader);
    for (const i of ids.keys()) if (i !== old && i !== third) cluster.disconnect(i);
    const started = await cluster.start(old, official.command());
    await t.sleep(SPAN_MS);
    if (started?.isLeader === true) official.checkNoAgreement(started.index);
    for (const i of ids.keys()) cluster.connect(i);
    for (const node of ids) t.heal(`clock of ${node}`);
    await official.agree();
  },
};
