/** Figure 8 of the paper: the throughput of five servers while some of them fail (§5.1). */
import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type FigurePoint,
  type Scenario,
} from '../../framework/authoring/index.ts';
import { addSaturatedEnsemble, ELECTION_MS, SLOWER } from './figure.ts';
import { zooKeeperLayers } from './reference.ts';

/**
 * The paper's failures, in seconds, as read from its plot. The plot does not show when the first
 * three servers return, so each of them is down for ten seconds.
 */
const FAILURES = [
  { isLeader: false, fromS: 48.5, untilS: 58.5 },
  { isLeader: false, fromS: 84.5, untilS: 94.5 },
  { isLeader: true, fromS: 113, untilS: 123 },
  { isLeader: false, fromS: 159.5, untilS: 190 },
  { isLeader: false, fromS: 182.5, untilS: 190 },
  { isLeader: true, fromS: 211, untilS: 246 },
];
/** The interval between two of the paper's samples, in seconds. */
const SAMPLE_S = 3;
/** A run simulates only this many seconds before its sample, because all 280 s would be slow. */
const SIMULATED_S = 20;
/** The paper does not give the session timeout. This is far above the latency of a request. */
const SESSION_MS = 3000;

export const failures: Scenario = defineScenario({
  name: 'zookeeper/failures',
  description: 'measures the operations per second at one moment of the failures of Figure 8',
  once: true,
  layers: zooKeeperLayers,
  params: z.object({
    second: z.int().min(SIMULATED_S).max(300).default(51).describe('end of the sample, in seconds'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup: (t) =>
    addSaturatedEnsemble(t, { servers: 5, reads: 70, sessionMs: SESSION_MS, clientsMove: true }),
  async run(t, { completed, replicas }) {
    const { second } = t.params;
    const msOf = (s: number): number => ELECTION_MS + 1000 * (s - second + SIMULATED_S);
    const sleepUntil = (s: number): Promise<void> => t.sleep(Math.max(0, msOf(s) - t.now()));
    const crashed = new Set<string>();
    const fail = async ({ isLeader, fromS, untilS }: (typeof FAILURES)[number]): Promise<void> => {
      await sleepUntil(Math.max(fromS, second - SIMULATED_S));
      const [node] = [...replicas].find(
        ([id, one]) => one.isLeader === isLeader && !crashed.has(id),
      )!;
      crashed.add(node);
      t.world.inject([
        { id: `kill ${node}`, kind: 'crash', node, atMs: t.now(), untilMs: msOf(untilS) },
      ]);
    };
    for (const failure of FAILURES) if (failure.untilS > second - SIMULATED_S) void fail(failure);
    await sleepUntil(second - SAMPLE_S);
    const before = completed.count;
    await sleepUntil(second);
    t.count('operations/s', Math.round((SLOWER * (completed.count - before)) / SAMPLE_S));
  },
});

const pointsOf = (thousands: Readonly<Record<number, number>>): FigurePoint[] =>
  Object.entries(thousands).map(([second, rate]) => [Number(second), 1000 * rate]);

/** The simulator's own measurements, in thousands of operations per second, by the second. */
// oxfmt-ignore
const RECORDED = {
  25: 45.8, 51: 42.6, 72: 42.2, 87: 42.6, 104: 42.5, 116: 22.5, 140: 45.8,
  162: 42.6, 174: 42.7, 185: 37.5, 200: 36.8, 215: 34.2, 235: 45.8, 270: 45.8,
};

/** The paper omits inputs that decide the depth of each dip, so its plot is not a reference. */
export const figure8: Figure = {
  name: '8',
  title: 'Throughput of five servers over time, while followers and leaders fail',
  takeaway:
    "A follower's failure costs only its share of the reads, and a leader's failure stops the " +
    'service only until the next election.',
  source: 'an earlier run, with the failures of Figure 8 in Hunt et al., USENIX ATC 2010',
  kind: 'recorded',
  brokenBy: 'ZK7',
  scenario: failures.name,
  measure: 'operations/s',
  axes: { x: 'seconds', y: 'operations/s' },
  vary: 'second',
  runs: 1,
  curves: [
    {
      name: '30% writes',
      set: {},
      tolerance: 0.05,
      points: pointsOf(RECORDED),
    },
  ],
};
