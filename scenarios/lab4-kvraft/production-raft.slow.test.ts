import { expect, test } from 'vitest';
import { Trace } from '../../sim/index.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { lab4 } from './pack.ts';

const chaos = lab4.scenarios.find(({ name }) => name === 'kvraft/chaos-3')!;
const params = { raft: 'production', operations: 100 };

test("the service passes lab 4's checks on production Raft, with snapshots", async () => {
  const atLeast = { leaders: 2, 'snapshots taken': 5 };

  expect(await overSeeds(chaos, { seeds: 5, params, atLeast })).toMatchObject({ verdict: 'pass' });
});

test.each([
  { raft: 'production', hasPreVotes: true },
  { raft: 'lab', hasPreVotes: false },
])('raft=$raft selects the Raft that the servers run', async ({ raft, hasPreVotes }) => {
  const trace = new Trace('full');

  await runScenario(chaos, 1, { params: { ...params, raft }, trace });

  const labels = new Set([...trace].map(({ label }) => label));
  expect(labels).toContain('RequestVote');
  expect(labels.has('PreVote')).toBe(hasPreVotes);
});
