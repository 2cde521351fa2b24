import { type Entry, kvMachineRules, type ServerRules, serverRules } from '../kvsrv/index.ts';
import { type ConfigNum, FIRST_NUM } from './config.ts';
import type { DeleteReply, FreezeReply, InstallReply, ShardView } from './contract.ts';

/** A group's state for one shard. */
export interface Shard extends ShardView {
  /** The shard's keys and values. Empty if this group does not hold the shard. */
  readonly entries: Map<string, Entry>;
  /** The pieces received so far, while a large shard is being transferred to this group. */
  readonly arriving?: Arriving;
}

/**
 * The pieces of a large shard that have arrived so far, and the number of the configuration that
 * assigns the shard to this group.
 */
export interface Arriving {
  readonly num: ConfigNum;
  readonly pieces: readonly string[];
}

/** The whole state of a group, read-only. */
export type Shards = readonly Shard[];

/** A group's protocol decisions, as pure functions. */
export interface GroupRules extends ServerRules {
  /** Returns true if the group may serve gets and puts for this shard. */
  mayServe(shard: Shard): boolean;
  judgeFreeze(shard: Shard, num: ConfigNum, all: Shards): FreezeReply['err'];
  /**
   * Decides whether to install a shard for configuration `num`. Returns `OK` to install it, `done`
   * if it was already installed for that configuration, and otherwise the error to reply with.
   */
  judgeInstall(shard: Shard, num: ConfigNum, all: Shards): InstallReply['err'] | 'done';
  judgeDelete(shard: Shard, num: ConfigNum, all: Shards): DeleteReply['err'];
  frozen(shard: Shard, num: ConfigNum): Shard;
  deleted(shard: Shard, num: ConfigNum): Shard;
  /** Serialises a shard's entries for transfer to another group. */
  stateOf(shard: Shard): string;
  entriesOf(state: string): Map<string, Entry>;
  snapshotOf(all: Shards): string;
  /** Restores the shards from a snapshot. `born` is the group's initial state. */
  shardsOf(snapshot: string, born: Shards): Shard[];
}

type Row = readonly [
  status: Shard['status'],
  num: ConfigNum,
  state: string,
  // The pieces of a large shard that have arrived so far. Present only during its transfer.
  ...arriving: Arriving[],
];

export const groupRules: GroupRules = {
  ...serverRules,

  // Do not serve a frozen shard. Its data is being copied to another group, which would miss any
  // write that this group still accepted.
  mayServe: ({ status }) => status === 'serving',

  // Compare `num` with the shard's own configuration number, and not with one for the whole group,
  // because a group's shards move independently. A repeated freeze succeeds, because a controller
  // retries after a lost reply or a crash.
  judgeFreeze({ status, num: seen }, num) {
    if (num < seen) return 'ErrOldConfig';
    if (status !== 'absent') return 'OK';
    // If the shard was deleted for this configuration, the destination has already installed it.
    return num === seen ? 'ErrDeleted' : 'ErrWrongGroup';
  },

  // Installing twice for one configuration would overwrite the puts made since the first install.
  judgeInstall({ num: seen }, num) {
    if (num < seen) return 'ErrOldConfig';
    return num === seen ? 'done' : 'OK';
  },

  // Delete a shard only if it was frozen for configuration `num`. Otherwise this group may hold the
  // only copy of the data.
  judgeDelete({ status, num: seen }, num) {
    if (num < seen) return 'ErrOldConfig';
    return num === seen && status !== 'serving' ? 'OK' : 'ErrWrongGroup';
  },

  // Keep the entries, because this is the only copy until the shard is installed elsewhere.
  frozen: (shard, num) => ({ ...shard, status: 'frozen', num }),

  // Remember the deleted shard's configuration number, to reject stale requests for that shard.
  deleted: (_shard, num) => ({ status: 'absent', num, entries: new Map() }),

  stateOf: ({ entries }) => kvMachineRules.snapshotOf(entries),
  entriesOf: (state) => kvMachineRules.entriesOf(state),

  // Include each shard's status and configuration number in the snapshot. Without them, a restored
  // group would go back to the shards that it owned in the first configuration.
  snapshotOf: (all) =>
    JSON.stringify(
      all.map(({ status, num, entries, arriving }): Row => {
        const state = kvMachineRules.snapshotOf(entries);
        return arriving === undefined ? [status, num, state] : [status, num, state, arriving];
      }),
    ),
  shardsOf: (snapshot) =>
    (JSON.parse(snapshot) as Row[]).map(([status, num, state, arriving]) => ({
      status,
      num,
      entries: kvMachineRules.entriesOf(state),
      ...(arriving === undefined ? {} : { arriving }),
    })),
};

/** Returns a group's initial shards, before it has applied any request. */
export function initialShards(shards: number, owned: readonly number[]): Shard[] {
  return Array.from({ length: shards }, (_, i) =>
    owned.includes(i)
      ? { status: 'serving', num: FIRST_NUM, entries: new Map() }
      : { status: 'absent', num: 0, entries: new Map() },
  );
}
