import {
  type ChangeResult,
  configText,
  FIRST_NUM,
  gidsOf,
  type ShardConfig,
} from '../../shardkv/index.ts';
import type { Attempt } from './cluster.ts';
import { cutOffInAChange } from './partitioned-ctrler.ts';
import {
  addGroup,
  begin,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
  tryJoinAndLeave,
  withGroups,
} from './scripted.ts';
import { comesBackTooLate } from './ctrler-comes-back.ts';
import { underLoad } from './workers.ts';
import { countReconfiguration } from './shard-moves.ts';

/** Number of controllers that change the configuration concurrently. */
const CTRLERS = 4;
/** How long the concurrent controllers keep starting changes, in ms. */
const CONCURRENT_MS = 2000;

/** How long the clerks keep issuing gets and puts, in ms. */
const CLERKS_MS = 60_000;
/** A clerk's maximum pause between keys is this many ms, multiplied by the number of clerks. */
const THINK_MS = 20;

/** How long the test waits for a controller to become blocked on a group that is down, in ms. */
const STUCK_MS = 1000;
/** How long a partitioned controller is left alone, so that a lease can expire, in ms. */
const LEASE_MS = 1000;

export const tests5C: readonly ScriptedTest[] = [
  {
    name: 'shardkv/concurrent-ctrlers',
    test: 'TestConcurrentReliable5C',
    description: 'four concurrent controllers; each change is either applied or rejected',
    script: concurrent,
  },
  {
    name: 'shardkv/concurrent-ctrlers-unreliable',
    test: 'TestAcquireLockConcurrentUnreliable5C',
    description:
      'four concurrent controllers on a lossy network; each change is either applied or rejected',
    isUnreliable: true,
    script: concurrent,
  },
  {
    name: 'shardkv/partition-ctrler-join',
    test: 'TestPartitionControllerJoin5C',
    description:
      'a controller blocks on a dead group and is partitioned; it reconnects after another ' +
      'controller has finished its change',
    script: partitionJoin,
  },
  recovery('TestPartitionRecoveryReliableNoClerk5C', 'partition-recovery', 5, 0, false),
  recovery('TestPartitionRecoveryUnreliableNoClerk5C', 'partition-recovery-unreliable', 3, 0, true),
  recovery('TestPartitionRecoveryReliableClerks5C', 'partition-recovery-clerks', 5, 5, false),
  recovery(
    'TestPartitionRecoveryUnreliableClerks5C',
    'partition-recovery-clerks-unreliable',
    3,
    5,
    true,
  ),
];

function recovery(
  test: string,
  name: string,
  rounds: number,
  clerks: number,
  isUnreliable: boolean,
): ScriptedTest {
  return {
    name: `shardkv/${name}`,
    test,
    description: `controllers reconnect after a partition${clerks > 0 ? ', under load' : ''}`,
    isUnreliable,
    checksHistory: clerks > 0,
    async script(run) {
      const partitions = async (
        _: ScriptedCtrler,
        checkKeys: () => Promise<void>,
      ): Promise<void> => {
        for (let round = 0; round < rounds; round++) {
          const old = await cutOffInAChange(run, round, LEASE_MS);
          await old.comeBack(checkKeys);
        }
      };
      if (clerks > 0)
        return await underLoad(run, { clerks, forMs: CLERKS_MS, thinkMs: THINK_MS }, partitions);
      const { ctrler, client } = await begin(run);
      await partitions(ctrler, () => client.checkAll());
    },
  };
}

