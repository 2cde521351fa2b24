import { type Gid, gidsOf, joined, left, moved, type ShardConfig } from '../../../shardkv/index.ts';
import type { Random } from '../../../sim/index.ts';
import { FIRST_GID } from '../cluster.ts';
import { expectServed } from '../convergence.ts';
import { addGroups, begin, type ScriptedTest, type ScriptRun } from '../scripted.ts';
import { startWorkers } from '../workers.ts';

const GROUPS = 8;
const WORKERS = 5;
/** Number of random changes after all groups have joined. */
const CHANGES = 24;
/** Maximum number of groups that join or leave in one change. */
const AT_ONCE = 3;

export const joinLeaveMove: ScriptedTest = {
  name: 'shardkv/join-leave-move',
  description:
    'eight groups join, leave and are assigned shards explicitly, some of them concurrently',
  atLeast: {
    changes: 26,
    'groups joined': 12,
    'groups left': 6,
    'moved by hand': 3,
    'shards moved': 60,
    operations: 250,
    'shards used': 12,
  },
  async script(run) {
    const { t, cluster, ctrler, client } = await begin(run);
    const gids = [FIRST_GID, ...addGroups(run, GROUPS - 1)];
    const workers = startWorkers(run, WORKERS);
    const random = t.world.streams.stream('script');
    for (let i = 1; i < gids.length; i += AT_ONCE) {
      const joining = gids.slice(i, i + AT_ONCE);
      await ctrler.join(...joining);
      t.count('groups joined', joining.length);
    }
    for (let i = 0; i < CHANGES; i++) {
      expectServed(cluster, await ctrler.change((now) => drawChange(run, random, now, gids)));
    }
    await workers.stop();
    await client.checkAll();
  },
};

/** Draws the next configuration: some groups join, some groups leave, or one shard moves. */
function drawChange(
  { t, cluster }: ScriptRun,
  random: Random,
  now: ShardConfig,
  gids: readonly Gid[],
): ShardConfig {
  const inside = random.shuffle(gidsOf(now));
  const outside = random.shuffle(gids.filter((gid) => !inside.includes(gid)));
  const some = random.between(1, AT_ONCE);
  const what = random.pick(['join', 'leave', 'move'] as const);
  if (what === 'join' && outside.length > 0) {
    const joining = outside.slice(0, some);
    t.count('groups joined', joining.length);
    return joined(now, cluster.serversOf(...joining));
  }
  if (what === 'move' && inside.length > 1) {
    const shard = random.below(now.shards.length);
    const other = inside.find((gid) => gid !== now.shards[shard])!;
    t.count('moved by hand');
    return moved(now, shard, other);
  }
  // At least one group must remain.
  const leaving = inside.slice(0, Math.min(some, inside.length - 1));
  if (leaving.length === 0) return joined(now, cluster.serversOf(outside[0]!));
  t.count('groups left', leaving.length);
  return left(now, leaving);
}
