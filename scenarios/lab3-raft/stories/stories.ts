/** The situations of the Raft lessons, set up from outside so that they fit any implementation. */
import type { Story } from '../../../framework/pack/story.ts';
import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import { scriptedScenario, type ScriptedTest } from '../scripted.ts';
import { leaderBeforeHeartbeat } from '../scripted/forgetful-voter.ts';

/** Records that the next stage was reached if `isReached`, and returns `isReached`. */
type Reach = (isReached: boolean) => boolean;

interface RaftStory
  extends Omit<Story, 'scenario'>, Pick<ScriptedTest, 'name' | 'servers' | 'snapshotEvery'> {
  readonly script: (official: Official, cluster: Cluster, reach: Reach) => Promise<void>;
}

function story({ name, servers, snapshotEvery = 0, script, ...about }: RaftStory): Story {
  const scenario = scriptedScenario({
    name,
    description: about.text,
    servers,
    snapshotEvery,
    atLeast: {},
    plan: () => ({ profile: 'lab-reliable' }),
    script(official, cluster, t) {
      let [next, fromMs] = [0, 0];
      return script(official, cluster, (isReached) => {
        if (!isReached) return false;
        const label = about.stages[next++]!;
        t.probe(label);
        t.span({
          row: 'story',
          what: `stage ${next}`,
          mark: String(next),
          label,
          fromMs,
          toMs: t.now(),
        });
        fromMs = t.now();
        return true;
      });
    },
  });
  return { ...about, scenario };
}

/** Longer than any election timeout with which a solution can pass the course's tests. */
const SKIP_MS = 10_000;
/** Enough for a request and its reply, and shorter than any election timeout. */
const ROUND_TRIP_MS = 30;

/** Lets the timers of these servers expire at the same moment, and waits for the replies. */
async function timeOut({ t, ids }: Cluster, ...servers: readonly number[]): Promise<void> {
  const skips = servers.map((i) => t.inject({ kind: 'clock', node: ids[i]!, skipMs: SKIP_MS }));
  await t.sleep(ROUND_TRIP_MS);
  for (const skip of skips) t.heal(skip);
}

async function termOf(cluster: Cluster, server: number): Promise<number> {
  return (await cluster.state(server))?.term ?? -1;
}

/** The maximum number of timer ticks that an election timeout may consist of. */
const MAX_TICKS = 200;

/** Makes a server start an election, even if it counts ticks instead of reading its clock. */
async function startElection(cluster: Cluster, server: number): Promise<void> {
  const { t, ids } = cluster;
  const term = await termOf(cluster, server);
  for (let i = 0; i < MAX_TICKS && (await termOf(cluster, server)) === term; i++) {
    const skip = t.inject({ kind: 'clock', node: ids[server]!, skipMs: SKIP_MS });
    await t.sleep(1);
    t.heal(skip);
  }
  await t.sleep(ROUND_TRIP_MS);
}

/** Submits a new command, and returns its index. Returns undefined if the server rejects it. */
async function submit(
  official: Official,
  cluster: Cluster,
  server: number,
): Promise<number | undefined> {
  const result = await cluster.start(server, official.command());
  return result?.isLeader === true ? result.index : undefined;
}

function others({ ids }: Cluster, ...servers: readonly number[]): number[] {
  return [...ids.keys()].filter((i) => !servers.includes(i));
}

/** Connects these servers to each other, and disconnects all others. */
function connectOnly(cluster: Cluster, ...servers: readonly number[]): void {
  for (const i of others(cluster, ...servers)) cluster.disconnect(i);
  for (const i of servers) cluster.connect(i);
}

const splitVote = story({
  name: 'raft/story-split-vote',
  title: 'A split vote',
  source: '§5.2',
  part: '3A',
  text: 'Two candidates split the votes. Random timeouts must break the tie.',
  stages: ['The leader is cut off.', 'Both followers become candidates in the same term.'],
  servers: 3,
  async script(official, cluster, reach) {
    const leader = await official.checkOneLeader();
    const term = await termOf(cluster, leader);
    const [a, b] = others(cluster, leader) as [number, number];
    cluster.disconnect(leader);
    reach(true);
    await cluster.t.sleep(ROUND_TRIP_MS);
    await timeOut(cluster, a, b);
    if ((await termOf(cluster, a)) === term && (await termOf(cluster, b)) === term) {
      // Servers that count ticks cannot time out together, so keep them apart until both have.
      connectOnly(cluster);
      for (const server of [a, b]) await startElection(cluster, server);
      connectOnly(cluster, a, b);
    }
    const states = [await cluster.state(a), await cluster.state(b)];
    if (reach(states.every((state) => state?.term === term + 1 && !state.isLeader)))
      await official.checkOneLeader();
  },
});

const staleCandidate = story({
  name: 'raft/story-stale-candidate',
  title: 'A candidate that lacks a committed entry',
  source: '§5.4.1',
  part: '3B',
  text: 'A server that has missed a committed entry asks for votes first. It must not win.',
  stages: [
    'An entry is committed while a follower is cut off.',
    'The leader is cut off, and that follower asks for votes in a new term.',
  ],
  servers: 3,
  async script(official, cluster, reach) {
    await official.agree();
    const leader = await official.checkOneLeader();
    const [stale, voter] = others(cluster, leader) as [number, number];
    cluster.disconnect(stale);
    await official.agree(2);
    reach(true);
    const term = await termOf(cluster, voter);
    connectOnly(cluster, stale, voter);
    await startElection(cluster, stale);
    if (!reach((await termOf(cluster, stale)) > term)) return;
    await official.agree(2);
    cluster.connect(leader);
    await official.agree();
  },
});

