import type {
  ClerkOptions,
  GetArgs,
  GetReply,
  KvClerk,
  PutArgs,
  PutReply,
  ReplicatedKvHost,
  TooLarge,
  Version,
  WrongLeader,
} from '../kvsrv/index.ts';
import type { RaftLayers, RsmLayers, ServerState } from '../raft/index.ts';
import type { Env, Peer } from '../sim/index.ts';
import type { ConfigNum, Gid, ShardConfig } from './config.ts';

/**
 * The interfaces of lab 5: replica groups that each own some shards, a controller that moves shards
 * between them, and a clerk that finds the right group.
 */

/** The group does not serve this key's shard, because the shard has moved or is moving. */
export interface WrongGroup {
  readonly err: 'ErrWrongGroup';
}

/**
 * A group's reply to a stale request to move a shard: the group has already seen a newer
 * configuration number for that shard.
 */
export interface OldConfig {
  readonly err: 'ErrOldConfig';
  /** The newest configuration number that the group has seen for this shard. */
  readonly num: ConfigNum;
}

/** The arguments of a request that a group stop serving a shard and return the shard's data. */
export interface FreezeArgs {
  readonly shard: number;
  /** The number of the configuration that assigns the shard to its new owner. */
  readonly num: ConfigNum;
}

/** A group's reply to a request to freeze a shard: the shard's data, or an error. */
export type FreezeReply =
  /**
   * The group has frozen the shard and stopped serving it. `state` is the shard's data, which the
   * controller sends to the new owner in {@link InstallArgs}.
   */
  | { readonly err: 'OK'; readonly state: string }
  /** The shard was already frozen, moved and deleted for this configuration. */
  | { readonly err: 'ErrDeleted' }
  | OldConfig
  /** This group does not have the shard. A correct controller never gets this reply. */
  | WrongGroup;

/** The arguments of a request to install a shard's data at its new group. */
export interface InstallArgs {
  readonly shard: number;
  /** The shard's serialised data, or one piece of that data if {@link part} is set. */
  readonly state: string;
  readonly num: ConfigNum;
  /** Set if the state is too large for one log entry and is sent in several pieces. */
  readonly part?: Part;
}

/**
 * The position of one piece of a large shard. `index` starts at 0, and `of` is the total number of
 * pieces. Pieces are sent in order and may be repeated.
 */
export interface Part {
  readonly index: number;
  readonly of: number;
}

/** A group's reply to a request to install a shard. */
export type InstallReply = { readonly err: 'OK' } | OldConfig | WrongGroup;

/** The arguments of a request that a shard's old group delete its copy after a move. */
export interface DeleteArgs {
  readonly shard: number;
  readonly num: ConfigNum;
}

/** A group's reply to a request to delete a shard. */
export type DeleteReply = { readonly err: 'OK' } | OldConfig | WrongGroup;

/**
 * The errors that a group's server may return for any request: not the leader, or request too
 * large.
 */
export type Refused = WrongLeader | TooLarge;

/** One group's state for one shard, as exposed to invariant checks and to the viewer. */
export interface ShardView {
  readonly status: 'serving' | 'frozen' | 'absent';
  /** The largest configuration number that the group has seen for this shard, or 0 if none. */
  readonly num: ConfigNum;
  /**
   * The shard's keys and their versions. If a group provides them, the test harness checks that no
   * acknowledged write is lost.
   */
  readonly entries?: ReadonlyMap<string, { readonly version: Version }>;
}

/**
 * A live view of a group's shards on one server. If the server crashes, the view keeps the state
 * from just before the crash.
 */
export interface GroupView {
  /**
   * An optional counter of the changes to any shard's status or configuration number. It saves the
   * checks from comparing all shards after each request.
   */
  readonly changes?: number;
  readonly shards: readonly ShardView[];
}

/**
 * One running server of a shard group: its RPC handlers, and the methods that the harness calls.
 */
export interface ShardGroup {
  readonly handlers: Readonly<Record<string, (args: never) => unknown>> & {
    get(args: GetArgs): unknown;
    put(args: PutArgs): unknown;
    freezeShard(args: FreezeArgs): unknown;
    installShard(args: InstallArgs): unknown;
    deleteShard(args: DeleteArgs): unknown;
  };
  /** Returns the server's term and whether it is the leader, for tests that target the leader. */
  getState(): ServerState;
  /**
   * Returns the server's shards, so that invariants can check them and the viewer can show them.
   */
  view?(): GroupView;
}

/** A group server's settings, and the factories for its Raft and its replicated state machine. */
export interface ShardGroupHost extends ReplicatedKvHost {
  readonly gid: Gid;
  /** Total number of shards. */
  readonly shards: number;
  /** The shards that the group owns in the first configuration. */
  readonly owned: readonly number[];
  /**
   * The addresses of the servers that store the configurations, for groups that read them directly.
   */
  readonly store?: readonly string[];
}

/** Creates one server of a replica group in the sharded key/value service of lab 5. */
export interface MakeShardGroup {
  (env: Env, host: ShardGroupHost): ShardGroup;
  /**
   * True if the server's own code never creates promises. If its Raft and its replicated state
   * machine do not either, the simulator can run the server many times faster.
   */
  readonly isSynchronous?: boolean;
  /** The number of shards, if it is a constant of the implementation. Default: any number. */
  readonly shards?: number | undefined;
  /**
   * True if each operation may take a whole heartbeat interval. The course's lab 5 allows that, so
   * the scenarios then extend their time limits. Default: false.
   */
  readonly mayCommitSlowly?: boolean;
  /** See {@link MakeRsm.mayWaitForIndex}. Default: the value of the replicated state machine. */
  readonly mayWaitForIndex?: boolean;
}

