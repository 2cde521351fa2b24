import { z } from 'zod';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { SubmitResult } from '../../../raft/index.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import {
  viewField,
  hasCourseRules,
  rulesField,
} from '../../../framework/definitions/define/params.ts';
import { RsmCluster, rsmLayers } from '../rsm-cluster.ts';
import { beyondCourse, stricter } from '../../stricter.ts';
import { valueText } from '../../../framework/common/value-text.ts';
import { raftFields } from '../../lab3-raft/settings.ts';
import { brokenFixedTiming } from '../../lab3-raft/timing.ts';

type Script = (cluster: RsmCluster, t: Tester<unknown, unknown>) => Promise<void>;

const INCS = 100;
/** Number of requests that a test submits concurrently. */
const MANY = 100;

/** How long a leader without a majority is watched after the others have committed, in ms. */
const MINORITY_MS = 1000;
/** How long the replicas have to apply a request a second time after a restart, in ms. */
const SETTLE_MS = 1000;
/** How long the servers stay down after a test has shut them down, in ms. */
const DOWN_MS = 1000;
/** The time after a shutdown within which all pending requests must return, in ms. */
const SHUTDOWN_MS = 11_000;

/** The size of Raft's state at which servers take a snapshot in the snapshot test, in bytes. */
const MAX_RAFT_STATE = 1000;
/** The largest Raft state that a server may persist in the snapshot test, in bytes. */
const MAX_STATE_BYTES = 2 * MAX_RAFT_STATE;

/**
 * Builds a course test of the replicated state machine, on three servers and a reliable network.
 */
function rsmScenario(
  name: string,
  test: string,
  description: string,
  script: Script,
  maxRaftState: number = -1,
): Scenario {
  return defineScenario({
    name,
    test,
    stricter,
    description,
    params: z.object({ rules: rulesField, view: viewField, ...raftFields }),
    brokenAssumptions: brokenFixedTiming,
    layers: rsmLayers,
    setup: (t) => new RsmCluster(t, maxRaftState, t.params.view && !hasCourseRules(t.params)),
    run: (t, cluster) => script(cluster, t),
  });
}

/** Part 4A: the replicated state machine. */
export const tests4A: readonly Scenario[] = [
  rsmScenario(
    'rsm/basic',
    'TestBasic4A',
    'each request returns its own result and is applied by all replicas',
    (cluster) => incOnAll(cluster, 10),
  ),
  rsmScenario(
    'rsm/concurrent',
    'TestConcurrent4A',
    'fifty concurrent requests increment a replicated counter',
    async (cluster, t) => {
      const count = 50;
      const values = await Promise.all(Array.from({ length: count }, () => cluster.inc()));
      // The course's test checks only the counter's final value. Faultlab also checks that every
      // increment returned a different value.
      t.expect('each inc request returns a different value', new Set(values).size === count, () => {
        const results = values.toSorted((a, b) => a - b).join(' ');
        return {
          kind: `${count} incs answered ${results}`,
          message: `${count} concurrent inc requests returned duplicate values: ${results}`,
        };
      });
      await cluster.checkCounter(count, cluster.size);
    },
  ),
  rsmScenario(
    'rsm/leader-failure',
    'TestLeaderFailure4A',
    'the leader is disconnected and then reconnects',
    async (cluster) => {
      const { replicas, size } = cluster;
      await cluster.checkCounter(await nextInc(cluster, 1), size);
      const leader = await cluster.someLeader();
      const others = othersThan(cluster, leader);
      replicas.partition([[leader], others]);
      const value = await nextInc(cluster, 2, others);
      await cluster.checkCounter(value, size - 1);
      replicas.heal();
      await cluster.checkCounter(value, size);
    },
  ),
  rsmScenario(
    'rsm/leader-partition',
    'TestLeaderPartition4A',
    'requests to a leader without a majority are never applied and eventually return',
    leaderPartition,
  ),
  rsmScenario(
    'rsm/restart-replay',
    'TestRestartReplay4A',
    'all servers restart and recover their state from the log',
    async (cluster, t) => {
      await replay(cluster, t);
      await cluster.checkCounter(INCS + 1, cluster.size);
    },
  ),
  rsmScenario(
    'rsm/shutdown',
    'TestShutdown4A',
    'all servers shut down with many requests pending; every request must return',
    shutDownUnderRequests,
  ),
  rsmScenario(
    'rsm/restart-submit',
    'TestRestartSubmit4A',
    'all servers shut down twice, the second time with requests pending; requests from ' +
      'before and after a restart must not be confused',
    async (cluster, t) => {
      await replay(cluster, t);
      await shutDownUnderRequests(cluster, t);
      cluster.replicas.startAgain();
      await cluster.checkCounter(await nextInc(cluster, INCS + 2), cluster.size);
    },
  ),
];

