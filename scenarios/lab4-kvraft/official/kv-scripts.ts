import { hasCourseRules } from '../../../framework/definitions/define/params.ts';
import { SMALL_STATE } from './kv-matrix.ts';
import type { ScriptedTest, ScriptRun } from '../kv-scripted.ts';
import type { ScriptedClient } from '../scripted-client.ts';
import { checkSizes } from './size-check.ts';

/**
 * Number of puts in the speed tests. Their mean latency must stay below `PUT_MS`, a third of a
 * heartbeat interval.
 */
const SPEED_PUTS = 1000;
const PUT_MS = 100 / 3;
/** The course's speed tests crash if one put takes this long, in ms. */
const SLOWEST_PUT_MS = 500;

/** How long the test waits to confirm that a minority partition completes no request, in ms. */
const MINORITY_MS = 1000;
/** The time that the tests leave for an election, in ms. */
const ELECTION_MS = 1000;
/** Deadline for the minority's pending requests after the healing and an election, in ms. */
const COMPLETION_MS = 3000;

/**
 * Length of each value that is written while one server is partitioned away. Together the values
 * exceed 8 kB, the limit for the log, so that server can catch up only from a snapshot. The
 * course's values are short.
 */
const LONG_VALUE = 200;
const LAGGING_KEYS = 50;

const SIZE_ROUNDS = 200;
const MAX_SNAPSHOT_BYTES = 500;

export const speed4B: ScriptedTest = {
  name: 'kvraft/speed',
  test: 'TestSpeed4B',
  description:
    'one client does a thousand puts, and must complete at least three per heartbeat interval',
  servers: 3,
  maxRaftState: -1,
  measuresSpeed: true,
  script: speed,
};

export const onePartition4B: ScriptedTest = {
  name: 'kvraft/one-partition',
  test: 'TestOnePartition4B',
  description: 'the majority makes progress; requests to the minority complete only after healing',
  servers: 5,
  isUnreliable: true,
  maxRaftState: -1,
  script: onePartition,
};

export const snapshotRpc4C: ScriptedTest = {
  name: 'kvraft/snapshot-rpc',
  test: 'TestSnapshotRPC4C',
  description: 'a lagging server catches up from a snapshot and serves all keys',
  servers: 3,
  maxRaftState: SMALL_STATE,
  script: snapshotRpc,
};

export const snapshotSize4C: ScriptedTest = {
  name: 'kvraft/snapshot-size',
  test: 'TestSnapshotSize4C',
  description: 'neither the log nor the snapshot grows with the number of requests',
  servers: 3,
  maxRaftState: SMALL_STATE,
  async script({ t, replicas, addClient }) {
    const client = addClient('c0');
    for (let round = 0, version = 0; round < SIZE_ROUNDS; round++) {
      for (const value of ['0', '1']) {
        version = await client.putFrom('x', value, version);
        await client.check('x', value, version);
      }
    }
    checkSizes(t, replicas, SMALL_STATE);
    const bytes = replicas.snapshotSize();
    t.expectWithin(
      'a snapshot stays within its size limit',
      (bytes > 0 || hasCourseRules(t.params)) && bytes <= MAX_SNAPSHOT_BYTES,
      () => ({
        subject: { node: replicas.largestSnapshot() },
        kind: `the largest snapshot has ${bytes} bytes, at most ${MAX_SNAPSHOT_BYTES} are allowed`,
        message: `the largest snapshot has ${bytes} bytes; expected 1 to ${MAX_SNAPSHOT_BYTES}`,
      }),
    );
  },
};

export const speed4C: ScriptedTest = {
  name: 'kvraft/snapshot-speed',
  test: 'TestSpeed4C',
  description:
    'one client does a thousand puts while servers take snapshots, and must complete at least ' +
    'three per heartbeat interval',
  servers: 3,
  maxRaftState: SMALL_STATE,
  measuresSpeed: true,
  script: speed,
};

async function speed({ t, addClient }: ScriptRun): Promise<void> {
  const client = addClient('c0');
  // Wait for a leader before starting the clock.
  await client.get('k');
  const begun = t.now();
  let slowestMs = 0;
  for (let i = 0; i < SPEED_PUTS; i++) {
    const calledMs = t.now();
    const outcome = await client.put('k', String(i));
    slowestMs = Math.max(slowestMs, t.now() - calledMs);
    t.expect('every put succeeds', outcome === 'OK', () => `put ${i} answered "${outcome}"`);
  }
  const took = t.now() - begun;
  await client.check('k', String(SPEED_PUTS - 1), SPEED_PUTS);
  const most = timeForPuts(t, SPEED_PUTS * PUT_MS);
  t.expectInTime('puts are fast enough', took <= most, () => ({
    kind: `${SPEED_PUTS} puts took ${Math.round(took)} ms, at most ${Math.round(most)} ms allowed`,
    message:
      `${SPEED_PUTS} puts took ${Math.round(took)} ms, but the limit is ${Math.round(most)} ` +
      'ms',
  }));
  const oneMs = timeForPuts(t, SLOWEST_PUT_MS);
  t.expectInTime('puts are fast enough', slowestMs < oneMs, () => ({
    kind: `one put took ${Math.round(slowestMs)} ms`,
    message: `one put took ${Math.round(slowestMs)} ms, but each must take less than ${oneMs} ms`,
  }));
}

