/**
 * A leader replicates a put and is deposed before it can commit it, so it replies ErrWrongLeader.
 * Its successor applies the put, and then rejects the clerk's retry because of the version. The
 * clerk must return ErrMaybe, although none of its calls has failed.
 */
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { FaultSwitch } from '../../../framework/authoring/workload/fault-switch.ts';
import { scriptedScenario, type ScriptRun } from '../kv-scripted.ts';
import { askStaleLeaders, expectServed, finishAtOldLeader } from './stale-leader.ts';

/**
 * The ways in which the leader is deposed. With `timeout`, its followers elect a successor, which
 * takes longer than some clerks wait for a reply. With `rejoin`, a follower that has reached a
 * higher term in isolation returns, which deposes the leader within one heartbeat.
 */
const ROUNDS = ['timeout', 'timeout', 'timeout', 'rejoin', 'rejoin'] as const;
/** How long a follower is isolated to make it start an election, in ms. */
const CAMPAIGN_MS = 1500;
/** Time allowed for the leader to learn of the returning follower's term, in ms. */
const HEARTBEAT_MS = 250;
/** How long all messages to the leader are dropped while its own messages still arrive, in ms. */
const DEAF_MS = 20;
const POLL_MS = 10;

/** The operations of the script, which labs 4 and 5 issue through different clients. */
interface Operations<Read> {
  get(): Promise<Read>;
  /** Overwrites the version that the last `get` returned. */
  put(value: string, read: Read): Promise<unknown>;
  /** Makes a second client write another key of the same group. */
  putOther(value: string): Promise<unknown>;
}

/** Deposes a group's leader in the middle of a put, several times. */
export async function deposeDuringPuts<Read>(
  t: Pick<Tester<unknown, unknown>, 'world' | 'sleep' | 'inTime' | 'expectDone' | 'skips'>,
  group: Pick<ScriptRun['replicas'], 'ids' | 'leader'>,
  operations: Operations<Read>,
): Promise<void> {
  const faults = new FaultSwitch(t.world);
  const drop = (from: readonly string[], to: readonly string[]): (() => void) =>
    faults.begin({ kind: 'loss', from, to, ppm: 1_000_000 });
  const round = async (value: string, way: (typeof ROUNDS)[number]): Promise<void> => {
    const read = await operations.get();
    const old = await group.leader();
    if (old === undefined) return;
    const others = [...group.ids.keys()].filter((i) => i !== old);
    const [leader, followers] = [[group.ids[old]!], group.ids.toSpliced(old, 1)];
    let put: Promise<unknown>;
    if (way === 'timeout') {
      drop(followers, leader);
      put = operations.put(value, read);
      await t.sleep(DEAF_MS);
      drop(leader, followers);
      while ((await group.leader(others)) === undefined) await t.sleep(POLL_MS);
    } else {
      const [isolated, rest] = [followers.slice(0, 1), followers.slice(1)];
      const reconnections = [drop(leader, isolated), drop(isolated, [...leader, ...rest])];
      await t.sleep(CAMPAIGN_MS);
      drop(rest, leader);
      put = operations.put(value, read);
      await t.sleep(DEAF_MS);
      for (const reconnect of reconnections) reconnect();
      await t.sleep(HEARTBEAT_MS);
    }
    faults.liftAll();
    await finishAtOldLeader(t, put, () => operations.putOther(value));
    // The linearizability check compares this get with the result of the put.
    await operations.get();
  };
  for (const [i, way] of ROUNDS.entries()) {
    if (!t.skips(`deposed put ${i + 1}`)) await expectServed(t, round(`value ${i}`, way));
  }
}

export const kvDeposedPut: Scenario = scriptedScenario({
  name: 'kvraft/deposed-put',
  description: 'leaders are deposed during a put, and get requests before they have caught up',
  servers: 3,
  maxRaftState: -1,
  atLeast: { leaders: 2 },
  async script({ t, replicas, addClient }) {
    const [client, other] = [addClient('c0'), addClient('c1')];
    await deposeDuringPuts(t, replicas, {
      get: () => client.get('x'),
      put: (value) => client.put('x', value),
      putOther: (value) => other.put('y', value),
    });
    await askStaleLeaders(t, replicas, client, other);
  },
});
