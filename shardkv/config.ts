/** Shard configurations, which say which group serves each shard. Plain data and pure functions. */

import { fnv1a } from '../sim/index.ts';

/** The id of a replica group, starting at 1. */
export type Gid = number;

/** Number of a configuration: the first one is 1, and each change adds 1. */
export type ConfigNum = number;

/** A numbered configuration, which assigns shards to groups and lists each group's servers. */
export interface ShardConfig {
  readonly num: ConfigNum;
  /** The group that owns each shard, by shard number. */
  readonly shards: readonly Gid[];
  /** The server addresses of each group, in the same order as in that group's Raft peer list. */
  readonly groups: Readonly<Record<Gid, readonly string[]>>;
}

/** Number of the first configuration. */
export const FIRST_NUM: ConfigNum = 1;

/** The default number of shards, as in the lab. */
export const SHARDS = 12;

export class InvalidConfig extends RangeError {
  override readonly name = 'InvalidConfig';
}

/** Returns a key's shard. It hashes the key's bytes, like `Key2Shard` in the MIT 6.5840 labs. */
export function shardOf(key: string, shards: number): number {
  return fnv1a(key) % shards;
}

/** Returns the group that owns a key's shard. */
export function ownerOf(config: ShardConfig, key: string): Gid {
  return config.shards[shardOf(key, config.shards.length)]!;
}

/** Returns the group ids in ascending order, which is how JavaScript orders integer keys. */
export function gidsOf({ groups }: Pick<ShardConfig, 'groups'>): Gid[] {
  return Object.keys(groups).map(Number);
}

/**
 * Validates a configuration.
 * @throws InvalidConfig for an invalid number, a shard without an owner, an unknown owner, or a
 * group without servers
 */
export function checkConfig(config: ShardConfig): void {
  const { num, shards, groups } = config;
  const reject = (reason: string): never => {
    throw new InvalidConfig(`configuration ${String(num)}: ${reason}`);
  };
  if (!Number.isSafeInteger(num) || num < FIRST_NUM) {
    reject(`the number must be an integer of at least ${FIRST_NUM}`);
  }
  if (shards.length === 0) reject('it has no shards');
  for (const gid of gidsOf(config)) {
    if (!Number.isSafeInteger(gid) || gid < 1) {
      reject(`group id ${gid} is not a positive integer`);
    }
    if (groups[gid]!.length === 0) reject(`group ${gid} has no servers`);
  }
  // Loop by index, so that a hole in the array is reported as a shard without an owner.
  for (let shard = 0; shard < shards.length; shard++) {
    const gid = shards[shard];
    if (gid === undefined || gid === 0) reject(`shard ${shard} has no owner`);
    else if (!(gid in groups)) reject(`shard ${shard} belongs to group ${gid}, which is missing`);
  }
}

/** Serialises a configuration to JSON for storage. Equal configurations give equal strings. */
export function configText({ num, shards, groups }: ShardConfig): string {
  // Integer keys are serialised in ascending order, regardless of insertion order.
  return JSON.stringify({ num, shards, groups: { ...groups } });
}

/** Parses a configuration from JSON. Throws on invalid JSON, but does not validate the fields. */
export function parseConfig(text: string): ShardConfig {
  return JSON.parse(text) as ShardConfig;
}
