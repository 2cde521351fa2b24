import { type Gid, gidsOf, left, type ShardConfig } from '../../shardkv/index.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { Traffic } from '../../framework/authoring/system/traffic.ts';
import { FIRST_GID } from './cluster.ts';
import {
  addGroup,
  hasSameMembers,
  leaveInTurn,
  timeLimitMs,
  ScriptedCtrler,
  type ScriptRun,
  tryJoinAndLeave,
  withGroups,
} from './scripted.ts';

/** The minimum and maximum time that the controller runs before a group is shut down, in ms. */
const WORK_MS = [1000, 1400] as const;
/** How long the group stays down and blocks the controller, in ms. */
const DOWN_MS = 1000;
/** Time allowed for a new controller to finish the interrupted change, in ms. */
const RECOVERY_MS = 10_000;

/** How long the course's test lets a controller run after reconnecting it, in ms. */
const RECONNECT_MS = 100;

/** A controller that was disconnected in the middle of a change. */
export interface CutOff {
  /**
   * Reconnects the controller, waits for it to finish, and calls `check`. With `rules=course`, it
   * waits only briefly, and disconnects the controller permanently after the check.
   */
  comeBack(check: () => Promise<void>): Promise<void>;
}

/**
 * A controller repeatedly adds and removes groups until it blocks on a group that is down. It is
 * then disconnected, and a new controller must finish its change.
 * @param leaseMs the time between the disconnection and the restart of the group
 */
export async function cutOffInAChange(
  run: ScriptRun,
  round: number,
  leaseMs: number = 0,
): Promise<CutOff> {
  const { t, cluster } = run;
  const old = new ScriptedCtrler(run, `old${round}`);
  await old.recover();
  const before = await old.query();
  const traffic = new Traffic(t, { from: old.id });
  const stage = { isOver: false, gid: FIRST_GID };
  const work = (async () => {
    while (!stage.isOver) {
      stage.gid = addGroup(run);
      await tryJoinAndLeave(run, old, stage.gid);
    }
  })();
  await t.sleep(t.world.streams.stream('script').between(...WORK_MS));
  cluster.group(FIRST_GID).shutDown();
  await t.sleep(DOWN_MS);
  old.cutOff();
  stage.isOver = true;
  if (leaseMs > 0) await t.sleep(leaseMs);
  cluster.group(FIRST_GID).startAgain();
  const { num, atMs } = old.requested;
  const servers = [...cluster.groups.values()].flatMap(({ ids }) => ids);
  const hasMoves = traffic.messages({ to: servers, sinceMs: atMs }).length > 0;
  await recover(run, round, before, { gid: stage.gid, movingTo: hasMoves ? num : 0 });
  return {
    async comeBack(check) {
      old.reconnect();
      // With `rules=course`, do not wait for the old controller to finish, because the course's
      // test does not. The controller may retry forever with a group that has left.
      await (hasCourseRules(t.params) ? t.sleep(RECONNECT_MS) : work);
      await check();
      if (hasCourseRules(t.params)) old.cutOff();
    },
  };
}

function joinOrLeave(run: ScriptRun, config: ShardConfig, gid: Gid): ShardConfig {
  if (gid in config.groups) return left(config, [gid]);
  return withGroups(run, config, run.cluster.serversOf(gid));
}

/**
 * @param gid the group that the old controller was adding or removing
 * @param movingTo the number of the configuration for which it has sent requests to groups, or 0
 */
async function recover(
  run: ScriptRun,
  round: number,
  before: ShardConfig,
  { gid, movingTo }: { readonly gid: Gid; readonly movingTo: number },
): Promise<void> {
  const { t } = run;
  const ctrler = new ScriptedCtrler(run, `new${round}`);
  const stuck = await ctrler.query();
  const outcome = { hadWork: false };
  const work = ctrler.recover().then((hadWork) => void (outcome.hadWork = hadWork));
  const ms = timeLimitMs(t, RECOVERY_MS);
  await t.expectDone('a new controller finishes the change', ms, work, () => ({
    kind: `it has not, ${ms} ms after the group is back`,
    message: `InitController did not return within ${ms} ms after the group restarted`,
  }));
  const isCourse = hasCourseRules(t.params);
  // If its messages to the store were lost, the old controller may have been between two changes.
  if (!outcome.hadWork && movingTo <= stuck.num && !isCourse) return;
  t.expect('a new controller finds the interrupted change', outcome.hadWork, () => ({
    kind: `configuration ${stuck.num} was in force, and there was nothing to finish`,
    subject: { num: stuck.num + 1 },
    message:
      'InitController found no interrupted change to complete, although the change after ' +
      `configuration ${stuck.num} was interrupted`,
  }));
  t.count('recoveries');
  const now = await ctrler.query();
  const isNext = now.num === stuck.num + 1 || isCourse;
  t.expect(
    'the configuration number continues to increase after a recovery',
    isNext && now.num > before.num,
    () => ({
      kind: `configuration ${now.num} after ${stuck.num}, and ${before.num} in the beginning`,
      subject: { num: now.num },
      message:
        `the configuration number is ${now.num} after the recovery; it was ${before.num} at ` +
        `the start and ${stuck.num} when the change was interrupted, so it should ` +
        `be ${stuck.num + 1}`,
    }),
  );
  const expected = joinOrLeave(run, stuck, gid);
  const hasShards = now.shards.join() === expected.shards.join() || isCourse;
  const isExpected = hasShards && hasSameMembers(now, expected);
  t.expect('the configuration has the groups that the change requested', isExpected, () => {
    const [is, wanted] = [gidsOf(now), gidsOf(expected)].map((gids) => gids.join(', '));
    return {
      kind: `groups ${is} after the recovery, and the change was to ${wanted}`,
      subject: { num: now.num },
      message:
        `the configuration after the recovery has groups ${is} and shard owners ` +
        `${now.shards.join(' ')}, but the interrupted change requested groups ${wanted} and ` +
        `owners ${expected.shards.join(' ')}`,
    };
  });
  if (gid in now.groups) await leaveInTurn(run, ctrler, [gid]);
}
