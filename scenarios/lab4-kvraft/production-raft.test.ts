import { expect, test } from 'vitest';
import { overSeeds, runScenario } from '../../testing/index.ts';
import { lab4 } from './pack.ts';

const chaos = lab4.scenarios.find(({ name }) => name === 'kvraft/chaos-3')!;
const params = { raft: 'production', operations: 100 };

test("the service passes lab 4's checks on production Raft, with snapshots", async () => {
  const atLeast = { leaders: 2, 'snapshots taken': 5 };

  expect(await overSeeds(chaos, { seeds: 5, params, atLeast })).toMatchObject({ verdict: 'pass' });
});

test('the parameter changes the run', async () => {
  const production = await runScenario(chaos, 1, { params });
  const lab = await runScenario(chaos, 1, { params: { ...params, raft: 'lab' } });

  expect(production.result.digest).not.toBe(lab.result.digest);
});
