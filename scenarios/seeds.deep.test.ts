import type { FixtureSpec } from '../framework/harness/job/job.ts';
import { describe, expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import type { JsonObject } from '../framework/definitions/define/plan.ts';
import { Registry } from '../framework/pack/registry.ts';
import type { RunResult } from '../framework/definitions/judge/result.ts';
import { userModules } from './node-catalogue.ts';
import type { SweepSummary } from '../framework/harness/sweep/summary.ts';
import { summarise } from '../framework/harness/sweep/tally.ts';
import { activityText } from '../framework/report/text/run.ts';
import { Fixture } from '../framework/loader/load/node-fixture.ts';
import { packageFile } from '../framework/common/node-package-file.ts';

const registry = new Registry(packs);

/** Number of seeds to run for each course test and chaos scenario, by lab. */
const SEEDS: Readonly<Record<number, number>> = { 1: 500, 2: 1000, 3: 200, 4: 200, 5: 100 };

/** The independent implementations to test, with their labs and seed counts. */
const OTHERS = [
  { lab: 2, impl: 'examples/kv-async.ts', seeds: 100 },
  { lab: 3, impl: 'examples/raft-async.ts', seeds: 50 },
  { lab: 5, impl: 'examples/shardkv-async.ts', seeds: 50 },
] as const;

/**
 * Parameters that make a scenario run longer. The independent implementations are slower than the
 * reference, and would otherwise miss the scenario's minimum number of operations.
 */
const LONGER_FOR_OTHERS: Readonly<Record<string, JsonObject>> = {
  'kv/put-concurrent-reliable': { forMs: 8000 },
  'shardkv/chaos-3': { chaosMs: 8000 },
  'shardkv/chaos-5': { chaosMs: 8000 },
};

/**
 * The number of seeds for the churn scenarios. Their logs grow to thousands of entries, and the
 * independent Raft saves its whole log at each change, so a run's cost is quadratic in its length.
 */
const CHURN_SEEDS_FOR_OTHERS = 5;

function names(lab: number, isChaosToo: boolean): string[] {
  return registry.scenarios
    .filter((scenario) => scenario.lab === lab)
    .filter(({ test: official, isChaos }) => official !== undefined || (isChaosToo && isChaos))
    .map(({ name }) => name);
}

const show = (text: string): void => void process.stdout.write(`${text}\n`);

async function sweep(spec: FixtureSpec, seeds: number): Promise<SweepSummary> {
  const fixture = await Fixture.open(registry, spec, userModules);
  const results: RunResult[] = [];
  for (let seed = 1; seed <= (fixture.info.once ? 1 : seeds); seed++) {
    results.push((await fixture.run({ from: { seed: String(seed) }, isTraced: false })).result);
  }
  const { atLeast } = registry.scenario(spec.scenario);
  const summary = summarise(spec.scenario, results, fixture.info.probes, false, atLeast);
  const medians = summary.activity.map((row): [string, number] => [row.name, row.median]);
  show(`${spec.scenario}: ${results.length} seeds, digest ${summary.digest}`);
  show(`  median ${activityText(medians)}`);
  return summary;
}

/** Returns the parameter sets for each edition of a lab's tests. Only lab 1 has several. */
const editions = (lab: number): JsonObject[] =>
  lab === 1 ? [{ edition: 2025 }, { edition: 2026 }] : [{}];

interface Row {
  readonly spec: FixtureSpec;
  readonly seeds: number;
}

function rowsOf(lab: number, seeds: number): Row[] {
  return names(lab, true).flatMap((scenario) => {
    const isOfficial = registry.scenario(scenario).test !== undefined;
    const all = isOfficial ? editions(lab) : [{}];
    return all.map((params) => ({ spec: { scenario, overrides: { params } }, seeds }));
  });
}

const ours = Object.entries(SEEDS).flatMap(([lab, seeds]) => rowsOf(Number(lab), seeds));
const others = OTHERS.flatMap(({ lab, impl, seeds }) =>
  names(lab, lab !== 3).map((scenario): Row => {
    const params = LONGER_FOR_OTHERS[scenario] ?? {};
    const spec = { scenario, impl: packageFile(impl), overrides: { params } };
    return { spec, seeds: scenario.endsWith('-churn') ? CHURN_SEEDS_FOR_OTHERS : seeds };
  }),
);

describe.each<{ whose: string; rows: Row[] }>([
  { whose: 'the reference implementation', rows: ours },
  { whose: 'an independent implementation', rows: others },
])('with $whose', ({ rows }) => {
  test.each(rows)('$seeds seeds of $spec.scenario', { timeout: 3_600_000 }, async (row) => {
    const { groups, verdict } = await sweep(row.spec, row.seeds);

    expect(groups).toEqual([]);
    expect(verdict).toBe('pass');
  });
});
