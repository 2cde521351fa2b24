/**
 * Scenarios that test from outside what timestamps are for: commits respect real time, and reads of
 * the past need neither locks nor the leader.
 */
import {
  addTransactionClient,
  FIRST_BALANCE,
  recordedTransact,
  repeatingClient,
  type Tester,
  transfer,
} from '../../framework/authoring/index.ts';
import { SpannerClient } from './client.ts';
import { connect, type Params, type SpannerScenario } from './cluster.ts';
import type { SpannerObserver } from './observer.ts';
import type { SpannerLayers } from './reference.ts';
import { drawSpannerClients } from './workload.ts';

export const COMMIT_WAIT_CHECK = 'a commit timestamp has passed when its transaction returns';
export const START_CHECK = 'a commit timestamp is later than the call of its transaction';
export const PAST_READ_CHECK = 'a read of the past does not wait for a later transaction';
export const FOLLOWER_READ_CHECK = 'a replica that is up to date serves a read on its own';

type SpannerTester = Tester<Params, SpannerLayers>;

/** The time that a read gets in these scenarios. It lets a client try every replica many times. */
const READ_LIMIT_MS = 2000;

const trueTime: SpannerScenario = {
  name: 'spanner/true-time',
  description: "each commit timestamp must lie between its transaction's call and its return",
  defaults: { groups: 3, operations: 10 },
  // Turn the invariants off, so that the checks below apply whatever the replicas report.
  invariants: [],
  plan: (stream, params) => ({ clocks: 'ntp', clients: drawSpannerClients(stream, params) }),
  async run(t, { observer }) {
    await t.clientsDone();
    for (const { client, number, at } of observer.commits) {
      const line = t.history.lines.filter((one) => one.client === client)[number]!;
      const { invokedUs, completedUs = Infinity } = line;
      const problem = () => ({
        message:
          `a transaction of ${client} ran from ${invokedUs} to ${completedUs} µs in true time, ` +
          `but its commit timestamp is ${at} µs`,
        kind: 'the commit timestamp is outside the transaction',
      });
      t.expect(COMMIT_WAIT_CHECK, at <= completedUs, problem);
      t.expect(START_CHECK, at >= invokedUs, problem);
    }
  },
};

/** Adds 1 to an account that has not been written yet, and returns the commit timestamp. */
async function deposit(t: SpannerTester, observer: SpannerObserver, key: string): Promise<number> {
  t.addClient('writer', async (env) => {
    const transact = recordedTransact(t, env, connect(env, t, observer));
    await transact({ op: 'write', steps: [{ key, add: 1 }] });
  });
  await t.clientsDone();
  return observer.commits[0]!.at;
}

/**
 * Adds the node `reader`, which reads an account just before and at the timestamp of a
 * {@link deposit}. Asserts that both reads return in time, and with the right balances.
 * @param hidden the replicas that the reader cannot reach
 * @param situation completes the message of a violation of `check`
 */
async function expectPastReads(
  t: SpannerTester,
  { universe }: SpannerObserver,
  {
    key,
    ts,
    hidden,
  }: { readonly key: string; readonly ts: number; readonly hidden: readonly string[] },
  [check, situation]: readonly [check: string, situation: string],
): Promise<void> {
  const balances: number[] = [];
  t.addNode('reader', (env) => {
    const client = new SpannerClient(env, universe, t.layers(env).rules);
    client.readAt(ts - 1, [{ key }], (before) =>
      client.readAt(ts, [{ key }], (after) => balances.push(...before, ...after)),
    );
  });
  if (hidden.length > 0) t.inject({ id: 'hidden', kind: 'cut', between: ['reader', hidden] });
  await t.sleep(READ_LIMIT_MS);
  t.expectInTime(check, balances.length > 0, () => ({
    message: `a read of ${key} at ${ts} µs got no reply in ${READ_LIMIT_MS} ms, ${situation}`,
    kind: 'the read is still pending',
  }));
  const isCorrect = balances[0] === FIRST_BALANCE && balances[1] === FIRST_BALANCE + 1;
  t.expect("a read at a commit timestamp sees that transaction's writes", isCorrect, () => ({
    message:
      `a transaction added 1 to ${key} at ${ts} µs, but reads at ${ts - 1} and ${ts} µs returned ` +
      balances.join(' and '),
    kind: 'the reads around a commit are wrong',
  }));
}

const pastReads: SpannerScenario = {
  name: 'spanner/past-reads',
  description:
    'a prepared transaction is blocked, and reads of older versions must not wait for it',
  plan: () => ({ clients: [] }),
  async run(t, cluster) {
    const { observer } = cluster;
    const { groups, groupOf } = observer.universe;
    const ts = await deposit(t, observer, 'k1');
    const [coordinator, participant] = [groups[groupOf('k0')]!, groups[groupOf('k1')]!];
    if (coordinator !== participant) {
      t.inject({ id: 'groups', kind: 'cut', between: [coordinator, participant] });
    }
    const blocked = repeatingClient('blocked', { ...transfer('k0', 'k1'), thinkMs: 0 });
    addTransactionClient(t, blocked, (env) => connect(env, t, observer));
    // Wait until the participant has locked k1 for writing, and has prepared.
    await t.sleep(700);
    const situation = 'while a later transaction on that key waited for its coordinator';
    await expectPastReads(t, observer, { key: 'k1', ts, hidden: [] }, [PAST_READ_CHECK, situation]);
    await cluster.healAndFinish(t.now());
  },
};

const followerReads: SpannerScenario = {
  name: 'spanner/follower-reads',
  description: 'a follower is cut off with a client, and must still serve the versions that it has',
  part: 'follower-reads',
  plan: () => ({ clients: [] }),
  async run(t, cluster) {
    const { observer } = cluster;
    const ts = await deposit(t, observer, 'k0');
    // Wait until every replica has learned that the commit record is in the log.
    await t.sleep(1000);
    const replicas = observer.universe.groups['g0']!;
    const follower = replicas.find((node) => node !== observer.leaderOf('g0')) ?? replicas[0]!;
    const others = replicas.filter((node) => node !== follower);
    if (others.length > 0) {
      t.inject({ id: 'alone', kind: 'cut', between: [follower, others] });
    }
    const situation = `although the client can reach ${follower}, which has that version`;
    await expectPastReads(t, observer, { key: 'k0', ts, hidden: others }, [
      FOLLOWER_READ_CHECK,
      situation,
    ]);
    await cluster.healAndFinish(t.now());
  },
};

const repeatedCommits: SpannerScenario = {
  ...trueTime,
  name: 'spanner/repeated-commits',
  description: 'copies of requests and votes arrive during the commit wait, and must wait too',
  defaults: { groups: 2, replicas: 1, operations: 10 },
  plan: (stream, params) => ({
    ...trueTime.plan!(stream, params),
    faults: [{ id: 'twice', kind: 'duplicate', atMs: 0, ppm: 1_000_000, laterMs: [1, 8] }],
  }),
};

export const timestampScenarios: readonly SpannerScenario[] = [
  trueTime,
  repeatedCommits,
  pastReads,
  followerReads,
];
