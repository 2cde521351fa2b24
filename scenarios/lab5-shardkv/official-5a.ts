import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { gidsOf, left, ownerOf } from '../../shardkv/index.ts';
import { FIRST_GID } from './cluster.ts';
import { checkWithout } from './group-down.ts';
import {
  addGroup,
  begin,
  joinNewGroups,
  keys,
  leaveInTurn,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
  withGroups,
} from './scripted.ts';
import { underLoad } from './workers.ts';

const MANY_GROUPS = 8;

/**
 * The size of Raft's state at which servers take a snapshot in the shard deletion test, in bytes.
 */
const DELETE_STATE = 10_000;
/** The length of each value in the shard deletion test. */
const DELETE_LENGTH = 1000;
/** The number of gets after the move in the shard deletion test. They make both groups snapshot. */
const DELETE_GETS = 300;
/** Short log entries need more gets to reach the threshold, so there are up to this many rounds. */
const DELETE_ROUNDS = 10;

const FILLER = '.'.repeat(DELETE_LENGTH / 10);
const PROGRESS_MS = 2000;
/**
 * Number of groups that join at the start and never leave, in the tests of whether unaffected
 * shards are still served.
 */
const STANDING_GROUPS = 4;
/**
 * Number of gets that must complete within `JOIN_MS` while groups join and leave. The gets read
 * only shards that do not move.
 */
const JOIN_GETS = 100;
const JOIN_MS = 4000;

/** How long clerks work while groups join and leave, in ms. */
const CONCURRENT_MS = 20_000;

