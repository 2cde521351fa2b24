import { type Gid, gidsOf, joined, left, moved, type ShardConfig } from '../../../shardkv/index.ts';
import type { Random } from '../../../sim/index.ts';
import { FIRST_GID } from '../cluster.ts';
import { expectServed } from '../convergence.ts';
import {
  addGroups,
  keys,
  ScriptedClient,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
  type StartedRun,
} from '../scripted.ts';
import { startWorkers } from '../workers.ts';

const GROUPS = 8;
const WORKERS = 5;
/** Number of random changes after all groups have joined. */
const CHANGES = 24;
/** Maximum number of groups that join or leave in one change. */
const AT_ONCE = 3;
/** Number of groups that take part while the shards are empty, and of the times that one lags. */
const EARLY_GROUPS = 4;
const LAGS = 2;
/** Minimum and maximum number of changes that a lagging group misses. */
const MISSED = [2, 6] as const;
/** Deadline for reading all keys after a lagging group is back, in ms. */
const BACK_MS = 60_000;

export const joinLeaveMove: ScriptedTest = {
  name: 'shardkv/join-leave-move',
  description:
    'eight groups join, leave and are assigned empty and full shards, some after an outage',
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
    const { t, cluster, ctrler, client } = await beginWithEmptyMoves(run);
    const members = gidsOf(await ctrler.query());
    const gids = [...cluster.groups.keys(), ...addGroups(run, GROUPS - cluster.groups.size)];
    const outside = gids.filter((gid) => !members.includes(gid));
    const workers = startWorkers(run, WORKERS);
    const random = t.world.streams.stream('script');
    for (let i = 0; i < outside.length; i += AT_ONCE) {
      const joining = outside.slice(i, i + AT_ONCE);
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

/**
 * Like {@link begin}, but first moves the shards while they are empty. A group is down during
 * several of these changes, and joins as soon as it is back.
 */
async function beginWithEmptyMoves(run: ScriptRun): Promise<StartedRun> {
  const { t, cluster } = run;
  const [ctrler, client] = [new ScriptedCtrler(run, 'ctrler'), new ScriptedClient(run, 'client')];
  await ctrler.initConfig(cluster.firstConfig());
  const gids = [FIRST_GID, ...addGroups(run, EARLY_GROUPS - 1)];
  const random = t.world.streams.stream('empty moves');
  const readAll = async (): Promise<void> => {
    for (const key of keys) await client.get(key);
  };
  for (let lag = 0; lag < LAGS; lag++) {
    const members = gidsOf(await ctrler.query());
    const lagging = random.pick(gids.filter((gid) => members.some((other) => other !== gid)));
    if (members.includes(lagging)) await ctrler.leave(lagging);
    cluster.group(lagging).shutDown();
    const others = gids.filter((gid) => gid !== lagging);
    for (let missed = random.between(...MISSED); missed > 0; missed--)
      await ctrler.change((now) => drawChange(run, random, now, others));
    cluster.group(lagging).startAgain();
    expectServed(cluster, await ctrler.join(lagging));
    const check = 'a group that has missed configuration changes serves requests again';
    await t.expectDone(check, BACK_MS, readAll(), () => ({
      kind: 'empty shards are not served',
      message:
        `the clerk could not read all keys within ${BACK_MS / 1000} s after group ${lagging} ` +
        'restarted and joined, while all shards were empty',
    }));
  }
  await client.fill();
  return { ...run, ctrler, client };
}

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
