import { expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import type { JsonObject } from '../../definitions/define/plan.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { stringWorkload } from '../workload/string-workload.ts';
import { defineSystem } from './define-system.ts';
import { DEPOSITIONS } from '../../definitions/define/plan.ts';
import { anyOf } from './outages.ts';

const SERVERS = ['s0', 's1', 's2'];

/**
 * Deposes s0 at 105 ms. All nodes ping each other every 10 ms, and write to their disks every
 * 50 ms. Returns the time at which each link last delivered a ping before the cut was healed.
 */
async function lastPings(deposition: JsonObject): Promise<Record<string, number>> {
  const last: Record<string, number> = {};
  const start = async (env: Env): Promise<void> => {
    env.receive({
      ping(_: object, from) {
        if (env.now() < 1000) last[`${from}>${env.id}`] = 10 * Math.floor(env.now() / 10);
      },
    });
    for (let i = 0; ; i++, await env.sleep(10)) {
      if (i % 5 === 0) env.disk.save('step', String(i));
      for (const to of [...SERVERS, 'master']) env.send(to, 'ping', {});
    }
  };
  const { scenarios } = defineSystem({
    name: 'pings',
    layers: { start },
    contract: { start: [] },
    workload: stringWorkload(),
    roles: { server: { nodes: () => SERVERS, start }, master: { nodes: () => ['master'], start } },
    client: () => ({ get: () => Promise.resolve(''), append: () => Promise.resolve() }),
    timeouts: () => ({ lease: 100 }),
    tolerates: () => anyOf(SERVERS),
  });
  const scenario = scenarios.find(({ name }) => name === 'pings/deposed-server')!;
  const plan = makePlan(scenario, '1');
  const plain = { op: 'depose', waitMs: 105, candidates: SERVERS, victim: 'first', cutMs: 1000 };
  const entry = plan.clients.find(({ id }) => id === DEPOSITIONS)!;
  const clients = [{ ...entry, intents: [{ ...plain, ...deposition }] }];
  const { result } = await runScenario(scenario, {
    ...plan,
    clients,
    faults: [],
    profile: 'steady',
    disk: 'perfect',
  });
  expect(result.verdict).toBe('pass');
  return last;
}

test.each<[JsonObject, Record<string, number>]>([
  [{}, { 's0>s1': 100, 's1>s0': 100, 's0>master': 100, 's1>s2': 990 }],
  [{ allies: ['s1'] }, { 's0>s1': 990, 's1>s2': 100 }],
  [{ isWithinRole: true }, { 's0>s1': 100, 's0>master': 990, 's1>master': 990 }],
  [{ lateMs: 100 }, { 's0>s1': 200, 's1>s0': 300 }],
  [{ partialMs: 100 }, { 's0>s1': 100, 's0>s2': 200 }],
  [{ oneWayMs: 100 }, { 's0>s1': 200, 's1>s0': 100 }],
  [{ steps: 2 }, { 's0>s1': 190 }],
  // Shrinking may remove the clients that a deposition refers to.
  [
    { writers: 'held', paused: 'reader', pauseMs: 50 },
    { 's0>s1': 100, 's1>s2': 990 },
  ],
])('a deposition with %j cuts the links at %j', async (deposition, expected) => {
  expect(await lastPings(deposition)).toMatchObject(expected);
});
