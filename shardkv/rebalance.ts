import { type Gid, gidsOf, type ShardConfig } from './config.ts';

/**
 * Spreads shards evenly over groups with as few moves as possible. The result is deterministic, so
 * all controllers agree: ties go to the lowest group id.
 *
 * @param shards the current owner of each shard; an owner that is not in `gids` counts as none
 * @param gids the groups, at least one
 * @returns the new owner of each shard; the groups' shard counts differ by at most one
 */
export function rebalance(shards: readonly Gid[], gids: readonly Gid[]): Gid[] {
  const owned = new Map<Gid, number[]>();
  for (const gid of gids.toSorted((a, b) => a - b)) owned.set(gid, []);
  if (owned.size === 0)
    throw new RangeError('cannot assign shards because the list of groups is empty');
  const orphans: number[] = [];
  for (const [shard, gid] of shards.entries()) (owned.get(gid) ?? orphans).push(shard);
  for (const shard of orphans) leastLoaded(owned).push(shard);
  for (;;) {
    const most = mostLoaded(owned);
    const least = leastLoaded(owned);
    if (most.length - least.length < 2) break;
    least.push(most.pop()!);
  }
  const owners = [...shards];
  for (const [gid, list] of owned) for (const shard of list) owners[shard] = gid;
  return owners;
}

function leastLoaded(owned: ReadonlyMap<Gid, number[]>): number[] {
  return [...owned.values()].reduce((least, list) => (list.length < least.length ? list : least));
}

function mostLoaded(owned: ReadonlyMap<Gid, number[]>): number[] {
  return [...owned.values()].reduce((most, list) => (list.length > most.length ? list : most));
}

/** Returns the next configuration, with groups added or moved to new addresses. */
export function joined(config: ShardConfig, groups: ShardConfig['groups']): ShardConfig {
  return rebalancedConfig(config, { ...config.groups, ...groups });
}

/** Returns the next configuration, without the given groups. At least one group must remain. */
export function left(config: ShardConfig, gids: readonly Gid[]): ShardConfig {
  const staying = Object.entries(config.groups).filter(([gid]) => !gids.includes(Number(gid)));
  return rebalancedConfig(config, Object.fromEntries(staying));
}

/** Returns the next configuration, with one shard assigned to `gid` and all others unchanged. */
export function moved(config: ShardConfig, shard: number, gid: Gid): ShardConfig {
  return { ...config, num: config.num + 1, shards: config.shards.with(shard, gid) };
}

function rebalancedConfig(
  { num, shards }: ShardConfig,
  groups: ShardConfig['groups'],
): ShardConfig {
  return { num: num + 1, shards: rebalance(shards, gidsOf({ groups })), groups };
}

export interface Move {
  readonly shard: number;
  readonly from: Gid;
  readonly to: Gid;
}

/** Returns the shard moves needed to get from one configuration to the next. */
export function movesBetween(before: ShardConfig, after: ShardConfig): Move[] {
  return after.shards.flatMap((to, shard) => {
    const from = before.shards[shard]!;
    return from === to ? [] : [{ shard, from, to }];
  });
}
