import { z } from 'zod';
import {
  addTransactionClient,
  defineScenario,
  type Figure,
  fleet,
  repeatingClient,
  type Scenario,
  settableMs,
  type Tester,
} from '../../framework/authoring/index.ts';
import { clockProfileByName, type Env } from '../../sim/index.ts';
import { connect, replicasOf, startReplica, universeOf } from './cluster.ts';
import { SpannerObserver } from './observer.ts';
import { type SpannerLayers, spannerLayers } from './reference.ts';

/** The time that a group gets to elect its first leader. */
const ELECTION_MS = 1500;
/**
 * The interval at which the replicas check their leases, and at which the scenario counts the
 * groups without a leader. A leader renews its lease three intervals before it expires, so a
 * crashed leader always has at least that much of its lease left. The interval is short because
 * §5.2 assumes that the remaining lease times are spread evenly from zero to a full lease.
 */
const POLL_MS = 20;

/** Adds all groups, and starts them at times that are spread evenly over one lease. */
export function addStaggeredGroups(
  t: Tester<unknown, SpannerLayers>,
  observer: SpannerObserver,
): void {
  const groups = Object.values(observer.universe.groups);
  for (const [i, nodes] of groups.entries()) {
    const startMs = Math.floor((i * observer.universe.leaseMs) / groups.length);
    t.addNodes(nodes, (env) => {
      const context = { layers: t.layers(env), observer, report: () => {}, t };
      env.setTimer(startMs, () => startReplica(env, context));
    });
  }
}

/** Waits until every group has a leader, and returns the leaders. */
export async function awaitLeaders(
  t: Tester<unknown, unknown>,
  observer: SpannerObserver,
): Promise<string[]> {
  const groups = Object.keys(observer.universe.groups);
  const leaders = (): string[] => groups.flatMap((group) => observer.leaderOf(group) ?? []);
  await t.sleep(observer.universe.leaseMs + ELECTION_MS);
  while (leaders().length < groups.length) await t.sleep(POLL_MS);
  return leaders();
}

/**
 * The leader-hard experiment of §5.2. The groups start at different times, so that they do not
 * renew their leases in step. The leaders of all groups then crash at once, as if they shared a
 * zone.
 */
export const leaderHard: Scenario = defineScenario({
  name: 'spanner/leader-hard',
  description:
    'kills the leaders of many groups at once, and measures the time until the groups recover',
  once: true,
  layers: spannerLayers,
  params: z.object({
    groups: z
      .int()
      .min(1)
      .max(1250)
      .default(100)
      .describe('number of replica groups (1,250 in the paper)'),
    replicas: z
      .int()
      .min(3)
      .max(7)
      .default(5)
      .describe('number of replicas per group (one in each zone)'),
    leaseMs: settableMs(100, 10_000, 'length of a leader lease'),
    left: z
      .int()
      .min(0)
      .max(100)
      .default(50)
      .describe('stop when at most this percentage of the groups is left without a leader'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const observer = new SpannerObserver(t, { ...universeOf(t.params), repeatMs: POLL_MS });
    addStaggeredGroups(t, observer);
    return observer;
  },
  async run(t, observer) {
    const groups = Object.keys(observer.universe.groups);
    const leaders = (): string[] => groups.flatMap((group) => observer.leaderOf(group) ?? []);
    const killed = new Set(await awaitLeaders(t, observer));
    const killedAtMs = t.now();
    t.world.inject([{ id: 'kill', kind: 'crash', node: [...killed], atMs: killedAtMs }]);
    const countLeaderless = (): number => leaders().filter((node) => killed.has(node)).length;
    while (100 * countLeaderless() > t.params.left * groups.length) await t.sleep(POLL_MS);
    t.count('s without a leader', (t.now() - killedAtMs) / 1000);
  },
});

/**
 * Figure 5 of the paper. According to §5.2, the leases expire evenly over the 10 seconds after the
 * leaders are killed. The length of a lease and the even spread are both inputs of the scenario, so
 * the figure is no prediction. It shows that a new leader waits for the old lease, and no longer.
 */
export const figure5: Figure = {
  name: '5',
  title: 'Time until groups have new leaders after their leaders were killed (leader-hard)',
  takeaway:
    "A group gets a new leader only when the old leader's lease has expired, so recovery is " +
    'spread over the 10 seconds of a lease.',
  source: 'Corbett et al., OSDI 2012, §5.2, on Figure 5: leases of 10 s that expire evenly',
  kind: 'formula',
  brokenBy: 'SP4',
  scenario: leaderHard.name,
  measure: 's without a leader',
  axes: { x: '% of groups still without a leader', y: 'time since the leaders crashed (s)' },
  vary: 'left',
  runs: 1,
  curves: [
    {
      name: 'leader-hard',
      set: {},
      tolerance: [0.14, 0.1],
      points: [
        [0, 10],
        [25, 7.5],
        [50, 5],
        [75, 2.5],
      ],
    },
  ],
};

/** Measures the cost of clock uncertainty. All clocks are exact, but report the error bound ε. */
export const uncertainty: Scenario = defineScenario({
  name: 'spanner/uncertainty',
  allow: ['unchecked-history'],
  description: 'three clients write one account at once, and a table shows how long each one waits',
  once: true,
  layers: spannerLayers,
  params: z.object({
    errorMs: z.int().min(0).max(400).default(100).describe('error bound of TT.now() (ε)'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const size = { groups: 1, replicas: 3, leaseMs: 10_000 };
    const observer = new SpannerObserver(t, universeOf(size));
    const clock = { ...clockProfileByName('perfect'), boundUs: 1000 * t.params.errorMs };
    const start = (env: Env): void =>
      startReplica(env, { layers: t.layers(env), observer, report: () => {} });
    t.addNodes(replicasOf(size), start, { clock });
    return observer;
  },
  async run(t, observer) {
    await t.sleep(ELECTION_MS);
    const deposit = { op: 'write', steps: [{ key: 'k0', add: 1 }], thinkMs: 0 };
    for (const id of fleet('c', 3)) {
      addTransactionClient(t, repeatingClient(id, deposit), (env) => connect(env, t, observer));
    }
    await t.clientsDone();
    for (const { client, invokedUs, completedUs = invokedUs } of t.history.lines) {
      t.row({
        client,
        'ms until its write returned': ((completedUs - invokedUs) / 1000).toFixed(0),
      });
    }
  },
});