/** The one 4C test that needs only the replicated state machine of 4A. */
export const snapshot4C: Scenario = rsmScenario(
  'rsm/snapshot',
  'TestSnapshot4C',
  'snapshots keep the log short, and servers restart from them',
  async (cluster, t) => {
    const { replicas } = cluster;
    for (let value = 1; value <= INCS; value++) await nextInc(cluster, value);
    await cluster.checkCounter(INCS, cluster.size);
    expectSmallState(cluster);
    replicas.shutDown();
    replicas.startAgain();
    await nextInc(cluster, INCS + 1);
    await cluster.checkCounter(INCS + 1, cluster.size);
    if (!hasCourseRules(t.params)) expectSmallState(cluster);
  },
  MAX_RAFT_STATE,
);

/** Increments the counter, asserts that the result is `value`, and returns the result. */
async function expectInc(
  cluster: RsmCluster,
  value: number,
  among?: readonly number[],
  judge: Pick<Tester<unknown, unknown>, 'expect'> = cluster.t,
): Promise<number> {
  const answer = await cluster.inc(among);
  judge.expect("an inc request returns the counter's new value", answer === value, () => ({
    kind: `the counter was ${value - 1}, and inc answered ${answer}`,
    message: `inc returned ${answer} when the counter was ${value - 1}; expected ${value}`,
  }));
  return answer;
}

/** Like {@link expectInc}, for a step in which the course's test accepts any result. */
function nextInc(cluster: RsmCluster, value: number, among?: readonly number[]): Promise<number> {
  return expectInc(cluster, value, among, beyondCourse(cluster.t));
}

/** Counts up to `last`, and waits for all replicas after each request. */
async function incOnAll(cluster: RsmCluster, last: number): Promise<void> {
  for (let value = 1; value <= last; value++) {
    await expectInc(cluster, value);
    await cluster.checkCounter(value, cluster.size);
  }
}

/** Submits many requests, restarts all servers, and checks that the counter continues correctly. */
async function replay(cluster: RsmCluster, t: Tester<unknown, unknown>): Promise<void> {
  await incOnAll(cluster, INCS);
  cluster.replicas.shutDown();
  await t.sleep(DOWN_MS);
  cluster.replicas.startAgain();
  await expectInc(cluster, INCS + 1);
  await t.sleep(SETTLE_MS);
}

function othersThan({ replicas }: RsmCluster, i: number): number[] {
  return [...replicas.ids.keys()].filter((other) => other !== i);
}

function expectSmallState({ t, replicas }: RsmCluster): void {
  const bytes = replicas.stateSize();
  const state = `${bytes} bytes of Raft state`;
  t.expectWithin(
    'the persisted state stays within its size limit',
    bytes <= MAX_STATE_BYTES,
    () => ({
      subject: { node: replicas.largestState(), field: 'lastApplied' },
      kind: `a server has persisted ${bytes} bytes, at most ${MAX_STATE_BYTES} are allowed`,
      message: `${replicas.largestState()} persisted ${state}, but the limit is ${MAX_STATE_BYTES}`,
    }),
  );
}

