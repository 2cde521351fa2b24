/**
 * Builds divergent logs like those in Figure 7 of the Raft paper, and disconnects followers while
 * the leader is repairing their logs. Random faults rarely produce such logs, because a leader has
 * to accept many commands just as it loses its majority. Each round elects a chosen server, may
 * commit entries, and leaves uncommitted entries at the end of its log.
 */
import type { Random } from '../../../sim/index.ts';
import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';
import { Director } from './director.ts';

const SERVERS = 5;
const ROUNDS = 6;

/**
 * The ranges, as [min, max], for the number of commands that are submitted in a row. Some are below
 * and some above common limits on the entries per request, such as 64 or 100.
 */
const LENGTHS: readonly (readonly [number, number])[] = [
  [1, 2],
  [3, 12],
  [3, 12],
  [20, 45],
  [70, 140],
];

/** After this many commands, only a few are submitted at a time, so that the run stays fast. */
const COMMAND_BUDGET = 350;

/** Maximum number of requests that a lagging follower receives before it is disconnected again. */
const MAX_REPAIR_MESSAGES = 4;

/**
 * How long a server is left isolated, in ms. It exceeds the usual election timeouts, so that the
 * server becomes a candidate.
 */
const CAMPAIGN_MS = 1000;

class LogShaper {
  private readonly cluster: Cluster;
  private readonly director: Director;
  private readonly random: Random;
  private readonly takesSnapshots: boolean;
  private readonly servers: readonly number[];
  /** The servers whose logs end with the uncommitted entries of the previous round. */
  private deposed: readonly number[] = [];
  private commands = 0;

  constructor(official: Official, takesSnapshots: boolean) {
    this.cluster = official.cluster;
    this.director = new Director(official);
    this.random = official.random;
    this.takesSnapshots = takesSnapshots;
    this.servers = [...this.cluster.ids.keys()];
  }

  async run(): Promise<void> {
    for (let round = 0; round < ROUNDS; round++) {
      if (this.cluster.t.skips(`round ${round + 1}`)) continue;
      const [preferred, ...voters] = this.drawMajority();
      let leader = await this.director.elect(preferred!, voters);
      if (round === 0 || this.random.chance(3, 4)) {
        await this.commitEntries(leader);
        if (this.random.chance(4, 5)) await this.repairAbsentServer();
        leader = await this.director.leader();
      }
      await this.leaveTail(leader);
    }
    this.director.connectOnly(this.servers);
    await this.director.catchUp();
  }

  /**
   * Picks the majority for the next round. It usually excludes the servers that hold the previous
   * round's uncommitted entries, so that their logs diverge from the new leader's.
   */
  private drawMajority(): number[] {
    const { random, deposed } = this;
    const excluded = random.chance(3, 4) ? deposed : [];
    const candidates = random.shuffle(this.servers.filter((i) => !excluded.includes(i)));
    return candidates.slice(0, random.pick([3, 3, 4]));
  }

  private drawLength(): number {
    const lengths = this.commands < COMMAND_BUDGET ? LENGTHS : LENGTHS.slice(0, 2);
    const length = this.random.between(...this.random.pick(lengths));
    this.commands += length;
    return length;
  }

  /**
   * Commits a random number of entries on all connected servers. If snapshots are enabled, some
   * servers may take a snapshot at one of these entries.
   */
  private async commitEntries(leader: number): Promise<void> {
    const { cluster, random } = this;
    await this.director.catchUp();
    const length = this.drawLength();
    if (this.takesSnapshots && random.chance(2, 3)) {
      const index = cluster.chosen.commands.length + random.below(length);
      const ids = cluster.ids.filter(() => random.chance(3, 4));
      cluster.snapshotAt(index, ids);
    }
    await this.director.submit(leader, length);
    await this.director.catchUp();
  }

  /** Lets the leader repair the log of a server that it has not reached in this term. */
  private async repairAbsentServer(): Promise<void> {
    const { cluster, director, random } = this;
    const server = random.pick(this.servers.filter((i) => !cluster.isConnected(i)));
    // Sometimes restart the server. That resets its commitIndex, so it no longer knows which of its
    // entries are committed.
    if (random.chance(1, 2)) await director.reboot(server);
    if (random.chance(1, 4)) {
      cluster.connect(server);
      return director.catchUp();
    }
    // The disconnected server may have a higher term than the leader. In that case, reconnecting it
    // causes an election before its log is repaired.
    if (random.chance(1, 2)) await director.interruptAtFirstApply(server);
    else await director.interruptRepair(server, random.between(1, MAX_REPAIR_MESSAGES));
    if (random.chance(1, 3)) await director.reboot(server);
    await director.letCampaign(server, CAMPAIGN_MS);
  }

  /** Leaves uncommitted entries on the leader, and a prefix of them on at most one follower. */
  private async leaveTail(leader: number): Promise<void> {
    const { cluster, director, random } = this;
    this.deposed = [leader];
    if (random.chance(1, 2)) {
      this.deposed = [leader, random.pick(cluster.connected().filter((i) => i !== leader))];
      director.connectOnly(this.deposed);
      await director.submit(leader, this.drawLength());
      await cluster.t.sleep(random.between(0, 150));
    }
    director.connectOnly([]);
    await director.submit(leader, this.drawLength());
  }
}

const atLeast = { 'chosen leaders': 2, 'interrupted repairs': 1, truncations: 1 };

export const logShapes: ScriptedTest = {
  name: 'raft/log-shapes',
  description: 'logs diverge as in Figure 7, and followers are disconnected while they catch up',
  servers: SERVERS,
  atLeast,
  script: (official) => new LogShaper(official, false).run(),
};

export const snapshotShapes: ScriptedTest = {
  name: 'raft/snapshot-shapes',
  description:
    'like raft/log-shapes, with snapshots before, among and after the conflicting entries',
  servers: SERVERS,
  atLeast: { ...atLeast, 'snapshots installed': 1 },
  script: (official) => new LogShaper(official, true).run(),
};
