import { joined, MAX_VALUE, shardOf } from '../../../shardkv/index.ts';
import { addGroup, begin, movesTo, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/** Number of maximum-length values in one shard. Together they exceed the size of a log entry. */
const LONG_KEYS = 20;
/**
 * Range of the delay before the controller is cut off, in ms. It spans the shard's whole transfer.
 */
const CUT_OFF_MS = [20, 80] as const;
const MOVE_MS = 20_000;
const POLL_MS = 10;

export const longShard: ScriptedTest = {
  name: 'shardkv/long-shard',
  description:
    'a shard larger than a log entry moves, and its controller is partitioned during the ' +
    'transfer',
  // Use a high threshold, because snapshots that contain this shard are large.
  maxRaftState: 1_000_000,
  async script(run) {
    const { t, cluster, client } = await begin(run);
    const gid = addGroup(run);
    const old = new ScriptedCtrler(run, 'old');
    const { shard } = (await movesTo(run, old, gid))[0]!;
    const long = Array.from({ length: LONG_KEYS * cluster.shards * 2 }, (_, i) => `long${i}`)
      .filter((key) => shardOf(key, cluster.shards) === shard)
      .slice(0, LONG_KEYS);
    const valueOf = (key: string): string => key.padEnd(MAX_VALUE, '.');
    for (const key of long) await client.put(key, valueOf(key), 0);
    // Wait for the new group to elect a leader, since no shard can move before that.
    while ((await cluster.group(gid).leader()) === undefined) await t.sleep(POLL_MS);
    void old.tryTo((config) => joined(config, cluster.serversOf(gid)));
    await t.sleep(t.world.streams.stream('script').between(...CUT_OFF_MS));
    old.cutOff();
    const fresh = new ScriptedCtrler(run, 'new');
    await t.expectDone('a long shard moves', MOVE_MS, fresh.recover(), () => ({
      kind: `shard ${shard} has not moved, ${MOVE_MS} ms after a controller was cut off over it`,
      message:
        `the new controller did not finish moving shard ${shard} within ${MOVE_MS} ms after ` +
        'the old controller was partitioned during the transfer',
    }));
    for (const group of cluster.groups.values()) group.restart();
    for (const key of long) {
      const { value, version } = await client.get(key);
      t.expect('a long shard is whole', value === valueOf(key) && version === 1, () => {
        const got = `version ${version}, ${value.length} characters`;
        return {
          kind: `${key} was put once, and get answered ${got}`,
          message:
            `after its shard moved, a get of ${key} returned ${value.length} characters with ` +
            `version ${version}; expected the original ${valueOf(key).length} characters with ` +
            'version 1',
        };
      });
      t.count('long keys checked');
    }
    await client.checkAll();
  },
};
