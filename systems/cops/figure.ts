import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import type { CopsConfig } from './contract.ts';
import type { PutRequest } from './messages.ts';
import { copsLayers } from './reference.ts';

/**
 * The one-way latency between the datacenters, chosen so that a dependency is retained for 6 s, as
 * in the example of §6.3. That is 5 s of `trans_time`, 900 ms for a round trip between the
 * datacenters, and up to 100 ms until the next checkpoint announcement.
 */
const ONE_WAY_MS = 450;
/**
 * The start and end of the measurement. It starts after 6 s, because the client's list of
 * dependencies grows until the first ones expire.
 */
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
  title: 'Dependencies per put, if each dependency is retained for 6 s',
  source: 'Lloyd et al., SOSP 2011, §6.3: at 100 puts/s, 6 s of retention give 600 dependencies',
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
      points: RATES.map((rate) => [rate, 6 * rate]),
    },
    {
      name: 'COPS',
      set: { transactions: false },
      tolerance: 0.05,
      points: RATES.map((rate) => [rate, 1]),
    },
  ],
};
