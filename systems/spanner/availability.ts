/** Figure 5 of the paper: the reads that complete before and after a zone is killed (§5.2). */
import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../framework/authoring/index.ts';
import { SpannerClient } from './client.ts';
import { universeOf } from './cluster.ts';
import { addStaggeredGroups, awaitLeaders } from './figure.ts';
import { SpannerObserver } from './observer.ts';
import { spannerLayers } from './reference.ts';

/** The paper's five zones and leases of 10 s, with a fiftieth of its groups. */
const SIZE = { groups: 25, replicas: 5, leaseMs: 10_000 };
/** Each simulated read stands for this many of the paper's 50,000 reads per second. */
const SCALE = 1000;
const READ_EVERY_MS = 20;
/** The paper's plot has 50,000 reads at time 0, so the load starts a second earlier. */
const LEAD_MS = 1000;
const KILL_MS = 5000;
/** The time after which a client tries another replica. The paper does not give it. */
const CLIENT_REPEAT_MS = 1000;

export const zoneFailure: Scenario = defineScenario({
  name: 'spanner/zone-failure',
  description: 'kills one replica of every group, and counts the reads that complete',
  once: true,
  layers: spannerLayers,
  params: z.object({
    killsLeaders: z.boolean().default(true).describe('kill the leaders instead of followers'),
    seconds: z.int().min(1).max(60).default(10).describe('time at which to count the reads'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const observer = new SpannerObserver(t, universeOf(SIZE));
    addStaggeredGroups(t, observer);
    return observer;
  },
  async run(t, observer) {
    const { killsLeaders, seconds } = t.params;
    const leaders = await awaitLeaders(t, observer);
    const followers = Object.values(observer.universe.groups).map((nodes) =>
      nodes.find((node) => !leaders.includes(node))!,
    );
    const node = killsLeaders ? leaders : followers;
    t.world.inject([{ id: 'kill', kind: 'crash', node, atMs: t.now() + LEAD_MS + KILL_MS }]);
    let completed = 0;
    t.addNode('reader', (env) => {
      const universe = { ...observer.universe, repeatMs: CLIENT_REPEAT_MS };
      const client = new SpannerClient(env, universe, t.layers(env).rules);
      // Reads arrive at a fixed rate, so they queue up while their group has no leader.
      const read = (n: number): void => {
        client.transact([{ key: `k${n % SIZE.groups}` }], () => void completed++);
        env.setTimer(READ_EVERY_MS, () => read(n + 1));
      };
      read(0);
    });
    await t.sleep(LEAD_MS + 1000 * seconds);
    t.count('reads', SCALE * completed);
  },
});

export const figure5Reads: Figure = {
  name: '5-reads',
  title: 'Reads completed over time, if a zone is killed after five seconds',
  takeaway:
    'Losing followers changes nothing, but losing the leaders stops the reads of each group ' +
    'until its lease has expired.',
  source: 'Corbett et al., OSDI 2012, Figure 5 (digitised)',
  kind: 'predicted',
  brokenBy: 'SP4',
  scenario: zoneFailure.name,
  measure: 'reads',
  axes: { x: 'seconds', y: 'cumulative reads' },
  vary: 'seconds',
  runs: 1,
  curves: [
    {
      name: 'leader-hard',
      killsLeaders: true,
      thousands: { 4: 250, 7: 296, 9: 350, 11: 450, 13: 590, 15: 771, 20: 1045 },
    },
    { name: 'non-leader', killsLeaders: false, thousands: { 4: 250, 10: 550, 20: 1050 } },
  ].map(({ name, killsLeaders, thousands }) => ({
    name,
    set: { killsLeaders },
    tolerance: 0.1,
    points: Object.entries(thousands).map(([second, reads]) => [Number(second), 1000 * reads]),
  })),
};
