import type { Gid } from '../../../shardkv/index.ts';
import { FIRST_GID, GROUP_SIZE } from '../cluster.ts';
import { addGroups, begin, keys, type ScriptedTest, type ScriptRun } from '../scripted.ts';

/** Length of each value that the test stores, in characters. */
const LENGTH = 1000;

/**
 * A snapshot threshold of 1 byte. Servers then take a snapshot after every request, so a deleted
 * shard disappears from their disks immediately.
 */
const MAX_RAFT_STATE = 1;

/** Allowed overhead per key, in bytes: the key itself, its version and delimiters. */
const OVERHEAD_PER_KEY = 40;
/** Allowed overhead per server, in bytes: its shards' configuration numbers and recent requests. */
const OVERHEAD_PER_SERVER = 1000;

/** Time allowed for followers to apply the last change, in ms. */
const CATCH_UP_MS = 500;

/** Number of times that each group leaves and rejoins. */
const ROUNDS = 2;

/**
 * Checks that groups delete the shards that have moved away. All disks together may hold only three
 * copies of the data: one for each server of the group that owns a shard.
 */
export const deletionBound: ScriptedTest = {
  name: 'shardkv/deletion-bound',
  description: 'shards move repeatedly, and total disk usage stays at three copies of the data',
  maxRaftState: MAX_RAFT_STATE,
  atLeast: { changes: 13, 'shards moved': 40, 'snapshots taken': 400, 'sizes checked': 14 },
  async script(run) {
    const { ctrler, client } = await begin(run, LENGTH);
    const gids = [FIRST_GID, ...addGroups(run, 2)];
    await ctrler.join(...gids.slice(1));
    await checkSizes(run, gids);
    for (let round = 0; round < ROUNDS; round++) {
      for (const gid of gids) {
        if (run.t.skips(`round ${round + 1} of group ${gid}`)) continue;
        await ctrler.leave(gid);
        await checkSizes(run, gids, gid);
        await ctrler.join(gid);
        await checkSizes(run, gids);
      }
    }
    for (const gid of gids) run.cluster.group(gid).restart();
    await checkSizes(run, gids);
    await client.checkAll(LENGTH);
  },
};

/**
 * Checks the total size of all groups' persisted state. If `gone` is set, also checks that this
 * group, which has left, stores almost nothing.
 */
async function checkSizes(run: ScriptRun, gids: readonly Gid[], gone?: Gid): Promise<void> {
  const { t, cluster } = run;
  // Send new requests to every group. Applying them makes each server take a fresh snapshot, which
  // omits the deleted shards.
  t.addClient(`asker at ${t.now()}`, async (env) => {
    await cluster.askAll(env);
    await cluster.askAll(env);
  });
  await t.clientsDone();
  await t.sleep(CATCH_UP_MS);
  const sizes = gids.map((gid) => cluster.group(gid).totalSize());
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const servers = gids.length * GROUP_SIZE;
  const copies = GROUP_SIZE * keys.length * (LENGTH + OVERHEAD_PER_KEY);
  const most = copies + servers * OVERHEAD_PER_SERVER;
  t.count('sizes checked');
  t.expectWithin('moved shards are deleted', total <= most, () => {
    const each = sizes.map((size, i) => `${size} of group ${gids[i]}`).join(', ');
    return {
      subject: { node: gids.flatMap((gid) => cluster.group(gid).ids) },
      kind: `${total} bytes on all disks, ${most} are allowed: ${each}`,
      message:
        `the disks store ${total} bytes in total ` +
        `(${sizes.map((size, i) => `group ${gids[i]}: ${size}`).join(', ')}), but the limit ` +
        `is ${most}`,
    };
  });
  if (gone === undefined) return;
  const size = cluster.group(gone).totalSize();
  t.expectWithin(
    'a group that owns no shards stores no shard data',
    size <= GROUP_SIZE * OVERHEAD_PER_SERVER,
    () => ({
      subject: { node: cluster.group(gone).ids },
      kind: `group ${gone} has left, and has ${size} bytes on its disks`,
      message: `group ${gone} has left and owns no shards, but still stores ${size} bytes on disk`,
    }),
  );
}