export const tests5A: readonly ScriptedTest[] = [
  {
    name: 'shardkv/init-query',
    allow: ['no-result'],
    test: 'TestInitQuery5A',
    description: 'the first configuration can be read',
    async script(run) {
      const ctrler = new ScriptedCtrler(run, 'ctrler');
      await ctrler.initConfig(run.cluster.firstConfig());
      const { num, shards, groups } = await ctrler.query();
      const gids = gidsOf({ groups }).join(', ');
      const isFirst =
        num === 1 && gids === String(FIRST_GID) && shards.every((gid) => gid === FIRST_GID);
      run.t.expect('the first configuration is the one that was given', isFirst, () => ({
        kind: `it has number ${num} and shards ${shards.join(' ')}`,
        subject: { num },
        message:
          `query returned configuration ${num} with groups [${gids}] and shard owners ` +
          `${shards.join(' ')}; expected configuration 1 with all shards in group ${FIRST_GID}`,
      }));
    },
  },
  {
    name: 'shardkv/static-one-group',
    test: 'TestStaticOneShardGroup5A',
    description: 'the leader of a single group fails, and all keys stay readable',
    async script(run) {
      const { client } = await begin(run);
      await client.checkAll();
      const group = run.cluster.group(FIRST_GID);
      const leader = await group.leader();
      group.shutDown([leader!]);
      await client.checkAll();
    },
  },
  {
    name: 'shardkv/join-basic',
    test: 'TestJoinBasic5A',
    description: 'a group joins and receives shards; each group goes down in turn',
    async script(run) {
      const { ctrler, client } = await begin(run);
      for (const gid of [FIRST_GID, ...(await joinNewGroups(run, ctrler, 1))]) {
        await checkWithout(run, ctrler, gid);
        await client.checkAll();
      }
    },
  },
  {
    name: 'shardkv/delete-basic',
    test: 'TestDeleteBasic5A',
    description:
      'moved shards must be deleted from their old group, and the groups must still restart ' +
      'correctly',
    maxRaftState: DELETE_STATE,
    script: deleteBasic,
  },
  {
    name: 'shardkv/join-leave-basic',
    test: 'TestJoinLeaveBasic5A',
    description: 'a group joins; the first group leaves, goes down, restarts and rejoins',
    async script(run) {
      const { ctrler, client } = await begin(run);
      const [gid] = await joinNewGroups(run, ctrler, 1);
      await checkWithout(run, ctrler, FIRST_GID);
      await client.checkAll();
      await ctrler.leave(FIRST_GID);
      run.cluster.group(FIRST_GID).shutDown();
      await client.checkAll();
      run.cluster.group(FIRST_GID).startAgain();
      await ctrler.join(FIRST_GID);
      await client.checkAll();
      await checkWithout(run, ctrler, gid!);
      if (!hasCourseRules(run.t.params)) await client.checkAll();
    },
  },
  ...[false, true].map((isUnreliable): ScriptedTest => ({
    name: isUnreliable ? 'shardkv/many-join-leave-unreliable' : 'shardkv/many-join-leave',
    test: isUnreliable ? 'TestManyJoinLeaveUnreliable5A' : 'TestManyJoinLeaveReliable5A',
    description: `eight groups join and then leave${isUnreliable ? ', on a lossy network' : ''}`,
    isUnreliable,
    script: manyJoinLeave,
  })),
  {
    name: 'shardkv/shutdown',
    test: 'TestShutdown5A',
    description: 'all groups go down and restart with all their data',
    async script(run) {
      const { ctrler, client } = await begin(run);
      const gids = await joinNewGroups(run, ctrler, 2);
      await checkWithout(run, ctrler, gids[0]!);
      await client.checkAll();
      for (const group of run.cluster.groups.values()) group.restart();
      await client.checkAll();
    },
  },
  {
    name: 'shardkv/progress-shutdown',
    test: 'TestProgressShutdown5A',
    description: 'two of five groups are down, and the others keep serving',
    async script(run) {
      const { t, cluster } = run;
      const { ctrler, client } = await begin(run);
      const gids = await joinNewGroups(run, ctrler, STANDING_GROUPS);
      const [down, up] = [gids.slice(0, 2), gids.slice(2)];
      for (const gid of down) cluster.group(gid).shutDown();
      const config = await ctrler.query();
      const live = keys.filter((key) => up.includes(ownerOf(config, key)));
      const work = Promise.resolve().then(async () => {
        for (const key of live) await client.check(key);
      });
      const isDone = await t.inTime(PROGRESS_MS, work);
      t.expectInTime('gets of live groups finish in 2 s', isDone, () => ({
        kind: `not all of ${live.length} gets are answered ${PROGRESS_MS} ms later`,
        message:
          `${live.length} gets to groups that are up did not all return within ` +
          `${PROGRESS_MS} ms`,
      }));
      if (hasCourseRules(t.params)) return;
      for (const gid of down) cluster.group(gid).startAgain();
      await client.checkAll();
    },
  },
  {
    name: 'shardkv/progress-join',
    test: 'TestProgressJoin5A',
    description: 'shards that are not moving are served while other shards move',
    measuresSpeed: true,
    script: progressJoin,
  },
  concurrent('TestOneConcurrentClerkReliable5A', 'one-clerk', 1, false),
  concurrent('TestManyConcurrentClerkReliable5A', 'many-clerks', 10, false),
  concurrent('TestOneConcurrentClerkUnreliable5A', 'one-clerk-unreliable', 1, true),
  concurrent('TestManyConcurrentClerkUnreliable5A', 'many-clerks-unreliable', 10, true),
];

function concurrent(
  test: string,
  name: string,
  clerks: number,
  isUnreliable: boolean,
): ScriptedTest {
  return {
    name: `shardkv/${name}`,
    test,
    description: `${clerks === 1 ? 'a client works' : 'ten clients work'} while groups change`,
    isUnreliable,
    checksHistory: true,
    script: (run) =>
      underLoad(run, { clerks, forMs: CONCURRENT_MS }, async (ctrler) => {
        await leaveInTurn(run, ctrler, await joinNewGroups(run, ctrler, MANY_GROUPS));
      }),
  };
}

async function manyJoinLeave(run: ScriptRun): Promise<void> {
  const { ctrler, client } = await begin(run);
  const gids = await joinNewGroups(run, ctrler, MANY_GROUPS);
  await checkWithout(run, ctrler, gids[0]!);
  await client.checkAll();
  await leaveInTurn(run, ctrler, gids);
  await client.checkAll();
}

