import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type FigureCurve,
  fleet,
  type Scenario,
} from '../../framework/authoring/index.ts';
import { type Env, exponential } from '../../sim/index.ts';
import type { RegisterConfig } from './contract.ts';
import { registerLayers } from './reference.ts';

const READS = 20_000;
/**
 * The mean delay of all messages except write requests, in µs. These are the delays A, R and S of
 * the WARS model in Bailis et al.
 */
const OTHER_MEAN_US = 1000;
/**
 * A timer interval so long that the timer never fires. It disables retransmissions and
 * anti-entropy, which the staleness model of Bailis et al., §4.1, does not have.
 */
const NEVER_MS = 1e9;

const config: RegisterConfig = {
  strength: 'eventual',
  replicas: fleet('s', 3),
  readQuorum: 1,
  writeQuorum: 1,
  gossipMs: NEVER_MS,
  repeatMs: NEVER_MS,
};

/**
 * Wraps `env` so that each message gets an exponentially distributed delay, as in the WARS
 * staleness model of Bailis et al.
 */
function withDelays(env: Env, writeMeanMs: number): Env {
  const send: Env['send'] = (to, type, payload) => {
    const meanUs = type === 'store' ? 1000 * writeMeanMs : OTHER_MEAN_US;
    const delayUs = exponential(env.random.below(2 ** 16) * 2 ** 16 + 2 ** 15, meanUs);
    env.setTimer(delayUs / 1000, () => env.send(to, type, payload));
  };
  return Object.assign(Object.create(env) as Env, { send });
}

export const staleness: Scenario = defineScenario({
  name: 'consistency/staleness',
  description: 'measures how many reads miss a write that completed a given time earlier',
  once: true,
  maxSimMs: 10_000_000,
  layers: registerLayers,
  params: z.object({
    writeMeanMs: z
      .number()
      .min(0.01)
      .max(100)
      .default(1)
      .describe('mean network delay of a write request, in ms'),
    afterMs: z
      .number()
      .min(0)
      .max(100)
      .default(0)
      .describe(
        'time between the end of a write and the start of the read, in ms (t in the paper)',
      ),
    reads: z.int().min(1).max(READS).default(1000).describe('number of reads to measure'),
  }),
  plan: () => ({ profile: 'steady', network: { latencyUs: [1, 1] } }),
  setup(t) {
    const { writeMeanMs, afterMs, reads } = t.params;
    t.addNodes(config.replicas, (env) => {
      t.layers(env).makeRegisterReplica(withDelays(env, writeMeanMs), config);
    });
    t.addClient('c0', async (env) => {
      const client = t.layers(env).makeRegisterClient(withDelays(env, writeMeanMs), config);
      let stale = 0;
      for (const key of fleet('k', reads)) {
        await client.write(key, 'new', 0);
        await env.sleep(afterMs);
        if ((await client.read(key, 0)) === null) stale++;
      }
      t.count('% stale reads', (100 * stale) / reads);
    });
  },
  run: (t) => t.clientsDone(),
});

/**
 * Returns a curve of expected values from the WARS staleness model. Each point is [ms after the
 * write, percentage of stale reads]. The tolerance is the relative 99.9% sampling error of the
 * smallest percentage.
 */
function curve(writeMeanMs: number, points: FigureCurve['points']): FigureCurve {
  const share = Math.min(...points.map(([, percent]) => percent)) / 100;
  const tolerance = Math.floor(3290 * Math.sqrt((1 - share) / (share * READS))) / 1000;
  return {
    name: `writes take ${writeMeanMs} ms`,
    set: { writeMeanMs, reads: READS },
    tolerance,
    points,
  };
}

export const figure4: Figure = {
  name: '4',
  title: 'Stale reads t ms after a write, with N = 3 and R = W = 1',
  takeaway:
    'If reads and writes each wait for only one replica, a read may be stale, but that chance ' +
    'falls quickly as the write spreads.',
  source: 'The WARS model of Bailis et al., VLDB 2012, §4.1, with the settings of Figure 4',
  kind: 'formula',
  brokenBy: 'CN7',
  scenario: staleness.name,
  measure: '% stale reads',
  axes: { x: 'ms after the write', y: '% stale reads' },
  vary: 'afterMs',
  runs: 1,
  curves: [
    curve(1, [
      [0, 24.83],
      [1, 9.12],
      [2, 3.35],
    ]),
    curve(10, [
      [0, 58.05],
      [5, 35.21],
      [10, 21.34],
      [20, 7.85],
    ]),
    curve(0.25, [
      [0, 5.69],
      [0.5, 0.77],
    ]),
  ],
};
