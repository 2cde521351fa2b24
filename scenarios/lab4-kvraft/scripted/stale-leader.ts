/**
 * Sends requests to a leader whose state machine lacks an acknowledged write. A handler that
 * replies from its local state is wrong only at such a moment. The request must also be the clerk's
 * first attempt, because after a timeout the clerk turns a wrong error into ErrMaybe.
 */
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import type { ScriptedNode } from '../../../framework/authoring/workload/scripted-node.ts';
import type { KvClerk } from '../../../kvsrv/index.ts';
import type { ScriptRun } from '../kv-scripted.ts';

type Run = Pick<
  Tester<unknown, unknown>,
  'now' | 'sleep' | 'inTime' | 'inject' | 'heal' | 'skips' | 'expectDone'
>;
type Client = Pick<ScriptedNode<KvClerk>, 'id' | 'ask'>;
type Group = Pick<ScriptRun['replicas'], 'ids' | 'leader' | 'restart'>;

/** The ways to get a new leader that has not applied the last request. */
export const SUCCESSIONS = ['restart', 'election'] as const;
export type Succession = (typeof SUCCESSIONS)[number];

/** The script continues without a leader after this time, in ms. */
const ELECTION_MS = 5000;
const POLL_MS = 20;
/** Time allowed for a leader to reply on its own, or to learn that it was deposed, in ms. */
const SETTLE_MS = 250;
/** How long a request may stay pending before another client adds an entry to the log, in ms. */
const QUIET_MS = 300;
const LIMIT_MS = 30_000;

/** Asserts that requests to a connected majority finish. */
export function expectServed(t: Pick<Run, 'expectDone'>, work: Promise<unknown>): Promise<void> {
  return t.expectDone('a majority serves requests', LIMIT_MS, work, () => ({
    kind: 'no reply from a connected majority',
    message: `a request to a connected majority got no reply within ${LIMIT_MS / 1000} s`,
  }));
}

/**
 * Waits for a request that a deposed leader holds. That leader may notice its state only when it
 * applies an entry of the new term, so `write` adds such entries meanwhile.
 */
export async function finishAtOldLeader(
  t: Pick<Run, 'inTime'>,
  request: Promise<unknown>,
  write: () => Promise<unknown>,
): Promise<void> {
  while (!(await t.inTime(QUIET_MS, request))) await write();
}

async function awaitLeader(t: Run, group: Group, among?: readonly number[]): Promise<void> {
  const untilMs = t.now() + ELECTION_MS;
  while (t.now() < untilMs && (await group.leader(among)) === undefined) await t.sleep(POLL_MS);
}

/** Cuts the leader off until it has a successor. Returns a function that reconnects it. */
async function isolateLeader(
  t: Run,
  group: Group,
  clients: readonly string[] = [],
): Promise<() => void> {
  const old = (await group.leader()) ?? 0;
  const between = [group.ids[old]!, [...group.ids.toSpliced(old, 1), ...clients]] as const;
  const id = t.inject({ kind: 'loss', between, ppm: 1_000_000 });
  await awaitLeader(t, group, [...group.ids.keys()].toSpliced(old, 1));
  return () => t.heal(id);
}

/** Replaces the leader. Call it right after a reply, before the followers learn of the commit. */
export async function replaceLeader(t: Run, group: Group, way: Succession): Promise<void> {
  if (way === 'restart') {
    group.restart();
  } else {
    const reconnect = await isolateLeader(t, group);
    reconnect();
    await t.sleep(SETTLE_MS);
  }
  await awaitLeader(t, group);
}

/**
 * Sends a get, and puts to a key that is missing or outdated, to each kind of stale leader. The
 * linearizability check verifies the results.
 */
export async function askStaleLeaders(
  t: Run,
  group: Group,
  client: Client,
  other: Client,
): Promise<void> {
  for (const way of [...SUCCESSIONS, 'partition'] as const) {
    if (t.skips(`stale leaders by ${way}`)) continue;
    const key = `after-${way}`;
    let version = 0;
    const get = (): Promise<unknown> => client.ask((clerk) => clerk.get(key));
    const put = (by: Client): Promise<unknown> =>
      by.ask((clerk) => clerk.put(key, `value ${version}`, version++));
    for (const request of [() => put(client), () => put(client), get]) {
      if (way !== 'partition') {
        await expectServed(t, put(client));
        await replaceLeader(t, group, way);
        await expectServed(t, request());
        continue;
      }
      // The first clerk now remembers the old leader, while the second writes at the new one.
      await expectServed(t, get());
      const reconnect = await isolateLeader(t, group, [other.id]);
      await expectServed(t, put(other));
      const reply = request();
      await t.inTime(SETTLE_MS, reply);
      reconnect();
      await expectServed(
        t,
        finishAtOldLeader(t, reply, () => other.ask((clerk) => clerk.put('other', 'value', 0))),
      );
    }
  }
}
