import { TESTER } from '../../../framework/harness/run/scenario-tester.ts';
import {
  RPC_FAULTS,
  RpcFaults,
  type RpcTarget,
} from '../../../framework/authoring/workload/rpc-faults.ts';
import { type Gid, ownerOf, type ShardConfig } from '../../../shardkv/index.ts';
import type { SentMessage } from '../../../sim/index.ts';
import { FIRST_GID } from '../cluster.ts';
import {
  addGroup,
  keys,
  ScriptedClient,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
} from '../scripted.ts';
import { withKeyMoved } from './interrupted-moves.ts';

const OUTAGE_MS = 20_000;

/** In each round, a client writes a key while the key's shard moves to the other of two groups. */
class MoveRounds {
  private readonly run: ScriptRun;
  private readonly gids: readonly [Gid, Gid];
  private readonly client: ScriptedClient;
  private ctrler: ScriptedCtrler;
  private ctrlers = 1;
  private abandonChange = (): void => {};
  private movingKey = '';
  private version = 0;
  private rounds = 0;
  private leaderIndex = 0;
  private followers: readonly string[] = [];

  constructor(run: ScriptRun) {
    this.run = run;
    this.gids = [FIRST_GID, addGroup(run)];
    this.client = new ScriptedClient(run, 'client');
    this.ctrler = new ScriptedCtrler(run, 'ctrler1');
  }

  async tryAll(): Promise<void> {
    const { t, cluster } = this.run;
    await this.ctrler.initConfig(cluster.firstConfig());
    let config = await this.ctrler.join(this.gids[1]);
    const keyOf = (gid: Gid): string =>
      keys.find((key) => ownerOf(config, key) === gid) ?? keys[0]!;
    const stayingKey = keyOf(FIRST_GID);
    this.movingKey = keyOf(this.gids[1]);
    for (const key of [stayingKey, this.movingKey]) await this.client.put(key, 'first', 0);
    const reader = new ScriptedClient(this.run, 'reader');
    const audit = async (): Promise<void> => {
      const elections = this.gids.map((gid) => cluster.group(gid).elect(this.leaderIndex));
      this.followers = (await Promise.all(elections)).flat();
      config = await this.ctrler.query();
      // A clerk with an old configuration could still find a shard that has failed to move.
      t.restart(reader.id);
      for (const key of [stayingKey, this.movingKey]) await reader.get(key);
      this.version = (await this.client.get(this.movingKey)).version;
    };
    const faults = new RpcFaults(t, (request) => this.targetOf(request));
    // A clerk takes other paths if followers reject it first. The order in which it tries the
    // servers is unknown, so its RPCs meet every fault under every leader.
    for (const index of cluster.group(FIRST_GID).ids.keys()) {
      this.leaderIndex = index;
      await audit();
      await faults.inRounds(() => this.writeAndMove(config), audit);
    }
  }

  private async writeAndMove(config: ShardConfig): Promise<void> {
    const { client, movingKey } = this;
    await Promise.all([
      client.put(movingKey, `round ${this.rounds++}`, this.version),
      this.move(config),
    ]);
    // In editions where the groups move the shards, this waits for the move.
    await client.get(movingKey);
  }

  /** A controller may give up a change. Its successor must then complete the started moves. */
  private async move(config: ShardConfig): Promise<void> {
    const { t, cluster } = this.run;
    const next = withKeyMoved(cluster, config, this.movingKey, this.gids);
    const abandoned = new Promise<undefined>((resolve) => {
      this.abandonChange = () =>
        t.world.machine(TESTER).currentIncarnation?.wake(() => resolve(undefined));
    });
    const attempt = await Promise.race([this.ctrler.tryTo(() => next), abandoned]);
    if (attempt?.result.err === 'OK') return;
    // To the other nodes, a permanent pause is a crash.
    t.inject({ kind: 'pause', node: this.ctrler.id });
    this.ctrler = new ScriptedCtrler(this.run, `ctrler${++this.ctrlers}`);
    await this.ctrler.recover();
  }

  private targetOf({ from, to }: SentMessage): RpcTarget | undefined {
    const { cluster } = this.run;
    // The RPCs within a group or the store are Raft's, which lab 3 tests.
    if (from.split('.')[0] === to.split('.')[0]) return undefined;
    // A fault on a call that a follower rejects would be wasted.
    if (this.followers.includes(to)) return undefined;
    const servers = this.gids.map((gid) => cluster.group(gid).ids).find((ids) => ids.includes(to));
    // `shardkv/long-outage` cuts off clients for much longer.
    if (from === this.client.id) return { servers };
    // The other RPCs are tried under one leader only, because their outages take long.
    if (this.leaderIndex > 0) return undefined;
    const canCrash = from === this.ctrler.id && !cluster.choosesOwners;
    return { servers, outageMs: OUTAGE_MS, crashCaller: canCrash ? this.abandonChange : undefined };
  }
}

export const eachRpc: ScriptedTest = {
  name: 'shardkv/each-rpc',
  description: 'each kind of RPC of a put and a move meets a crash, a lost reply and an outage',
  atLeast: { [RPC_FAULTS]: 8 },
  // Calls fail quickly, so that an outage also exhausts a loop that counts its tries.
  network: { disconnectedMs: [10, 30] },
  script: (run) => new MoveRounds(run).tryAll(),
};
