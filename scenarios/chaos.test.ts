/** Runs each lab's reference implementation as a whole, under faults and with all its checks. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { JsonObject } from '../framework/definitions/define/plan.ts';
import { Registry } from '../framework/pack/registry.ts';
import { summarise } from '../framework/harness/sweep/tally.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { labPacks } from './labs.ts';

// The catalogue would also load every system.
const registry = new Registry(labPacks);

test.each<[string, JsonObject, Record<string, number>]>([
  ['mapreduce/chaos-local', {}, { crashes: 1, 'maps done again': 1 }],
  ['kv/chaos', {}, { 'under faults': 10 }],
  ['lock/chaos', {}, { 'under faults': 10 }],
  ['raft/chaos-5', {}, { crashes: 1, leaders: 2 }],
  [
    'kvraft/chaos-3',
    { maxRaftState: 500, storage: 'disk' },
    { crashes: 1, 'snapshots installed': 1 },
  ],
  ['shardkv/chaos-3', { maxRaftState: 500 }, { crashes: 1, 'shards moved': 10 }],
])('the reference passes two seeds of %s %j', async (name, params, least) => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const scenario = registry.scenario(name);
  const results = [];
  for (const seed of [1, 2]) results.push((await runScenario(scenario, seed, { params })).result);
  const { activity } = summarise(name, results, scenario.probes, false);
  const totals = new Map(activity.map((row) => [row.name, row.total]));

  expect(results.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  // This test also runs in a user's clone, in which an added operation turns off one check.
  const warnings = warn.mock.calls.map(([text]) => String(text));
  // A Raft that writes its own files has no persister to check.
  expect(warnings.filter((text) => !text.includes('is an added operation'))).toEqual(
    params['storage'] === 'disk' ? [expect.stringContaining('use of the persister')] : [],
  );
  for (const [what, count] of Object.entries(least))
    expect(totals.get(what), `the total of "${what}"`).toBeGreaterThanOrEqual(count);
});
