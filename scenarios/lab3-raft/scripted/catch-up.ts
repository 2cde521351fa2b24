import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';

const ROUNDS = 6;
const SNAPSHOT_EVERY = 5;
/**
 * Time allowed to catch up, in ms. It exceeds the time that an RPC to a dead server takes to fail.
 */
const TIMEOUT_MS = 10_000;
const POLL_MS = 50;
/** Time for several elections, in ms. */
const CAMPAIGN_MS = 3000;

/**
 * Checks that followers catch up on a quiet network. In other tests the next command repairs a log
 * or wakes the task that applies entries, which hides a server that would not do so by itself.
 */
export const catchUp: ScriptedTest = {
  name: 'raft/catch-up',
  description: 'servers miss commands and changes of leader, and catch up without a new command',
  servers: 5,
  atLeast: { leaders: 3, 'servers that caught up': ROUNDS },
  script: (official, cluster) => fallBehindInRounds(official, cluster, false),
};

/**
 * Like {@link catchUp}, but servers also crash, and a snapshot often covers the leader's whole log.
 */
export const catchUpBySnapshot: ScriptedTest = {
  ...catchUp,
  name: 'raft/catch-up-by-snapshot',
  description: 'servers miss snapshots and changes of leader, and catch up without a new command',
  snapshotEvery: SNAPSHOT_EVERY,
  atLeast: { ...catchUp.atLeast, 'snapshots installed': 2 },
  script: (official, cluster) => fallBehindInRounds(official, cluster, true),
};

async function fallBehindInRounds(
  official: Official,
  cluster: Cluster,
  hasSnapshots: boolean,
): Promise<void> {
  const { random } = official;
  const all = [...cluster.ids.keys()];
  for (let round = 0; round < ROUNDS; round++) {
    if (cluster.t.skips(`round ${round + 1}`)) continue;
    const behind = random.chance(1, 3) ? await official.checkOneLeader() : random.pick(all);
    cluster.disconnect(behind);
    // If the server is the leader, these commands become conflicting entries.
    for (let i = random.below(4); i > 0; i--) await cluster.start(behind, official.command());
    if (hasSnapshots && random.chance(1, 2)) cluster.crash(behind);
    const endsAtSnapshot = hasSnapshots && round % 3 !== 0;
    let index = 0;
    for (let i = random.between(1, SNAPSHOT_EVERY); i > 0; i--) index = await official.agree(4);
    if (endsAtSnapshot) while ((index + 1) % SNAPSHOT_EVERY > 0) index = await official.agree(4);
    if (round % 2 === 0) {
      // A new leader assumes that every follower has its whole log, and has no entries to send.
      const leader = await official.checkOneLeader();
      cluster.disconnect(leader);
      if (round > 0) await letOnlyOneCampaign(cluster, behind);
      await official.checkOneLeader();
    }
    for (const i of all) cluster.restart(i);
    await expectCaughtUp(official, cluster);
    cluster.t.count('servers that caught up');
  }
}

/** Gives a server that lacks committed entries every chance to be elected, which it must not be. */
async function letOnlyOneCampaign(cluster: Cluster, candidate: number): Promise<void> {
  const { t, ids } = cluster;
  // On the labs' network, a cut blocks only requests, so the others can still reply.
  const cut = t.inject({ kind: 'cut', from: ids.toSpliced(candidate, 1), to: ids });
  cluster.restart(candidate);
  await t.sleep(CAMPAIGN_MS);
  cluster.disconnect(candidate);
  t.heal(cut);
}

/**
 * Waits until every server has applied what the leader has. A new leader may not know that its last
 * entries are committed (§5.4.2), so no more than that can be required without a command.
 */
async function expectCaughtUp(official: Official, cluster: Cluster): Promise<void> {
  const { t, ids } = cluster;
  const applied = (id: string): number => cluster.server(ids.indexOf(id))?.service.lastApplied ?? 0;
  const limitMs = TIMEOUT_MS * official.limitFactor;
  const deadlineMs = t.now() + limitMs;
  for (;;) {
    await t.sleep(POLL_MS);
    const leader = cluster.leader() ?? ids[await official.checkOneLeader()]!;
    const behind = ids.find((id) => applied(id) < applied(leader));
    if (behind === undefined) return;
    t.expectInTime('a follower catches up without a new command', t.now() < deadlineMs, () => ({
      kind: 'a follower stays behind on a quiet network',
      subject: { node: [behind, leader], index: applied(behind) + 1 },
      message:
        `${limitMs / 1000} s after all faults ended, ${behind} had applied entries only up to ` +
        `index ${applied(behind)}, although the leader ${leader} had ` +
        `applied index ${applied(leader)}`,
    }));
  }
}
