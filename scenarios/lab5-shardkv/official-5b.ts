import type { Gid } from '../../shardkv/index.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { FIRST_GID } from './cluster.ts';
import {
  addGroup,
  begin,
  BETWEEN_MS,
  joinInTurn,
  leaveInTurn,
  type ScriptedTest,
  type ScriptRun,
  TEST_MS,
} from './scripted.ts';
import { cutOffInAChange } from './partitioned-ctrler.ts';

/**
 * How long the test waits to confirm that a configuration change blocks while a group that it needs
 * is down, in ms.
 */
const STUCK_MS = 2000;
/** Deadline for the change and the pause that follows it, after the group restarts, in ms. */
const BACK_MS = 2000;

const ROUNDS = 5;

export const tests5B: readonly ScriptedTest[] = [
  {
    name: 'shardkv/join-leave',
    test: 'TestJoinLeave5B',
    description: 'a change waits for a group that is down and completes when the group restarts',
    async script(run) {
      const { ctrler, client } = await begin(run);
      const gid = addGroup(run);
      // Normally the test waits to confirm that the join blocks. The course's test waits only 2 ns,
      // so `rules=course` does not wait at all.
      const isCourse = hasCourseRules(run.t.params);
      await waitsFor(run, FIRST_GID, () => joinInTurn(run, ctrler, [gid]), isCourse ? 0 : STUCK_MS);
      if (!isCourse) await client.checkAll();
      await waitsFor(run, gid, () => leaveInTurn(run, ctrler, [FIRST_GID]));
      await client.checkAll();
    },
  },
  {
    name: 'shardkv/recover-ctrler',
    test: 'TestRecoverCtrler5B',
    description:
      'a controller is partitioned in the middle of a change, and another one completes it',
    async script(run) {
      const { client } = await begin(run);
      for (let round = 0; round < ROUNDS; round++) {
        if (run.t.skips(`round ${round + 1}`)) continue;
        await cutOffInAChange(run, round);
        await client.checkAll();
      }
    },
  },
];

/** Checks that `change` blocks while group `gid` is down, and finishes after the group restarts. */
async function waitsFor(
  { t, cluster }: ScriptRun,
  gid: Gid,
  change: () => Promise<unknown>,
  stuckMs: number = STUCK_MS,
): Promise<void> {
  cluster.group(gid).shutDown();
  const work = change();
  const isTooEarly = await t.inTime(stuckMs, work);
  t.expect('a change waits for a group that is down', !isTooEarly, () => ({
    kind: `it ended within ${stuckMs} ms, and group ${gid} is down`,
    message: `the change finished within ${stuckMs} ms, although group ${gid} was down`,
  }));
  cluster.group(gid).startAgain();
  // A controller that assigns the shards itself follows the lab's editions up to 2024. Their tests
  // have no separate deadline for the change, so only the limit for the whole test applies.
  const backMs = t.declaredLayers().makeShardCtrler.choosesOwners === true ? TEST_MS : BACK_MS;
  const isDone = await t.inTime(backMs, work);
  t.expectInTime('a configuration change finishes after the group has restarted', isDone, () => ({
    kind: `${backMs} ms after group ${gid} is back it has not`,
    message:
      `the change did not finish within ${backMs - BETWEEN_MS} ms ` +
      `after group ${gid} restarted`,
  }));
}
