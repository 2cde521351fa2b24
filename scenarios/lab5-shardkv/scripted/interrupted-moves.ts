/**
 * A scenario that sends requests in the middle of a shard move. On the lab's network a move takes
 * only a few ms, so random faults and requests rarely fall between two of its steps. This scenario
 * slows down the links between servers, and stops the move at random moments by holding back its
 * messages. During each stop, clients use the shard, and the old or the new group may suffer a
 * fault. The scenario does not depend on the names of messages or on which node sends the shard.
 */
import { FaultSwitch } from '../../../framework/authoring/workload/fault-switch.ts';
import {
  type Gid,
  joined,
  left,
  ownerOf,
  shardOf,
  type ShardConfig,
} from '../../../shardkv/index.ts';
import type { Random } from '../../../sim/index.ts';
import { FIRST_GID, type GroupReplicas, type ShardCluster } from '../cluster.ts';
import {
  addGroup,
  keys,
  ScriptedClient,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
} from '../scripted.ts';
import { countReconfiguration } from '../shard-moves.ts';

const MOVES = 4;
const MAX_STOPS_PER_MOVE = 5;
const CLIENTS = 5;

/**
 * The minimum and maximum extra latency of messages among the servers and the controller, in ms.
 */
const HOP_MS = [4, 12] as const;
/** The longest time that a shard move may proceed before it is stopped again, in ms. */
const MAX_ADVANCE_MS = 45;

/** The longest wait after each client request while a shard move is stopped, in ms. */
const SERVE_MS = 150;
/** The number of large puts that is enough to make a group take a snapshot. */
const PUTS_PER_SNAPSHOT = 6;
const PADDING = '.'.repeat(400);
const FILL_MS = 1000;

/** The time limit for an operation while no messages are being held back or dropped, in ms. */
const LIMIT_MS = 60_000;

/**
 * What can happen while a shard move is stopped. Clients send requests in every case.
 * - `requests`: nothing else happens.
 * - `restart`: a group takes a snapshot, and all its servers restart from it.
 * - `lost reply`: a group applies the next step of the move, but its reply is lost.
 * - `late request`: a client's request is held back until the move is stopped again.
 */
const DISTURBANCES = ['requests', 'restart', 'lost reply', 'late request'] as const;

/** Returns the next configuration, which moves the shard of `key` to the other of two groups. */
export function withKeyMoved(
  cluster: ShardCluster,
  config: ShardConfig,
  key: string,
  gids: readonly [Gid, Gid],
): ShardConfig {
  const [, second] = gids;
  if (cluster.choosesOwners) {
    const isMember = second in config.groups;
    return isMember ? left(config, [second]) : joined(config, cluster.serversOf(second));
  }
  const to = gids.find((gid) => gid !== ownerOf(config, key))!;
  const shards = config.shards.with(shardOf(key, config.shards.length), to);
  return { ...config, num: config.num + 1, shards };
}

class MoveInterrupter {
  private readonly run: ScriptRun;
  private readonly random: Random;
  private readonly faults: FaultSwitch;
  private readonly ctrler: ScriptedCtrler;
  private readonly gids: readonly [Gid, Gid];
  private key = keys[0]!;
  private readonly idle: ScriptedClient[];
  private readonly pending: Promise<void>[] = [];
  /** One function per client whose requests are being held back. Calling it delivers them. */
  private readonly held: (() => void)[] = [];
  private isOver = false;
  private puts = 0;
  private restarts = 0;

  constructor(run: ScriptRun) {
    this.run = run;
    this.random = run.t.world.streams.stream('interrupted moves');
    this.faults = new FaultSwitch(run.t.world);
    this.ctrler = new ScriptedCtrler(run, 'ctrler');
    this.gids = [FIRST_GID, addGroup(run)];
    this.idle = Array.from({ length: CLIENTS }, (_, i) => new ScriptedClient(run, `c${i}`));
  }

  async moveBackAndForth(): Promise<void> {
    const { ctrler, faults, gids } = this;
    await ctrler.initConfig(this.run.cluster.firstConfig());
    const config = await ctrler.join(gids[1]);
    this.key = keys.find((key) => ownerOf(config, key) === gids[1]) ?? this.key;
    const movers = [ctrler.id, ...gids.flatMap((gid) => this.group(gid).ids)];
    faults.begin({ kind: 'delay', from: movers, to: movers, extraMs: HOP_MS });
    for (let move = 0; move < MOVES; move++) await this.move();
    faults.liftAll();
    this.isOver = true;
    await this.finish(Promise.all(this.pending).then(() => this.idle[0]!.get(this.key)));
  }

