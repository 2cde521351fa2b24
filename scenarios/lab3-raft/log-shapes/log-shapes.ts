/**
 * Builds logs like those in Figure 7 of the Raft paper, and interrupts their repair. Random faults
 * rarely produce such logs, because a leader has to accept many commands just as it loses its
 * majority. Each round elects a chosen server, may commit entries, and leaves an uncommitted tail.
 */
import type { Random } from '../../../sim/index.ts';
import type { Official } from '../assertions.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';
import { Director } from './director.ts';

const SERVERS = 5;
const ROUNDS = 6;

/** Lengths of runs of entries. They lie on both sides of common batch limits, such as 64 or 100. */
const LENGTHS: readonly (readonly [number, number])[] = [
  [1, 2],
  [3, 12],
  [3, 12],
  [20, 45],
  [70, 140],
];

/** Once this many commands were submitted, only short runs follow, to keep a seed cheap. */
const COMMAND_BUDGET = 350;

/** A repair is interrupted after at most this many requests. */
const MAX_REPAIR_MESSAGES = 4;

/** Longer than the usual election timeouts, so that an isolated server becomes a candidate. */
const CAMPAIGN_MS = 1000;

class LogShaper {
  private readonly cluster: Cluster;
  private readonly director: Director;
  private readonly random: Random;
  private readonly takesSnapshots: boolean;
  private readonly servers: readonly number[];
  /** The servers of the previous round that hold its uncommitted tail. */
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

  /** Usually leaves out the servers with the latest tail, so that their logs diverge. */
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

  /** Commits a run of entries on all connected servers, which may take a snapshot within it. */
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
    // A restart resets commitIndex, so the server no longer knows which entries are safe.
    if (random.chance(1, 2)) await director.reboot(server);
    if (random.chance(1, 4)) {
      cluster.connect(server);
      return director.catchUp();
    }
    // The server may have a higher term. If so, it first causes an election.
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
  description: 'chosen leaders leave logs like those in Figure 7, whose repair is interrupted',
  servers: SERVERS,
  atLeast,
  script: (official) => new LogShaper(official, false).run(),
};

export const snapshotShapes: ScriptedTest = {
  name: 'raft/snapshot-shapes',
  description: 'like raft/log-shapes, with snapshots before, inside and after the conflicts',
  servers: SERVERS,
  atLeast: { ...atLeast, 'snapshots installed': 1 },
  script: (official) => new LogShaper(official, true).run(),
};
