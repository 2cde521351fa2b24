import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';
import { expectStepDown } from './deaf-leader.ts';

const SERVERS = 5;
const SNAPSHOT_EVERY = 4;

/** The numbers of missed entries that a leader repairs with AppendEntries, and with a snapshot. */
const LAGS = [1, 2 * SNAPSHOT_EVERY];

/** Other candidates can delay the only electable server, so it gets this much extra time, in ms. */
const EXTRA_MS = 15_000;
const POLL_MS = 100;

/** A leader that is disconnected and replaced, and the follower that it believes to be behind. */
interface Deposed {
  readonly old: number;
  readonly term: number;
  readonly follower: number;
}

/** Deposes a leader while a follower lacks `lag` entries. The next leader repairs that follower. */
async function depose(official: Official, cluster: Cluster, lag: number): Promise<Deposed> {
  await official.agree(SERVERS);
  const follower = ((await official.checkOneLeader()) + 1) % SERVERS;
  cluster.disconnect(follower);
  for (let i = 0; i < lag; i++) await official.agree(SERVERS - 1);
  const old = await official.checkOneLeader();
  const { term } = (await cluster.state(old))!;
  cluster.disconnect(old);
  await official.checkOneLeader();
  cluster.connect(follower);
  await official.agree(SERVERS - 1);
  return { old, term, follower };
}

/** Makes the follower the only electable server. The stale requests must not keep it quiet. */
async function expectElection(
  official: Official,
  cluster: Cluster,
  { old, follower }: Deposed,
): Promise<void> {
  const { t, ids } = cluster;
  const next = await official.checkOneLeader();
  if (next === follower) return cluster.connect(old);
  const behind = [...ids.keys()].filter((i) => ![old, follower, next].includes(i));
  for (const i of behind) cluster.disconnect(i);
  await cluster.start(next, `only for ${ids[follower]}`);
  await t.sleep(2 * POLL_MS);
  cluster.disconnect(next);
  const deaf = t.inject({ kind: 'clog', from: ids, to: ids[old]! });
  for (const i of [old, ...behind]) cluster.connect(i);
  const deadlineMs = t.now() + EXTRA_MS;
  while (t.now() < deadlineMs) {
    const states = await Promise.all([follower, ...behind].map((i) => cluster.state(i)));
    if (states.some((state) => state?.isLeader === true)) break;
    await t.sleep(POLL_MS);
  }
  await official.checkOneLeader(old);
  t.heal(deaf);
  cluster.connect(next);
}

/** Lets the deposed leader reach only the follower, whose replies must make it step down. */
async function expectAbdication(cluster: Cluster, { old, term, follower }: Deposed): Promise<void> {
  const { t, ids } = cluster;
  const cut = t.inject({ kind: 'cut', from: ids[old]!, to: ids.toSpliced(follower, 1) });
  const deaf = `deaf after term ${term}`;
  await expectStepDown(cluster, old, term, { id: deaf, seconds: 5 });
  for (const id of [cut, deaf]) t.heal(id);
}

/**
 * Repeats `raft/stale-leader` and `raft/deaf-leader`, in which a deposed leader sends heartbeats,
 * for every other request that a leader sends. "Rules for Servers" (Figure 2) apply to all of them.
 */
export const staleRepairs: ScriptedTest = {
  name: 'raft/stale-repairs',
  description: 'a deposed leader keeps sending entries or a snapshot to one follower',
  servers: SERVERS,
  snapshotEvery: SNAPSHOT_EVERY,
  atLeast: { leaders: 5 },
  plan: () => ({ profile: 'lab-reliable' }),
  async script(official, cluster, t) {
    for (const lag of LAGS) {
      if (!t.skips(`an election after ${lag} missed entries`))
        await expectElection(official, cluster, await depose(official, cluster, lag));
      if (!t.skips(`a reply after ${lag} missed entries`))
        await expectAbdication(cluster, await depose(official, cluster, lag));
    }
  },
};