  private async move(): Promise<void> {
    const { ctrler, random } = this;
    const { t, cluster } = this.run;
    const before = await this.finish(ctrler.query());
    const state = { isDone: false };
    const next = withKeyMoved(cluster, before, this.key, this.gids);
    const change = ctrler.tryTo(() => next).then(() => void (state.isDone = true));
    // If the service assigns shards itself, its change returns before the shards have moved. The
    // end of the move is then unknown, so always stop it the maximum number of times.
    const minStops = cluster.choosesOwners ? MAX_STOPS_PER_MOVE : 2;
    for (let stop = 0; stop < MAX_STOPS_PER_MOVE && (stop < minStops || !state.isDone); stop++) {
      await t.sleep(random.between(1, MAX_ADVANCE_MS));
      await this.stop(before);
    }
    await this.finish(change);
    countReconfiguration(t);
  }

  private async stop(config: ShardConfig): Promise<void> {
    const { faults, random, gids } = this;
    const { t } = this.run;
    const [disturbance, gid] = [random.pick(DISTURBANCES), random.pick(gids)];
    const { ids } = this.group(gid);
    const others = (own: Gid): string[] => [
      this.ctrler.id,
      ...this.group(gids.find((other) => other !== own)!).ids,
    ];
    if (disturbance === 'lost reply') {
      const lift = faults.begin({ kind: 'loss', from: ids, to: others(gid), ppm: 1_000_000 });
      await t.sleep(MAX_ADVANCE_MS);
      lift();
    }
    const resume = gids.map((own) =>
      faults.begin({ kind: 'clog', from: others(own), to: this.group(own).ids }),
    );
    if (disturbance === 'restart') await this.restartFromSnapshot(gid, config);
    if (random.chance(1, 2)) this.held.shift()?.();
    this.update(disturbance === 'late request');
    await t.sleep(random.between(0, SERVE_MS));
    this.update(false);
    await t.sleep(random.between(0, SERVE_MS));
    for (const lift of resume) lift();
    // Send one more request just as the move resumes, so that it enters a group's log right after
    // the next step of the move.
    this.update(false);
    t.count('stops');
  }

  /**
   * Makes an idle client read `this.key` and then write it, without waiting for the result.
   * @param isHeld if true, the network holds the write back until it is released through `held`
   */
  private update(isHeld: boolean): void {
    const client = this.idle.shift();
    if (client === undefined) return;
    const readAndWrite = async (): Promise<void> => {
      const { version } = await client.get(this.key);
      if (isHeld && !this.isOver) {
        const to = this.gids.flatMap((gid) => this.group(gid).ids);
        this.held.push(this.faults.begin({ kind: 'clog', from: client.id, to }));
      }
      await client.put(this.key, `value ${++this.puts}`, version);
      this.idle.push(client);
    };
    this.pending.push(readAndWrite());
  }

  /**
   * Makes group `gid` take a snapshot, and then restarts the group. The snapshot is triggered by
   * large writes to a shard that is not moving.
   */
  private async restartFromSnapshot(gid: Gid, config: ShardConfig): Promise<void> {
    const filler = new ScriptedClient(this.run, `filler${this.restarts++}`);
    const shardOfKey = (key: string): number => shardOf(key, config.shards.length);
    const others = keys.filter((key) => shardOfKey(key) !== shardOfKey(this.key));
    const key = others.find((other) => ownerOf(config, other) === gid) ?? others[0]!;
    const fill = async (): Promise<void> => {
      const { version } = await filler.get(key);
      for (let i = 0; i < PUTS_PER_SNAPSHOT; i++) await filler.put(key, PADDING, version + i);
    };
    const filling = fill();
    this.pending.push(filling);
    // Ignore a timeout of these writes, because a service may block all of its shards during a
    // move.
    await this.run.t.inTime(FILL_MS, filling);
    this.group(gid).restart();
    this.run.t.count('restarts');
  }

  private group(gid: Gid): GroupReplicas {
    return this.run.cluster.group(gid);
  }

  private async finish<T>(work: Promise<T>): Promise<T> {
    await this.run.t.expectDone('an interrupted move finishes', LIMIT_MS, work, () => ({
      kind: 'no progress after an interrupted move',
      message:
        `a shard move or a client request was still pending ${LIMIT_MS / 1000} s after the ` +
        'move was last interrupted',
    }));
    return await work;
  }
}

export const interruptedMoves: ScriptedTest = {
  name: 'shardkv/interrupted-moves',
  description: 'a shard move is stopped between its steps, while clients use the shard',
  atLeast: { changes: MOVES, stops: 2 * MOVES },
  script: (run) => new MoveInterrupter(run).moveBackAndForth(),
};