async function onePartition({ t, replicas, addClient }: ScriptRun): Promise<void> {
  const everywhere = addClient('c0');
  const inMajority = addClient('c1');
  const putting = addClient('c2');
  const getting = addClient('c3');
  const first = await everywhere.putFrom('1', '13', 0);
  const leader = await someLeader({ t, replicas });
  const majority = [...replicas.ids.keys()].filter((i) => i !== leader);
  const minority = [majority.pop()!, leader];
  replicas.partition([majority, minority], [['c1'], ['c2', 'c3']]);

  const second = await inMajority.putFrom('1', '14', first);
  await inMajority.check('1', '14', second);

  const put = putting.putFrom('1', '15', second);
  const get = getting.get('1');
  const isAnswered = await t.inTime(MINORITY_MS, Promise.race([put, get]));
  t.expect('a minority partition completes no request', !isAnswered, () => ({
    kind: `a client of a minority was answered within ${MINORITY_MS} ms`,
    message:
      `a request to the minority partition completed within ${MINORITY_MS} ms; it must wait ` +
      'until the partition ends',
  }));
  await inMajority.check('1', '14', second);
  await inMajority.check('1', '16', await inMajority.putFrom('1', '16', second));

  replicas.heal();
  await t.sleep(ELECTION_MS);
  // The course's test waits only for the pending put. Faultlab also waits for the pending get.
  const awaited = hasCourseRules(t.params) ? put : Promise.all([put, get]);
  const completionMs = timeForPuts(t, COMPLETION_MS);
  const isDone = await t.inTime(completionMs, awaited);
  const waitedMs = ELECTION_MS + completionMs;
  t.expectInTime('pending requests complete after the partition has healed', isDone, () => ({
    kind: `a client of the minority has no answer ${waitedMs} ms after healing`,
    message:
      `a request to the former minority was still pending ${waitedMs} ms after the ` +
      'partition ended',
  }));
  await everywhere.check('1', '15', await put);
}

/**
 * Returns the time limit `ms`, multiplied by the number of requests that the clerk under test needs
 * for one put. That number is 1 unless the clerk emulates versioned puts.
 */
function timeForPuts(t: ScriptRun['t'], ms: number): number {
  return Math.round(ms * (t.declaredLayers().makeReplicatedKvClerk.requestsPerPut ?? 1));
}

async function someLeader({ t, replicas }: Pick<ScriptRun, 't' | 'replicas'>): Promise<number> {
  for (;;) {
    const leader = await replicas.leader();
    if (leader !== undefined) return leader;
    await t.sleep(10);
  }
}

async function snapshotRpc({ t, replicas, addClient }: ScriptRun): Promise<void> {
  const isCourse = hasCourseRules(t.params);
  const everywhere = addClient('c0');
  const first = addClient('c1');
  const second = addClient('c2');
  const written = new Map<string, readonly [value: string, version: number]>();
  const put = async (client: ScriptedClient, key: string, value: string): Promise<void> =>
    void written.set(key, [value, await client.putFrom(key, value, 0)]);
  const check = async (client: ScriptedClient, keys: Iterable<string>): Promise<void> => {
    for (const key of keys) await client.check(key, ...written.get(key)!);
  };
  await put(everywhere, 'a', 'A');
  await check(everywhere, ['a']);
  replicas.partition([[0, 1], [2]], [['c1']]);
  for (let key = 0; key < LAGGING_KEYS; key++) {
    await put(first, String(key), String(key).padEnd(isCourse ? 0 : LONG_VALUE, '.'));
  }
  await t.sleep(ELECTION_MS);
  await put(first, 'b', 'B');
  checkSizes(t, replicas, SMALL_STATE);

  // Server 2 has missed the puts above. Pair it with server 0, so that no request can commit until
  // server 2 has caught up.
  replicas.partition([[0, 2], [1]], [['c2']]);
  await put(second, 'c', 'C');
  await put(second, 'd', 'D');

  // Pair server 2 with server 1, which missed the last two puts. Only server 2 can win the
  // election, so the reads below test the state that it restored from the snapshot. The course's
  // test skips this partition, and reads only four keys.
  if (!isCourse) replicas.partition([[1, 2], [0]], [['c2']]);
  await check(second, isCourse ? ['a', 'b', '1', '49'] : written.keys());
  replicas.heal();
  await put(everywhere, 'e', 'E');
  await check(everywhere, ['c', 'e', '1']);
}
