import {
  handlersOf,
  type ClerkOptions,
  type KvClerk,
  type KvLayers,
  makeKvClerk,
  makeKvServer,
  makeReplicatedKvClerk,
  makeReplicatedKvServer,
  type ReplicatedKvLayers,
} from '../../kvsrv/index.ts';
import { makeRaft, makeRsm } from '../../raft/index.ts';
import {
  type ChangeResult,
  FIRST_NUM,
  type Gid,
  type GroupClerk,
  makeGroupClerk,
  makeShardClerk,
  makeShardCtrler,
  makeShardGroup,
  type ShardConfig,
  type ShardCtrler,
  type ShardGroup,
  type ShardLayers,
  SHARDS,
} from '../../shardkv/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { recordedClerk } from '../../harness/workload/versioned-kv.ts';
import { ClerkGuard } from '../lab2-kv/clerk-guard.ts';
import { type Booted, Replicas } from '../lab4-kvraft/replicas.ts';
import { Acknowledged } from './acknowledged-puts.ts';
import { Moves } from './shard-moves.ts';
import { FirstConfigGate } from './first-config.ts';
import { Ownership } from './ownership.ts';
import type { StepsUnderWay } from './ctrler-steps.ts';
import { ShardTimeline } from './shard-timeline.ts';

/** The layers of lab 5, and those that keep the configurations. */
export type Lab5Layers = ShardLayers &
  Pick<KvLayers, 'makeKvServer' | 'makeKvClerk'> &
  Pick<ReplicatedKvLayers, 'makeReplicatedKvServer' | 'makeReplicatedKvClerk'>;

/** Our implementation of lab 5. */
export const shardLayers: Lab5Layers = {
  makeRaft,
  makeRsm,
  makeShardGroup,
  makeGroupClerk,
  makeShardCtrler,
  makeShardClerk,
  makeKvServer,
  makeKvClerk,
  makeReplicatedKvServer,
  makeReplicatedKvClerk,
};

/** The group that owns all shards at first. */
export const FIRST_GID: Gid = 1;

/** Servers of a group. */
export const GROUP_SIZE = 3;

/** The servers that keep the configurations: in the lab there is one. */
const STORE = 'store';
export const STORE_SERVER: string = `${STORE}.s0`;

/** Where configurations can be: on the server of lab 2, or on those of lab 4. */
export const STORES = ['single', 'replicated'] as const;

export interface ClusterOptions {
  /** See {@link RsmHost.maxRaftState}. Default: small, so that groups restart from snapshots. */
  readonly maxRaftState?: number;
  /** Default: {@link SHARDS}. */
  readonly shards?: number;
  /** Groups at first. Default: one. */
  readonly groups?: number;
  /** Servers of each group. Default: {@link GROUP_SIZE}. */
  readonly servers?: number;
  /** Where configurations are: on the one server of lab 2, or on the three of lab 4. */
  readonly store?: (typeof STORES)[number];
  /** Whether to look at the shards of groups that show them. Default: yes. */
  readonly view?: boolean;
  /** Whether to look into Raft and the state machines of groups. Default: yes. */
  readonly looksBelow?: boolean;
}

const USUAL: Required<ClusterOptions> = {
  // A few dozen small requests.
  maxRaftState: 2000,
  shards: SHARDS,
  groups: 1,
  servers: GROUP_SIZE,
  store: 'single',
  view: true,
  looksBelow: true,
};

/** A change that was asked for, and what was answered. */
export interface Attempt {
  /** What was asked for, or what a service that chooses by itself has made of it. */
  readonly config: ShardConfig;
  readonly result: ChangeResult;
}

/** The servers of a group. */
export type GroupReplicas = Replicas<ShardGroup>;

/** Groups, the store of configurations, and the clerks of both; ownership of shards is judged. */
export class ShardCluster {
  readonly t: Tester<unknown, Lab5Layers>;
  readonly shards: number;
  readonly ownership: Ownership;
  readonly moves: Moves;
  readonly groups: Map<Gid, GroupReplicas> = new Map();
  private readonly firstConfigGate = new FirstConfigGate();
  private readonly acknowledged: Acknowledged;
  private readonly options: Required<ClusterOptions>;
  private readonly store: readonly string[];
  /** Undefined = one server of lab 2. */
  private readonly replicas: Replicas<Booted> | undefined;

  constructor(t: Tester<unknown, Lab5Layers>, options: ClusterOptions = {}) {
    this.t = t;
    this.options = { ...USUAL, ...options };
    const { groups, store } = this.options;
    this.shards = this.options.shards;
    const timeline = new ShardTimeline(t, this.shards);
    this.acknowledged = new Acknowledged(t, this.shards);
    this.moves = new Moves(t);
    this.ownership = new Ownership(t, this.acknowledged, (gid, shard, now, before) => {
      timeline.changed(gid, shard, now, before);
      if (now.status === 'serving') this.moves.add(gid, shard, now.num);
    });
    this.replicas = store === 'replicated' ? this.addReplicatedStore() : undefined;
    this.store = this.replicas?.ids ?? [STORE_SERVER];
    if (this.replicas === undefined) {
      t.addNode(STORE_SERVER, (env) => env.serve(handlersOf(t.layers(env).makeKvServer(env))));
    }
    for (let gid = FIRST_GID; gid < FIRST_GID + groups; gid++) this.addGroup(gid);
  }