async function concurrent(run: ScriptRun): Promise<void> {
  const { t } = run;
  const { ctrler, client } = await begin(run);
  const until = t.now() + CONCURRENT_MS;
  const attempts: Attempt[] = [];
  const work = Array.from({ length: CTRLERS }, async (_, i) => {
    for (let round = 0; t.now() < until; round++) {
      // Use a new controller each round, which does not know whether another one is active.
      const own = new ScriptedCtrler(run, `ctrler${i}.${round}`);
      if (await own.recover()) t.count('recoveries');
      await tryJoinAndLeave(run, own, addGroup(run), (attempt) => {
        attempts.push(attempt);
        if (attempt.result.err === 'OK') countReconfiguration(t);
        else t.count('refused changes');
      });
    }
  });
  await Promise.all(work);
  await checkNoneLost(run, ctrler, attempts);
  await client.checkAll();
}

/**
 * Checks that no configuration change was lost. Changes that returned OK must have distinct
 * configuration numbers, every number must come from a change that returned OK or ErrMaybe, and the
 * last change must be in effect. The course's tests check none of this, and require no minimum
 * number of changes. Over 60 seeds, the median run makes 6 changes on the reliable network and 4 on
 * the unreliable one.
 */
async function checkNoneLost(
  { t }: ScriptRun,
  ctrler: ScriptedCtrler,
  attempts: readonly Attempt[],
): Promise<void> {
  const now = await ctrler.query();
  const told = (err: ChangeResult['err']): ShardConfig[] =>
    attempts.filter(({ result }) => result.err === err).map(({ config }) => config);
  const [made, maybe] = [told('OK'), told('ErrMaybe')];
  const nums = new Set(made.map(({ num }) => num));
  t.expect(
    'each successful change gets its own configuration number',
    nums.size === made.length,
    () => ({
      kind: `${made.length} changes were answered OK, with ${nums.size} numbers`,
      subject: { num: [...nums].filter((one) => made.filter(({ num }) => num === one).length > 1) },
      message:
        `${made.length} configuration changes succeeded, but they have only ${nums.size} ` +
        'distinct numbers',
    }),
  );
  const claimed = new Set([...made, ...maybe].map(({ num }) => num));
  for (let num = FIRST_NUM + 1; num <= now.num; num++) {
    t.expect('every configuration was requested by a controller', claimed.has(num), () => ({
      kind: `configuration ${now.num} is in force, and nobody was told that ${num} is made`,
      subject: { num },
      message:
        `the current configuration is ${now.num}, but no change to configuration ${num} ` +
        'can have succeeded',
    }));
  }
  const last = Math.max(...nums);
  t.expect('no change is lost', nums.size > 0 && last <= now.num, () => ({
    kind: `${nums.size} changes were made, up to ${last}, and now there is ${now.num}`,
    subject: { num: nums.size === 0 ? now.num : last },
    message:
      nums.size === 0
        ? 'no configuration change succeeded'
        : `the change to configuration ${last} succeeded, but the current one is ${now.num}`,
  }));
  const candidates = (nums.has(now.num) ? made : maybe).filter(({ num }) => num === now.num);
  const isOneOfThem = candidates.some((config) => configText(config) === configText(now));
  t.expect('the current configuration is the result of the last change', isOneOfThem, () => {
    const wanted = candidates.map((config) => gidsOf(config).join(', '));
    return {
      kind: `groups ${gidsOf(now).join(', ')}, after a change to ${wanted.join(' or ')}`,
      subject: { num: now.num },
      message:
        `the current configuration has groups ${gidsOf(now).join(', ')}, but the change with ` +
        `its number requested groups ${wanted.join(' or ')}`,
    };
  });
}

async function partitionJoin(run: ScriptRun): Promise<void> {
  const { t, cluster } = run;
  const { client } = await begin(run);
  const old = new ScriptedCtrler(run, 'old');
  await old.recover();
  const gid = addGroup(run);
  cluster.group(gid).shutDown();
  const work = old.tryTo((config) => withGroups(run, config, cluster.serversOf(gid)));
  await t.sleep(STUCK_MS);
  old.cutOff();
  await t.sleep(LEASE_MS);
  cluster.group(gid).startAgain();
  await comesBackTooLate(run, client, { old, work, gid });
}