const logRepair = story({
  name: 'raft/story-log-repair',
  title: 'Log repair',
  source: '§5.3',
  part: '3B',
  text: 'An old leader returns with entries that conflict. The new leader must replace them.',
  stages: [
    'A leader that is cut off accepts three commands.',
    'The others commit different commands at those indexes.',
    'The old leader returns, and meets a leader of a third term.',
  ],
  servers: 3,
  async script(official, cluster, reach) {
    await official.agree();
    const old = await official.checkOneLeader();
    cluster.disconnect(old);
    let last: number | undefined;
    for (let i = 0; i < 3; i++) last = await submit(official, cluster, old);
    if (!reach(last !== undefined)) return;
    while ((await official.agree(2)) < last!);
    reach(true);
    // A leader that is elected now must search backwards for the index at which the logs match.
    const second = await official.checkOneLeader();
    connectOnly(cluster, ...others(cluster, second));
    if (!reach((await official.checkOneLeader()) !== old)) return;
    await official.agree(2);
    cluster.connect(second);
    await official.agree();
  },
});

const figure8 = story({
  name: 'raft/story-figure-8',
  title: 'Figure 8',
  source: '§5.4.2',
  part: '3B',
  text:
    'An entry from an earlier term reaches a majority, and is still overwritten. It must not ' +
    'be committed in step (c), so a leader counts replicas only for entries of its own term.',
  stages: [
    '(a) The leader accepts a command, and reaches only one follower.',
    '(b) A new leader accepts another command, and reaches no follower.',
    '(c) A server with the first command is elected, and reaches a majority.',
    '(d) The server with the second command is elected.',
  ],
  servers: 5,
  async script(official, cluster, reach) {
    await official.agree();
    const s1 = await official.checkOneLeader();
    const [s2, ...rest] = others(cluster, s1) as [number, ...number[]];
    connectOnly(cluster, s1, s2);
    if (!reach((await submit(official, cluster, s1)) !== undefined)) return;
    await cluster.t.sleep(200);
    connectOnly(cluster, ...rest);
    const s5 = await official.checkOneLeader();
    const [s3, s4] = rest.filter((i) => i !== s5) as [number, number];
    connectOnly(cluster);
    if (!reach((await submit(official, cluster, s5)) !== undefined)) return;
    connectOnly(cluster, s1, s2, s3);
    // Wait until s1 has learned of the later term, because it still claims to be the leader.
    await cluster.t.sleep(500);
    if ((await official.checkOneLeader()) === s3) return;
    await cluster.t.sleep(500);
    reach(true);
    connectOnly(cluster, s3, s4, s5);
    await cluster.t.sleep(500);
    if (!reach((await official.checkOneLeader()) === s5)) return;
    await official.agree(3);
    connectOnly(cluster, ...cluster.ids.keys());
    await official.agree();
  },
});

const votesAreKept = story({
  name: 'raft/story-votes-are-kept',
  title: 'A voter restarts',
  source: 'Figure 2',
  part: '3C',
  text: 'A server votes, restarts, and is asked again in the same term. It must say no.',
  stages: [
    'A leader is elected with the vote of one other server.',
    'That voter restarts, and the third server asks for votes in the same term.',
  ],
  servers: 3,
  async script(official, cluster, reach) {
    const first = await official.checkOneLeader();
    const [late] = others(cluster, first) as [number];
    // While a server is down, it stays in its term.
    for (const i of [late, first]) cluster.crash(i);
    cluster.restart(first);
    const leader = await leaderBeforeHeartbeat(official, cluster);
    const term = await termOf(cluster, leader);
    const [voter] = others(cluster, late, leader) as [number];
    reach(true);
    cluster.disconnect(leader);
    cluster.crash(voter);
    for (const i of [voter, late]) cluster.restart(i);
    await cluster.t.sleep(ROUND_TRIP_MS);
    if ((await termOf(cluster, late)) >= term) return;
    for (let i = 0; i < term && (await termOf(cluster, late)) < term; i++)
      await startElection(cluster, late);
    const state = await cluster.state(late);
    if (!reach(state?.term === term)) return;
    cluster.t.expect('at most one leader is elected per term', !state!.isLeader, () => {
      return `s${leader} and s${late} are both leaders of term ${term}`;
    });
    await official.checkOneLeader();
  },
});

const SNAPSHOT_EVERY = 3;

const snapshot = story({
  name: 'raft/story-snapshot',
  title: 'A follower behind the snapshot',
  source: '§7',
  part: '3D',
  text: 'A follower needs entries that the leader has discarded. It must get the snapshot.',
  stages: [
    'Entries are committed while a follower is cut off.',
    'The leader saves a snapshot of them, and the follower returns.',
  ],
  servers: 3,
  snapshotEvery: SNAPSHOT_EVERY,
  async script(official, cluster, reach) {
    await official.agree();
    const [behind] = others(cluster, await official.checkOneLeader()) as [number];
    cluster.disconnect(behind);
    for (let i = 0; i < 2 * SNAPSHOT_EVERY; i++) await official.agree(2);
    reach(true);
    const leader = await official.checkOneLeader();
    const saved = await cluster.t.ask<string | undefined>(cluster.ids[leader]!, (done) =>
      done(cluster.server(leader)?.persister.readSnapshot()),
    );
    if (!reach((saved ?? '') !== '')) return;
    cluster.connect(behind);
    await official.agree();
  },
});

export const raftStories: readonly Story[] = [
  splitVote,
  staleCandidate,
  logRepair,
  figure8,
  votesAreKept,
  snapshot,
];