  /**
   * Start the servers of a group. All but the first one have no shards yet.
   * @param name what their names begin with. Default: `g1`, `g2`, ...
   */
  addGroup(gid: Gid, name: string = `g${gid}`): void {
    const { t, ownership, shards, store } = this;
    const { servers, view: isOpen, looksBelow, maxRaftState } = this.options;
    const owned = gid === FIRST_GID ? Array.from({ length: shards }, (_, i) => i) : [];
    for (const shard of owned) this.moves.add(gid, shard, FIRST_NUM);
    const { isSynchronous = false } = t.declaredLayers().makeShardGroup;
    const group = new Replicas<ShardGroup>(t, {
      group: name,
      servers,
      view: looksBelow,
      maxRaftState,
      isSynchronous,
      boot(env, host) {
        let server: ShardGroup | undefined = undefined;
        const view = () => (isOpen ? server?.view?.() : undefined);
        const judged = ownership.judged(gid, host.makeRsm, view);
        const born = { gid, shards, owned, store };
        server = t.layers(env).makeShardGroup(env, { ...host, makeRsm: judged, ...born });
        return server;
      },
    });
    this.groups.set(gid, group);
  }

  /** The servers of a group that has left end for good, and others get its gid. */
  replaceGroup(gid: Gid): void {
    const { ids } = this.group(gid);
    this.group(gid).shutDown();
    this.ownership.forget(gid);
    // `g2.s0` was of the first group of this gid, `g2+.s0` of the second one.
    this.addGroup(gid, `${ids[0]!.split('.')[0]!}+`);
  }

  /** @throws Error if there is no such group */
  group(gid: Gid): GroupReplicas {
    const group = this.groups.get(gid);
    if (group === undefined) throw new Error(`there is no group ${gid}`);
    return group;
  }

  /** Servers of groups, as a configuration names them. */
  serversOf(...gids: readonly Gid[]): ShardConfig['groups'] {
    return Object.fromEntries(gids.map((gid) => [gid, this.group(gid).ids]));
  }

  /** The first group owns all shards. */
  firstConfig(): ShardConfig {
    const shards = Array.from({ length: this.shards }, () => FIRST_GID);
    return { num: FIRST_NUM, shards, groups: this.serversOf(FIRST_GID) };
  }

  /** The leader of the store; undefined = there is none. */
  storeLeader(): string | undefined {
    return this.replicas === undefined ? STORE_SERVER : this.replicas.knownLeader();
  }

  /**
   * A controller of the implementation under test.
   * @param underWay watches what it asks groups for
   */
  ctrler(env: Env, underWay?: StepsUnderWay): ShardCtrler {
    const { makeShardCtrler: make, makeGroupClerk: makeGroup } = this.t.layers(env);
    const ctrler = make(env, this.storeClerk(env), (gid, servers) => {
      const peers = servers.map((id) => env.peer(id));
      const clerk = this.moves.heard(gid, makeGroup(env, peers));
      return underWay?.watched(clerk) ?? clerk;
    });
    return make.needsFirstConfig === true ? this.firstConfigGate.ctrler(env, ctrler) : ctrler;
  }

  /** A clerk of the implementation under test, recorded, and whose requests are watched. */
  clerk(env: Env, options: ClerkOptions = {}): KvClerk {
    const guard = new ClerkGuard(this.t, env);
    const { makeShardClerk: make, makeGroupClerk: makeGroup } = this.t.layers(env);
    const groups = (_gid: Gid, servers: readonly string[]): GroupClerk =>
      makeGroup(
        env,
        servers.map((id) => guard.peer(env.peer(id))),
      );
    const made = make(env, this.ctrler(env), groups, options);
    const isGated = this.t.layers(env).makeShardCtrler.needsFirstConfig === true;
    const clerk = guard.clerk(isGated ? this.firstConfigGate.clerk(env, made) : made);
    return recordedClerk(this.t, env, clerk, (...put) => this.acknowledged.add(...put));
  }

  /**
   * Ask every group something: a new leader commits entries of earlier terms only with one of its
   * own (Raft §5.4.2), and clients ask nothing of groups without shards.
   */
  async askAll(env: Env): Promise<void> {
    const { makeGroupClerk: make } = this.t.layers(env);
    for (const { ids } of this.groups.values()) {
      const peers = ids.map((id) => env.peer(id));
      await make(env, peers).get('');
    }
  }

  /** Does a service choose who owns what? See {@link MakeShardCtrler}. */
  get choosesOwners(): boolean {
    return this.t.declaredLayers().makeShardCtrler.choosesOwners === true;
  }

  /** Let a controller make a change. */
  async change(ctrler: ShardCtrler, config: ShardConfig): Promise<Attempt> {
    const result = await ctrler.changeConfigTo(config);
    const isAsked = result.err !== 'OK' || !this.choosesOwners;
    return { result, config: isAsked ? config : await ctrler.query() };
  }

  private storeClerk(env: Env): KvClerk {
    const layers = this.t.layers(env);
    const peers = this.store.map((id) => env.peer(id));
    return this.replicas === undefined
      ? layers.makeKvClerk(env, peers[0]!)
      : layers.makeReplicatedKvClerk(env, peers);
  }

  private addReplicatedStore(): Replicas<Booted> {
    const { t } = this;
    const { isSynchronous = false } = t.declaredLayers().makeReplicatedKvServer;
    return new Replicas<Booted>(t, {
      group: STORE,
      servers: GROUP_SIZE,
      maxRaftState: this.options.maxRaftState,
      isSynchronous,
      boot: (env, host) => t.layers(env).makeReplicatedKvServer(env, host),
    });
  }
}
