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
/** The lengths of a loss of messages, in ms. They are too short to depose most leaders. */
const LOSS_MS = [20, 150];
/** The delay of a late reply, in ms. The course's network delays replies by up to 2.2 s. */
const LATE_MS = 2000;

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
  for (const direction of ['from', 'to'] as const) {
    if (cluster.t.skips(`lost messages ${direction} the leader`)) continue;
    await loseLastCommand(official, cluster, direction);
    await loseRepair(official, cluster, direction);
  }
  // The first reply is a rejection. A later one may also acknowledge entries or a snapshot.
  for (const position of [1, random.between(2, 4)]) {
    if (!cluster.t.skips(`reply ${position} is late`))
      await delayRepair(official, cluster, position);
  }
}

/**
 * Lets a new leader repair a follower without which it has no majority. One reply arrives only
 * after later commands and a snapshot, and must not stop the commands that follow it.
 */
async function delayRepair(official: Official, cluster: Cluster, position: number): Promise<void> {
  const { t, ids, size } = cluster;
  await official.agree();
  const behind = ((await official.checkOneLeader()) + 1) % size;
  cluster.disconnect(behind);
  for (let i = official.random.between(1, SNAPSHOT_EVERY); i > 0; i--) await official.agree(4);
  const leader = await official.checkOneLeader();
  const away = [leader, [...ids.keys()].find((i) => i !== leader && i !== behind)!];
  for (const i of away) cluster.disconnect(i);
  cluster.connect(behind);
  const stop = delayOneReply(cluster, ids[behind]!, position);
  for (let i = 0; i < SNAPSHOT_EVERY; i++) await official.agree(3);
  stop();
  await t.sleep(LATE_MS + POLL_MS);
  await official.agree(3);
  for (const i of away) cluster.connect(i);
}

/** Delays a server's reply with this position, not counting votes. Returns a function to stop. */
function delayOneReply({ t }: Cluster, server: string, position: number): () => void {
  let replies = 0;
  let fault: string | undefined;
  const heal = (): void => {
    if (fault !== undefined) t.heal(fault);
  };
  const untap = t.world.network.tap(({ from, to, type }) => {
    if (/vote/i.test(type)) return;
    if (type.endsWith('.reply')) {
      if (from === server && ++replies === position) heal();
    } else if (
      to === server &&
      replies === position - 1 &&
      !t.world.network.link(from, to).isCut('')
    ) {
      fault ??= t.inject({
        kind: 'delay',
        from: server,
        types: [`${type}.reply`],
        extraMs: [LATE_MS, LATE_MS],
      });
    }
  }, false);
  return () => {
    untap();
    heal();
  };
}

type Direction = 'from' | 'to';

/** Briefly loses all requests of a leader, or all replies to it, starting just before `step`. */
async function withLoss<T>(
  { t, ids }: Cluster,
  { leader, direction, ms }: { leader: number; direction: Direction; ms: number },
  step: () => T | Promise<T>,
): Promise<T> {
  const loss = t.inject({ kind: 'loss', [direction]: ids[leader]!, ppm: 1_000_000 });
  const result = await step();
  await t.sleep(ms);
  t.heal(loss);
  return result;
}

/** Checks that a leader commits a command whose first messages were lost, if it keeps leading. */
async function loseLastCommand(
  official: Official,
  cluster: Cluster,
  direction: Direction,
): Promise<void> {
  const { t, ids } = cluster;
  const leader = await official.checkOneLeader();
  const loss = { leader, direction, ms: official.random.pick(LOSS_MS) };
  const started = await withLoss(cluster, loss, () => cluster.start(leader, official.command()));
  if (started?.isLeader !== true) return;
  const { index, term } = started;
  const limitMs = TIMEOUT_MS * official.limitFactor;
  const deadlineMs = t.now() + limitMs;
  while ((cluster.server(leader)?.service.lastApplied ?? 0) < index) {
    const state = await cluster.state(leader);
    // A later leader commits the entry only together with a new one (§5.4.2).
    if (state?.isLeader !== true || state.term !== term) break;
    t.expectInTime('a leader commits without a new command', t.now() < deadlineMs, () => ({
      kind: 'a command stays uncommitted on a quiet network',
      subject: { node: ids[leader]!, index },
      message:
        `${limitMs / 1000} s after a brief loss of the messages ${direction} it, ${ids[leader]} ` +
        `still led term ${term}, but had not applied its entry at index ${index}`,
    }));
    await t.sleep(POLL_MS);
  }
  await expectCaughtUp(official, cluster);
}

/** Checks that a follower catches up although the first attempt to repair its log is lost. */
async function loseRepair(
  official: Official,
  cluster: Cluster,
  direction: Direction,
): Promise<void> {
  const leader = await official.checkOneLeader();
  const behind = (leader + 1) % cluster.size;
  cluster.disconnect(behind);
  // The follower must return before it starts an election, so do not wait for each command.
  for (let i = 0; i <= SNAPSHOT_EVERY; i++) await cluster.start(leader, official.command());
  await cluster.t.sleep(POLL_MS);
  await withLoss(cluster, { leader, direction, ms: Math.max(...LOSS_MS) }, () =>
    cluster.connect(behind),
  );
  await expectCaughtUp(official, cluster);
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