async function leaderPartition(cluster: RsmCluster, t: Tester<unknown, unknown>): Promise<void> {
  const { replicas, size } = cluster;
  const isCourse = hasCourseRules(t.params);
  await cluster.checkCounter(await nextInc(cluster, 1), size);
  const leader = await cluster.someLeader();
  const others = othersThan(cluster, leader);
  replicas.partition([[leader], others]);
  const answers: (SubmitResult | undefined)[] = [];
  const decs = Array.from({ length: MANY }, async () => {
    answers.push(await cluster.submit(leader, 'dec'));
  });
  await t.sleep(10);
  const value = await nextInc(cluster, 2, others);
  await t.sleep(MINORITY_MS);
  // The course's test accepts errors here, as long as one request is still waiting.
  const early =
    isCourse && answers.length < MANY ? answers.filter((one) => one?.err === 'OK') : answers;
  t.expect('a leader without a majority completes no request', early.length === 0, () => ({
    kind: `s${leader}, alone, answered ${JSON.stringify(early[0])} to a dec`,
    subject: { node: `s${leader}` },
    message:
      `s${leader} returned ${valueText(early[0])} for a dec request while it was ` +
      'partitioned from all other servers',
  }));
  // The pauses so far are multiples of typical timers. Without a random part, the healing would
  // always fall at the same point of a server's cycle, which hides some races.
  if (!isCourse) await t.sleep(t.world.streams.stream('script').below(100));
  replicas.heal();
  const isDone = await t.inTime(1000, Promise.all(decs));
  t.expectInTime('a deposed leader returns from all pending requests within 1 s', isDone, () => ({
    kind: `${MANY - answers.length} of ${MANY} decs have no answer`,
    subject: { node: `s${leader}` },
    message: `${MANY - answers.length} of ${MANY} calls on the deposed leader did not return`,
  }));
  const wrong = answers.find((one) =>
    isCourse ? one?.err === 'OK' : one?.err !== 'ErrWrongLeader',
  );
  t.expect(
    'a deposed leader returns an error for its pending requests',
    wrong === undefined,
    () => ({
      kind: `s${leader} answered ${JSON.stringify(wrong)} to a dec`,
      subject: { node: `s${leader}` },
      message:
        `the deposed leader s${leader} returned ${valueText(wrong)} for a dec request; ` +
        'expected ErrWrongLeader',
    }),
  );
  t.count('requests given up', answers.length);
  await cluster.checkCounter(value, size);
  if (isCourse) return;
  // Committing one more `inc` also commits all earlier entries in the leader's log. If a `dec` from
  // the deposed leader had survived there, it would now be applied and detected.
  await expectInc(cluster, value + 1);
  await cluster.checkCounter(value + 1, size);
}

/**
 * Submits two batches of requests, and shuts down all servers while the second batch is still in
 * flight. A call to Submit ends without a result when its server crashes. Each client retries after
 * the servers restart, and must then get a reply.
 */
async function shutDownUnderRequests(
  cluster: RsmCluster,
  t: Tester<unknown, unknown>,
): Promise<void> {
  if (hasCourseRules(t.params)) return await shutDownByCourse(cluster, t);
  const { replicas, size } = cluster;
  const leader = await cluster.someLeader();
  let waiting = 0;
  const client = async (): Promise<void> => {
    waiting++;
    for (let i = leader; (await cluster.submit(i, 'null'))?.err !== 'OK'; i = (i + 1) % size) {
      await t.sleep(10);
    }
    waiting--;
  };
  const wave = (): Promise<void>[] => Array.from({ length: MANY }, client);
  const clients = wave();
  await t.sleep(20);
  clients.push(...wave());
  // Sleep for less than the minimum message latency, so that the second batch cannot finish.
  await t.sleep(0.09);
  t.count('under way at the shutdown', waiting);
  replicas.shutDown();
  await t.sleep(DOWN_MS);
  replicas.startAgain();
  const isDone = await t.inTime(SHUTDOWN_MS - DOWN_MS, Promise.all(clients));
  t.expectInTime('all requests return within 11 s of a shutdown', isDone, () => ({
    kind: `${waiting} of ${clients.length} have not`,
    message: `${waiting} of ${clients.length} calls to Submit did not return in time`,
  }));
}

/**
 * The course's shutdown test. It does not wait for a leader, and does not restart the servers. Each
 * request is offered to each server once, because the servers are down before a second round.
 */
async function shutDownByCourse(cluster: RsmCluster, t: Tester<unknown, unknown>): Promise<void> {
  let waiting = MANY;
  const requests = Array.from({ length: MANY }, async () => {
    await cluster.tryEach('null');
    waiting--;
  });
  await t.sleep(20);
  cluster.replicas.shutDown();
  const isDone = await t.inTime(SHUTDOWN_MS, Promise.all(requests));
  t.expectInTime('all requests return within 11 s of a shutdown', isDone, () => ({
    kind: `${waiting} of ${MANY} have not`,
    message: `${waiting} of ${MANY} calls to Submit did not return in time`,
  }));
}
