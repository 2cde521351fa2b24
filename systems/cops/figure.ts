import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { CopsConfig } from './contract.ts';
import type { PutRequest } from './messages.ts';
import { copsLayers } from './reference.ts';

/** Half of the round trip of 70 ms that §6.3 gives as an example. */
const ONE_WAY_MS = 35;
/**
 * The time for which a dependency is retained, in s: `trans_time`, one round trip between the
 * datacenters, and one interval of the checkpoint announcements.
 */
const RETENTION_S = 5 + 0.07 + 0.1;
/** The measurement starts once the client's list of dependencies has stopped growing. */
const [FROM_MS, UNTIL_MS] = [6500, 7500];

export const dependencies: Scenario = defineScenario({
  name: 'cops/dependencies',
  description: 'measures the dependencies per put of a client that keeps writing new keys',
  once: true,
  layers: copsLayers,
  params: z.object({
    putsPerS: z.int().min(1).max(200).default(10).describe('number of puts per second'),
    transactions: z.boolean().default(true).describe('run COPS-GT instead of plain COPS'),
  }),
  plan: () => ({ profile: 'steady', network: { regionUs: { 'eu>us': 1000 * ONE_WAY_MS } } }),
  setup(t) {
    const configAt = (datacenter: number): CopsConfig => ({
      datacenters: [['us0'], ['eu0']],
      datacenter,
      hasTransactions: t.params.transactions,
      transTimeMs: 5000,
      repeatMs: 2000,
    });
    for (const [i, region] of ['us', 'eu'].entries()) {
      const start = (env: Env): void => void t.layers(env).makeCopsServer(env, configAt(i));
      t.addNode(`${region}0`, start, { labels: { region } });
    }
    t.addClient('c0', async (env) => {
      const sizes: number[] = [];
      const request: Env['request'] = (to, method, args, ...rest) => {
        const { all, nearest } = args as PutRequest;
        if (env.monotonic() >= FROM_MS) sizes.push(Math.max(all.length, nearest.length));
        env.request(to, method, args, ...rest);
      };
      const observed = Object.assign(Object.create(env) as Env, { request });
      const client = t.layers(env).makeCopsClient(observed, configAt(0));
      for (let i = 1; env.monotonic() < UNTIL_MS; i++) {
        await client.put(`k${i}`, 'value');
        await env.sleep(Math.max(0, (1000 * i) / t.params.putsPerS - env.monotonic()));
      }
      t.count('dependencies per put', sizes.reduce((sum, size) => sum + size, 0) / sizes.length);
    });
  },
  run: (t) => t.clientsDone(),
});

const RATES = [10, 30, 100];

export const dependencyFigure: Figure = {
  name: 'dependencies',
  title: 'Dependencies per put of a client that keeps writing new keys',
  takeaway:
    "COPS needs only a write's nearest dependency, but get transactions need all recent ones, " +
    'whose number grows with the write rate.',
  source:
    'Derived from Lloyd et al., SOSP 2011, §5.1: the put rate times the sum of trans_time, a ' +
    'round trip and a checkpoint interval, which is 5.17 s. §6.3 reports a lag of about 6 s',
  kind: 'formula',
  brokenBy: 'CO7',
  scenario: dependencies.name,
  measure: 'dependencies per put',
  axes: { x: 'puts/s', y: 'dependencies per put' },
  vary: 'putsPerS',
  runs: 1,
  curves: [
    {
      name: 'COPS-GT',
      set: { transactions: true },
      tolerance: 0.05,
      points: RATES.map((rate) => [rate, Math.round(RETENTION_S * rate)]),
    },
    {
      name: 'COPS',
      set: { transactions: false },
      tolerance: 0.05,
      points: RATES.map((rate) => [rate, 1]),
    },
  ],
};
