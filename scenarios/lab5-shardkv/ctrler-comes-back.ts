import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { type Gid, gidsOf } from '../../shardkv/index.ts';
import type { Attempt } from './cluster.ts';
import { type ScriptedClient, ScriptedCtrler, type ScriptRun, timeLimitMs } from './scripted.ts';

/** Time allowed for a new controller to finish the interrupted change, in ms. */
const RECOVERY_MS = 10_000;

/** How long the course's test waits after the partitioned controller has returned, in ms. */
const BACK_MS = 1000;

/** A controller that was disconnected while it was adding a group. */
export interface CutOffJoin {
  readonly old: ScriptedCtrler;
  readonly work: Promise<Attempt>;
  readonly gid: Gid;
}

/**
 * Tests a controller that was disconnected while it was adding a group. A new controller finishes
 * that join and, unless `rules=course`, removes the group again. The old controller is then
 * reconnected and resumes its outdated change, which must have no effect.
 */
export async function comesBackTooLate(
  run: ScriptRun,
  client: ScriptedClient,
  { old, work, gid }: CutOffJoin,
): Promise<void> {
  const { t } = run;
  const fresh = new ScriptedCtrler(run, 'new');
  await fresh.takeOver(timeLimitMs(t, RECOVERY_MS));
  const now = await fresh.query();
  t.expect('the joining group is in the current configuration', gid in now.groups, () => ({
    kind: `group ${gid} is not among ${gidsOf(now).join(', ')}`,
    message: `the new controller did not finish the join of group ${gid}`,
  }));
  if (hasCourseRules(t.params)) {
    old.reconnect();
    await work;
    await t.sleep(BACK_MS);
    return await client.checkAll();
  }
  await client.checkAll();
  // Move the shards again, so that the old controller's view of them is out of date.
  await fresh.leave(gid);
  old.reconnect();
  const { result } = await work;
  const isMade = result.err === 'OK' || (result.err === 'ErrMaybe' && result.isUntold === true);
  t.expect(
    'a change that another controller has finished is reported as successful',
    isMade,
    () => ({
      kind: `the controller that began it was answered ${result.err}`,
      message:
        'another controller completed the change, but the controller that started it returned ' +
        `${result.err}; expected OK`,
    }),
  );
  const after = await fresh.query();
  t.expect(
    'an old controller does not restore an earlier configuration',
    after.num === now.num + 1 && !(gid in after.groups),
    () => ({
      kind:
        `configuration ${after.num} of groups ${gidsOf(after).join(', ')}, ` +
        `after ${now.num + 1}`,
      subject: { num: after.num },
      message:
        'after the old controller reconnected, the current configuration is number ' +
        `${after.num} with groups ${gidsOf(after).join(', ')}; expected number ${now.num + 1} ` +
        `without group ${gid}`,
    }),
  );
  await client.checkAll();
}
