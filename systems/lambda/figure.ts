import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  type Scenario,
} from '../../framework/authoring/index.ts';
import { lambdaLayers } from './reference.ts';
import { type Code, FOUR_OF_FIVE, serveStripes, type Zone } from './zone.ts';

interface Scheme {
  readonly code: Code;
  /**
   * Returns the probability that a chunk read is late, if each cache server's reply is late with
   * probability `p`.
   */
  lateness(p: number): number;
  /**
   * The allowed relative difference between the measured and the predicted share of late reads.
   * `readsFor` chooses the sample size so that this is a 99.9% confidence interval.
   */
  readonly tolerance: number;
}

const fourOnTime = (p: number): number => (1 - p) * (1 - p) * (1 - p) * (1 - p);

const SCHEMES = {
  '4 of 5': {
    code: FOUR_OF_FIVE,
    lateness: (p) => 1 - fourOnTime(p) * (1 - p) - 5 * p * fourOnTime(p),
    tolerance: 0.33,
  },
  '4 of 4': { code: { data: 4, parity: 0 }, lateness: (p) => 1 - fourOnTime(p), tolerance: 0.1 },
  'one server': { code: { data: 1, parity: 0 }, lateness: (p) => p, tolerance: 0.1 },
} as const satisfies Readonly<Record<string, Scheme>>;

const LATE_MS = 20;
/** The z-score of a two-sided 99.9% confidence interval. */
const Z_SCORE = 3.29;

/**
 * Returns how many reads to measure, so that the share of late reads is within `tolerance` of its
 * prediction with a probability of 99.9%.
 */
function readsFor({ lateness, tolerance }: Scheme, p: number): number {
  const ratio = Z_SCORE / tolerance;
  return Math.ceil((ratio * ratio * (1 - lateness(p))) / lateness(p));
}

export const tailLatency: Scenario = defineScenario({
  name: 'lambda/tail-latency',
  description: 'measures how many chunk reads are late if some cache servers reply late',
  once: true,
  layers: lambdaLayers,
  maxSimMs: 3_600_000,
  params: z.object({
    scheme: z.enum(['4 of 5', '4 of 4', 'one server']).default('4 of 5').describe('erasure code'),
    late: z
      .int()
      .min(1)
      .max(50)
      .default(10)
      .describe("percentage of the cache servers' replies that are late"),
  }),
  plan(_, { late }) {
    const delay = { types: ['getStripe.reply'], extraMs: [LATE_MS, LATE_MS] } as const;
    return {
      profile: 'steady',
      faults: [{ id: 'late', kind: 'delay', atMs: 0, ppm: late * 10_000, ...delay }],
    };
  },
  setup(t) {
    const config = { caches: fleet('z', 5), cacheTimeoutMs: 50 };
    const reader: { zone?: Zone } = {};
    t.addNodes(config.caches, (env) => serveStripes(env), { isSynchronous: true });
    t.addNode(
      'w0',
      (env) => {
        reader.zone = t.layers(env).makeZone(env, config, SCHEMES[t.params.scheme].code);
        reader.zone.put('chunk', 'a sealed chunk..');
      },
      { isSynchronous: true },
    );
    return reader;
  },
  async run(t, reader) {
    const reads = readsFor(SCHEMES[t.params.scheme], t.params.late / 100);
    let [finished, late] = [0, 0];
    const read = (done: (answer: boolean) => void): void => {
      const startMs = t.now();
      reader.zone!.get('chunk', () => {
        if (t.now() - startMs >= LATE_MS) late++;
        if (++finished === reads) done(true);
        else read(done);
      });
    };
    await t.sleep(10);
    await t.ask('w0', read);
    t.count('reads', reads);
    t.count('late reads per 100,000', Math.round((100_000 * late) / reads));
  },
});

export const fifthStripe: Figure = {
  name: 'fifth-stripe',
  title: 'Late reads with and without a parity stripe',
  takeaway:
    'Needing all four stripes multiplies the chance of a slow read, but needing any four of ' +
    'five makes it rarer than with one server.',
  source:
    'Derived from the 4-of-5 code of Brooker et al., USENIX ATC 2023; not a plot of the paper',
  kind: 'formula',
  brokenBy: 'LB3',
  scenario: tailLatency.name,
  measure: 'late reads per 100,000',
  axes: { x: '% of stripe requests that a cache delays', y: 'delayed chunk reads per 100,000' },
  vary: 'late',
  runs: 1,
  curves: Object.entries(SCHEMES).map(([scheme, { lateness, tolerance }]) => ({
    name: scheme,
    set: { scheme },
    tolerance,
    points: [1, 2, 5, 10].map((x) => [x, Math.round(100_000 * lateness(x / 100))] as const),
  })),
};