/** The outcome of a request to a group, including its retries. */
export interface Tried<R> {
  /** The leader's reply, or undefined if the clerk gave up before it got one. */
  readonly reply: R | undefined;
  /** Number of requests sent. */
  readonly sent: number;
  /**
   * The number of attempts that failed with an unknown outcome. Each may have been executed, or may
   * still be executed later.
   */
  readonly failed: number;
}

/**
 * Called after each failed attempt, with the number of attempts so far. Returns true to give up.
 */
export type GivesUp = (sent: number) => boolean;

/** A client of one group. It finds the leader and counts the attempts whose outcome is unknown. */
export interface GroupClerk {
  get(key: string, givesUp?: GivesUp): Promise<Tried<GetReply | WrongGroup>>;
  put(args: PutArgs, givesUp?: GivesUp): Promise<Tried<PutReply | WrongGroup>>;
  freezeShard(args: FreezeArgs, givesUp?: GivesUp): Promise<Tried<FreezeReply>>;
  installShard(args: InstallArgs, givesUp?: GivesUp): Promise<Tried<InstallReply>>;
  deleteShard(args: DeleteArgs, givesUp?: GivesUp): Promise<Tried<DeleteReply>>;
}

/**
 * Creates the clerk for a group. Its requests reject with `CommandTooLarge` if they do not fit in a
 * log entry, and with `RangeError` if the group replies `ErrInvalid`, as to an unknown shard.
 */
export type MakeGroupClerk = (env: Env, servers: readonly Peer[]) => GroupClerk;

/** Creates a clerk for a group. Keep the clerk if it should remember the group's leader. */
export type GroupClerks = (gid: Gid, servers: readonly string[]) => GroupClerk;

/** The outcome of a configuration change. */
export type ChangeResult =
  | {
      readonly err: 'OK';
      /**
       * True if the harness had to infer this result, because the controller returned none.
       * Controllers written in Go never return a result.
       */
      readonly isUntold?: boolean;
    }
  /** Nothing was changed, because the requested configuration's number is not the next free one. */
  | { readonly err: 'ErrTaken'; readonly reason: string }
  /**
   * It is unknown whether the requested configuration ever took effect, because a later
   * configuration is already current.
   */
  | {
      readonly err: 'ErrMaybe';
      /**
       * True if the outcome is unknown only because the controller returned no result. Controllers
       * written in Go never return one.
       */
      readonly isUntold?: boolean;
    };

/**
 * The shard controller, which moves shards between groups. It keeps all its state in a separate
 * key/value service, so it can crash at any time.
 */
export interface ShardCtrler {
  /** Installs the first configuration, unless one already exists. */
  initConfig(config: ShardConfig): Promise<void>;
  /** Returns the current configuration, waiting for the first one if necessary. */
  query(): Promise<ShardConfig>;
  /**
   * Returns the configuration that shards are being moved to, or undefined if no change is pending.
   * The method is optional because the course's controller in Go lacks it. A clerk in TypeScript
   * needs it to find a shard that has moved during an unfinished change (`shardkv/half-moved`).
   */
  queryNext?(): Promise<ShardConfig | undefined>;
  /**
   * Moves shards until `config` is the current configuration. `config.num` must be one more than
   * the current number. Returns once any controller has completed the change, or once the change
   * can never complete.
   * @throws InvalidConfig if the configuration is malformed
   */
  changeConfigTo(config: ShardConfig): Promise<ChangeResult>;
  /**
   * Finishes a change that another controller left incomplete.
   * @returns true if there was such a change
   */
  initController(): Promise<boolean>;
  /**
   * Sets the listener for the node's requests other than gets and puts. Only the adapter for Go
   * defines it, because a controller in Go has its own connections to the groups.
   */
  readonly onRequest?: ((listener: CtrlerRequestListener) => void) | undefined;
}

/** Takes a request of a controller in Go, and returns the function that takes its reply. */
export type CtrlerRequestListener = (
  server: string,
  method: string,
  args: Readonly<Record<string, unknown>>,
) => (reply: Readonly<Record<string, unknown>>) => void;

/**
 * Creates a controller.
 * @param store the key/value service from lab 2 or lab 4 that stores the configurations
 */
export interface MakeShardCtrler {
  (env: Env, store: KvClerk, groups: GroupClerks): ShardCtrler;
  /**
   * True if the controller decides which group owns each shard, as in the lab up to 2024. Clients
   * then only ask for groups to join or leave. Those requests carry no configuration number, so the
   * controller cannot reject a delayed one.
   */
  readonly choosesOwners?: boolean;
  /** True if clerks and controllers must not be used before `initConfig` has returned. */
  readonly needsFirstConfig?: boolean;
}

/**
 * Creates a clerk that sends each request to the group that owns the key.
 * @param directory provides the current and the pending configuration
 */
export type MakeShardClerk = (
  env: Env,
  directory: Pick<ShardCtrler, 'query' | 'queryNext'>,
  groups: GroupClerks,
  options?: ClerkOptions,
) => KvClerk;

/** The factories of lab 5 that a user can replace. A user's file may export any of them. */
export interface ShardLayers extends RaftLayers, RsmLayers {
  readonly makeShardGroup: MakeShardGroup;
  readonly makeGroupClerk: MakeGroupClerk;
  readonly makeShardCtrler: MakeShardCtrler;
  readonly makeShardClerk: MakeShardClerk;
}
