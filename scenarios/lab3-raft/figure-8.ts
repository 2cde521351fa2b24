import type { RaftLayers } from '../../raft/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { Official } from './assertions.ts';
import type { Cluster } from './cluster.ts';

/**
 * Number of rounds in the randomized Figure 8 tests. Leaders fail right after accepting a command,
 * which leaves entries of old terms that must not be committed by counting replicas (§5.4.2).
 */
const ROUNDS = 1000;

/** The round of the unreliable test from which the network delays two thirds of the replies. */
const REORDERING_FROM = 200;

type Run = Tester<unknown, RaftLayers>;

export async function figure8(official: Official, cluster: Cluster, t: Run): Promise<void> {
  const { random } = official;
  const { size, ids } = cluster;
  await official.agree(1);
  let up = size;
  for (let round = 0; round < ROUNDS; round++) {
    const leader = await startEverywhere(official, cluster, () => true);
    await pause(official, t);
    if (leader !== undefined) {
      cluster.crash(leader);
      up--;
    }
    const lucky = random.below(size);
    if (up < 3 && cluster.server(lucky) === undefined) {
      cluster.restart(lucky);
      up++;
    }
  }
  for (const i of ids.keys()) if (cluster.server(i) === undefined) cluster.restart(i);
  await official.agree();
}

export async function figure8Unreliable(
  official: Official,
  cluster: Cluster,
  t: Run,
): Promise<void> {
  const { random } = official;
  const { size, ids } = cluster;
  await official.agree(1);
  for (let round = 0; round < ROUNDS; round++) {
    if (round === REORDERING_FROM) t.world.network.setProfile('lab-long-reordering-long-delays');
    const leader = await startEverywhere(official, cluster, (i) => cluster.isConnected(i));
    await pause(official, t);
    if (leader !== undefined && random.chance(1, 2)) cluster.disconnect(leader);
    const lucky = random.below(size);
    if (cluster.connected().length < 3) cluster.connect(lucky);
  }
  for (const i of ids.keys()) cluster.connect(i);
  await official.agree();
}

/**
 * Submits a command to every running server. Returns the highest-numbered server that accepted its
 * command and satisfies `isEligible`, or undefined if there is none.
 */
async function startEverywhere(
  official: Official,
  cluster: Cluster,
  isEligible: (i: number) => boolean,
): Promise<number | undefined> {
  let leader: number | undefined;
  for (const i of cluster.ids.keys()) {
    if (cluster.server(i) === undefined) continue;
    const started = await cluster.start(i, official.command());
    if (started?.isLeader === true && isEligible(i)) leader = i;
  }
  return leader;
}

/** Sleeps for a random time. One pause in ten can be long enough for an election. */
async function pause({ random }: Official, t: Run): Promise<void> {
  await t.sleep(random.chance(1, 10) ? random.below(500) : random.below(13));
}
