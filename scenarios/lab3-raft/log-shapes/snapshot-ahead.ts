/**
 * A follower compacts entries that the leader still regards as unacknowledged. The leader's next
 * request then starts inside the follower's snapshot, or is itself an older snapshot. The follower
 * must neither reject the request forever, nor skip its new entries, nor go back in time.
 */
import { FaultSwitch } from '../../../harness/workload/fault-switch.ts';
import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';
import { Director } from './director.ts';

const ROUNDS = 4;

/** Slightly longer than the labs' heartbeat interval, in ms. */
const HEARTBEAT_MS = 120;
/** Time for entries to reach the follower, and then for their commit index to reach it, in ms. */
const REPLICATION_MS = 3 * HEARTBEAT_MS;

async function compactAhead(official: Official, director: Director): Promise<void> {
  const { cluster, random } = official;
  const { t, ids } = cluster;
  const faults = new FaultSwitch(t.world, `round at ${t.world.now()}`);
  const leader = await director.leader();
  const follower = (leader + random.between(1, 2)) % cluster.size;
  const [from, to] = [ids[leader]!, ids[follower]!];
  const applied = (i: number): number => cluster.server(i)?.service.lastApplied ?? 0;
  const acknowledged = applied(follower);

  faults.begin({ kind: 'loss', from: to, to: from, ppm: 1_000_000 });
  // One heartbeat, with an old commit index, arrives only after the follower's snapshot.
  await delayHeartbeat(cluster, faults, from, to);
  await director.submit(leader, random.between(4, 8));
  await t.sleep(REPLICATION_MS);

  faults.begin({ kind: 'loss', from, to, ppm: 1_000_000 });
  const ahead = Math.min(applied(follower), applied(leader));
  if (ahead > acknowledged + 1) {
    t.count('snapshots ahead of the leader');
    if (random.chance(3, 4)) await cluster.snapshotNow(follower, ahead);
    if (random.chance(1, 2)) await cluster.snapshotNow(leader, acknowledged + 1);
  }
  await director.submit(leader, random.between(0, 2));
  if (random.chance(1, 3)) await director.reboot(follower);
  await t.sleep(HEARTBEAT_MS);
  faults.liftAll();
  await director.catchUp();
}

/** Sends two snapshots to a follower whose replies are lost. The older one arrives last. */
async function reorderSnapshots(official: Official, director: Director): Promise<void> {
  const { cluster, random } = official;
  const { t, ids } = cluster;
  const faults = new FaultSwitch(t.world, 'reordered snapshots');
  const leader = await director.leader();
  const [from, to] = [ids[leader]!, ids[(leader + random.between(1, 2)) % cluster.size]!];
  const commitAndCompact = async (): Promise<void> => {
    const lift = faults.begin({ kind: 'loss', from, to, ppm: 1_000_000 });
    await director.submit(leader, 2);
    await t.sleep(HEARTBEAT_MS);
    await cluster.snapshotNow(leader, cluster.server(leader)?.service.lastApplied ?? 0);
    lift();
  };

  faults.begin({ kind: 'loss', from: to, to: from, ppm: 1_000_000 });
  await commitAndCompact();
  await delayHeartbeat(cluster, faults, from, to);
  await commitAndCompact();
  await t.sleep(REPLICATION_MS + HEARTBEAT_MS);
  faults.liftAll();
  await director.catchUp();
}

/** Delays the leader's next request to a follower until after the next round of replication. */
async function delayHeartbeat(
  { t }: Cluster,
  faults: FaultSwitch,
  from: string,
  to: string,
): Promise<void> {
  const lateMs = HEARTBEAT_MS + REPLICATION_MS;
  const lift = faults.begin({ kind: 'delay', from, to, extraMs: [lateMs, lateMs] });
  await t.sleep(HEARTBEAT_MS);
  lift();
}

export const snapshotAhead: ScriptedTest = {
  name: 'raft/snapshot-ahead',
  description: "a follower's replies are lost, and it takes a snapshot of what it has received",
  servers: 3,
  atLeast: { 'snapshots ahead of the leader': 1 },
  async script(official) {
    const director = new Director(official);
    await director.catchUp();
    for (let round = 0; round < ROUNDS; round++) await compactAhead(official, director);
    await reorderSnapshots(official, director);
  },
};
