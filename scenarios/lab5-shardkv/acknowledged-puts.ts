import type { Version } from '../../kvsrv/index.ts';
import { shardOf, type ShardView } from '../../shardkv/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

/**
 * Checks that at least one group holds the data of every acknowledged put at all times. A final
 * read would not be enough, because a controller could restore lost data from its own memory.
 */
export class Acknowledged {
  private readonly t: Pick<Tester<unknown, unknown>, 'expect'>;
  /** For each shard, the last acknowledged version of each key. */
  private readonly versions: readonly Map<string, Version>[];

  /** @param shards number of shards */
  constructor(t: Pick<Tester<unknown, unknown>, 'expect'>, shards: number) {
    this.t = t;
    this.versions = Array.from({ length: shards }, () => new Map<string, Version>());
  }

  add(key: string, version: Version): void {
    const versions = this.versions[shardOf(key, this.versions.length)]!;
    if (version > (versions.get(key) ?? 0)) versions.set(key, version);
  }

  /**
   * Checks a shard after a change that may have lost data.
   * @param holders the shard's copies in all groups. The check is skipped if one hides its entries.
   * @param what describes the change for the failure message
   */
  judge(shard: number, holders: readonly ShardView[], what: () => string): void {
    if (holders.some(({ entries }) => entries === undefined)) return;
    for (const [key, version] of this.versions[shard]!) {
      const isKept = holders.some(({ entries }) => (entries!.get(key)?.version ?? 0) >= version);
      this.t.expect('what is acknowledged is kept', isKept, () => ({
        kind: `${what()}: version ${version} of ${key} was acknowledged, and no group has it`,
        message:
          `no group stores version ${version} of ${key}, although that put was acknowledged ` +
          `(${what()})`,
      }));
    }
  }
}
