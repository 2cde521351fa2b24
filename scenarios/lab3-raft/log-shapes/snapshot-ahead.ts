/**
 * A follower takes a snapshot of entries for which the leader has received no acknowledgement. The
 * leader then resends entries that this snapshot covers, or sends an older snapshot. The follower
 * must not reject such requests forever, ignore the new entries in them, or roll back its state.
 */
import { FaultSwitch } from '../../../framework/authoring/workload/fault-switch.ts';
import type { Random } from '../../../sim/index.ts';
import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';
import { Director } from './director.ts';

const ROUNDS = 4;
const ALL_PPM = 1_000_000;

/** Slightly longer than the labs' heartbeat interval, in ms. */
const HEARTBEAT_MS = 120;
/** Time for entries to reach the follower, and then for their commit index to reach it, in ms. */
const REPLICATION_MS = 3 * HEARTBEAT_MS;

/**
 * The leader and the follower between which messages are lost or delayed in one round. The third
 * server works normally, so that entries still commit.
 */
interface Pair {
  readonly leader: number;
  readonly follower: number;
}

class SnapshotRacer {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly director: Director;
  private readonly faults: FaultSwitch;

  constructor(official: Official) {
    this.cluster = official.cluster;
    this.random = official.random;
    this.director = new Director(official);
    this.faults = new FaultSwitch(this.cluster.t.world);
  }

  async run(): Promise<void> {
    await this.director.catchUp();
    for (let i = 0; i < ROUNDS; i++)
      await this.round(`compaction ${i + 1}`, (pair) => this.compactAhead(pair));
    await this.round('reordered snapshots', (pair) => this.reorderSnapshots(pair));
    await this.round('a late service', (pair) => this.overtakeService(pair));
  }

  private async round(name: string, disturb: (pair: Pair) => Promise<void>): Promise<void> {
    if (this.cluster.t.skips(name)) return;
    const leader = await this.director.leader();
    const follower = (leader + this.random.between(1, 2)) % this.cluster.size;
    await disturb({ leader, follower });
    this.faults.liftAll();
    await this.director.catchUp();
  }

  /**
   * Drops the follower's acknowledgements, and then makes the follower take a snapshot of the
   * entries that it acknowledged.
   */
  private async compactAhead(pair: Pair): Promise<void> {
    const { cluster, director, random } = this;
    const { leader, follower } = pair;
    const acknowledged = this.applied(follower);
    this.drop(follower, leader);
    // Sometimes delay one heartbeat, so that its old commit index arrives after the follower has
    // taken its snapshot.
    if (random.chance(1, 2)) await this.delayHeartbeat(pair);
    for (let commands = random.between(4, 8); commands > 0; commands--) {
      await director.submit(leader, 1);
      // Pause so that the leader's requests arrive in order. The follower would reject one that
      // arrives too early, and the leader would never learn of it, because the replies are dropped.
      await cluster.t.sleep(2);
    }
    await cluster.t.sleep(REPLICATION_MS);

    this.drop(leader, follower);
    const ahead = Math.min(this.applied(follower), this.applied(leader));
    if (ahead > acknowledged + 1) {
      cluster.t.count('snapshots ahead of the leader');
      if (random.chance(3, 4)) await cluster.snapshotNow(follower, ahead);
      if (random.chance(1, 2)) await cluster.snapshotNow(leader, acknowledged + 1);
    }
    await director.submit(leader, random.between(0, 2));
    if (random.chance(1, 3)) await director.reboot(follower);
    await cluster.t.sleep(HEARTBEAT_MS);
  }

  /** The leader sends two snapshots, and the older one arrives last. */
  private async reorderSnapshots(pair: Pair): Promise<void> {
    this.drop(pair.follower, pair.leader);
    await this.compactWithoutFollower(pair);
    await this.delayHeartbeat(pair);
    await this.compactWithoutFollower(pair);
    await this.cluster.t.sleep(REPLICATION_MS + HEARTBEAT_MS);
  }

  /** A snapshot from the leader arrives while the follower's service prepares an older one. */
  private async overtakeService(pair: Pair): Promise<void> {
    const { cluster, director } = this;
    const { leader, follower } = pair;
    const stallMs = 3 * REPLICATION_MS;
    cluster.stallService(follower, stallMs);
    cluster.snapshotAt(this.applied(follower) + 1, [cluster.ids[follower]!]);
    await director.submit(leader, 1);
    await cluster.t.sleep(REPLICATION_MS);
    await this.compactWithoutFollower(pair);
    await cluster.t.sleep(stallMs);
    // Restart the follower after it has caught up. The restart reveals whether it saved the older
    // snapshot over the newer one.
    await director.catchUp();
    await director.reboot(follower);
  }

  /** Commits entries that the follower does not receive, and compacts them on the leader. */
  private async compactWithoutFollower({ leader, follower }: Pair): Promise<void> {
    const lift = this.drop(leader, follower);
    await this.director.submit(leader, 2);
    await this.cluster.t.sleep(HEARTBEAT_MS);
    await this.cluster.snapshotNow(leader, this.applied(leader));
    lift();
  }

  /**
   * Delays the leader's next request to the follower for so long that later entries can be
   * replicated and committed before it arrives.
   */
  private async delayHeartbeat({ leader, follower }: Pair): Promise<void> {
    const { t, ids } = this.cluster;
    const lateMs = HEARTBEAT_MS + REPLICATION_MS;
    const link = { from: ids[leader]!, to: ids[follower]! };
    const lift = this.faults.begin({ kind: 'delay', ...link, extraMs: [lateMs, lateMs] });
    await t.sleep(HEARTBEAT_MS);
    lift();
  }

  private drop(from: number, to: number): () => void {
    const { ids } = this.cluster;
    return this.faults.begin({ kind: 'loss', from: ids[from]!, to: ids[to]!, ppm: ALL_PPM });
  }

  private applied(server: number): number {
    return this.cluster.server(server)?.service.lastApplied ?? 0;
  }
}

export const snapshotAhead: ScriptedTest = {
  name: 'raft/snapshot-ahead',
  description: 'a follower gets entries and snapshots that are older than its own snapshot',
  servers: 3,
  applyMs: 1,
  atLeast: { 'snapshots ahead of the leader': 1 },
  script: (official) => new SnapshotRacer(official).run(),
};
