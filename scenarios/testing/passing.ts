/** Test helpers that run a lab scenario on a few seeds and check its results and activity. */
import { expect } from 'vitest';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import { sum } from '../../framework/common/sum.ts';
import { summarise } from '../../framework/harness/sweep/tally.ts';
import { runReference } from './broken-code.ts';
import { userModules } from '../node-catalogue.ts';
import { registry } from './caught.ts';

/** The minimum total of each activity counter, summed over all runs. */
export type Least = Readonly<Record<string, number>>;

/** Selects the seeds, implementation and parameters with which a scenario is run. */
export interface Runs {
  /** A list of seeds, or a number n for the seeds 1 to n. */
  readonly seeds: number | readonly string[];
  /** Path of the implementation to test. Defaults to the reference implementation. */
  readonly impl?: string | undefined;
  readonly params?: JsonObject | undefined;
}

const known = new Map<string, Promise<RunResult[]>>();

/**
 * Runs a scenario and returns the results. Results are cached, so tests can share the same runs.
 */
export function results(scenario: string, runs: Runs): Promise<RunResult[]> {
  const key = JSON.stringify([scenario, runs]);
  const done = known.get(key) ?? run(scenario, runs);
  known.set(key, done);
  return done;
}

async function run(name: string, { seeds, impl, params = {} }: Runs): Promise<RunResult[]> {
  const all =
    typeof seeds === 'object' ? seeds : Array.from({ length: seeds }, (_, i) => `${i + 1}`);
  const scenario = registry.scenario(name);
  const done: RunResult[] = [];
  if (impl === undefined && scenario.once !== true) {
    for (const seed of all) {
      done.push(await runReference(scenario, makePlan(scenario, seed, { params })));
    }
    return done;
  }
  const spec = { scenario: name, impl, overrides: { params } };
  const fixture = await Fixture.open(registry, spec, userModules);
  for (const seed of fixture.info.once ? all.slice(0, 1) : all) {
    done.push((await fixture.run({ from: { seed }, isTraced: false })).result);
  }
  return done;
}

/**
 * Asserts that all runs passed, and that their activity counters add up to at least the values in
 * `least`. This ensures that a scenario does not pass merely because little happened.
 */
export function expectPass(
  scenario: string,
  done: readonly RunResult[],
  least: Least = {},
): SweepSummary {
  const summary = summarise(scenario, done, registry.scenario(scenario).probes, false);
  const seen = new Map(summary.activity.map(({ name, total }) => [name, total]));
  // As in a scenario's `atLeast`, messages do not include replies.
  seen.set(
    'messages',
    sum(done, ({ sent = 0, replies = 0 }) => sent - replies),
  );

  expect(done.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(Object.entries(least).filter(([what, count]) => (seen.get(what) ?? 0) < count)).toEqual(
    [],
  );
  return summary;
}