async function deleteBasic(run: ScriptRun): Promise<void> {
  const { t, cluster } = run;
  const { ctrler, client } = await begin(run, DELETE_LENGTH);
  const gid = addGroup(run);
  const before = cluster.group(FIRST_GID).snapshotSize();
  const { shards } = await ctrler.join(gid);
  const moved = { shard: shards.lastIndexOf(gid), event: t.world.events };
  const groups = [cluster.group(FIRST_GID), cluster.group(gid)];
  const sizes = (): number[] => groups.map((group) => group.snapshotSize());
  // The last snapshot before the move may lack the latest puts.
  const most = Math.max(before, keys.length * DELETE_LENGTH) + DELETE_STATE;
  for (let round = 0; round < DELETE_ROUNDS; round++) {
    for (let i = 0; i < DELETE_GETS; i++) await client.check(keys[i % keys.length]!, DELETE_LENGTH);
    // A service may serve gets without its log, so that only puts lead to snapshots.
    for (const key of round === 0 ? [] : keys) {
      const filler = `filler of ${key}`;
      await client.put(filler, FILLER, (await client.get(filler)).version);
      await client.put(filler, '', (await client.get(filler)).version);
    }
    const [first, second] = sizes();
    if (first! > 0 && second! > 0 && first! + second! <= most) break;
  }
  const checkSizes = (): void => {
    const [first, second] = sizes();
    t.expectWithin('moved shards are deleted', first! + second! <= most, () => ({
      kind: `snapshots of ${first} and ${second} bytes, where there was one of ${before}`,
      subject: moved,
      message:
        `the two groups' snapshots have ${first} and ${second} bytes after the move, but the ` +
        `limit for their sum is ${most}; the source group may not have deleted the moved ` +
        'shards',
    }));
    t.expect('both groups have taken snapshots', first! > 0 && second! > 0, () => ({
      kind: `snapshots of ${first} and ${second} bytes`,
      message:
        `the two groups' snapshots have ${first} and ${second} bytes, but each group should ` +
        'have taken a snapshot by now',
    }));
  };
  checkSizes();
  // The course's test ends here. Faultlab also restarts both groups and repeats the checks.
  if (hasCourseRules(t.params)) return;
  for (const group of groups) {
    group.shutDown();
    group.startAgain();
  }
  await client.checkAll(DELETE_LENGTH);
  checkSizes();
}

async function progressJoin(run: ScriptRun): Promise<void> {
  const { t, cluster } = run;
  const { ctrler, client } = await begin(run);
  await joinNewGroups(run, ctrler, STANDING_GROUPS);
  // Predict the first join and leave, and read the shards that stay in the groups that take part.
  const passing = cluster.groups.size + 1;
  const during = withGroups(run, await ctrler.query(), { [passing]: [] });
  const after = left(during, [passing]);
  const sources = new Set(after.shards.filter((_, shard) => during.shards[shard] === passing));
  const staying = keys.filter((key) => sources.has(ownerOf(during, key)));
  t.expect('a group that loses shards also keeps at least one', staying.length > 0, () => ({
    kind: `of ${[...sources].join(', ')} none has any`,
    message:
      'the test needs a group that loses some shards and keeps others, but groups ' +
      `${[...sources].join(', ')} keep none of their shards`,
  }));
  const until = t.now() + JOIN_MS;
  const reading = { gets: 0, isOver: false };
  // A change is in progress at all times. The course sets no limit on how long it may take.
  const changing = (async () => {
    while (!reading.isOver) await leaveInTurn(run, ctrler, await joinNewGroups(run, ctrler, 1));
  })();
  // The deadline is checked only between rounds, and the last round has another `JOIN_MS`.
  const getting = (async () => {
    while (t.now() < until) {
      for (const key of staying) {
        await client.check(key);
        reading.gets++;
      }
    }
    reading.isOver = true;
  })();
  const isDone = await t.inTime(2 * JOIN_MS, Promise.race([changing, getting]));
  const { gets } = reading;
  t.expectInTime('shards that do not move are served', isDone && gets >= JOIN_GETS, () => ({
    kind: `${gets} gets in ${JOIN_MS} ms, ${JOIN_GETS} are asked for`,
    message: isDone
      ? `only ${gets} gets finished in the rounds of ${staying.length} keys that started within ` +
        `${JOIN_MS} ms; at least ${JOIN_GETS} are required`
      : `a round of ${staying.length} gets was still running after ${2 * JOIN_MS} ms; ` +
        `${gets} gets had finished`,
  }));
  await changing;
}
