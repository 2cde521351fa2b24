import type { JobReport } from '../../framework/harness/job/job.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareWithSaved } from '../../framework/harness/regression/saved-failure.ts';
import { searchNearby } from '../../framework/harness/regression/internal/nearby-plans.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { describe, expect, test } from 'vitest';
import { falseLines } from '../../framework/explain/testing/false-lines.ts';
import { hiddenSteps } from '../../framework/explain/testing/hidden-steps.ts';
import { packs } from '../catalogue.ts';
import {
  parseRegression,
  type Regression,
} from '../../framework/definitions/files/regression-file.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { userModules } from '../node-catalogue.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { isReadable } from '../testing/readable-plan.ts';

const registry = new Registry(packs);

/** Every line of a longer run takes seconds to check, so only the deep tests do that. */
const ORACLE_EVENTS = process.env['FAULTLAB_DEEP'] === '1' ? Infinity : 2500;

function regressionsIn(folder: string): (Regression & { name: string })[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => ({ name, ...parseRegression(readFileSync(join(folder, name), 'utf8'), name) }));
}

const stored = regressionsIn(import.meta.dirname);
const earlier = regressionsIn(join(import.meta.dirname, 'earlier-releases'));

async function run(plan: Plan, bug?: string, isTraced = false): Promise<JobReport> {
  const spec = { scenario: plan.scenario, bug, overrides: {} };
  const fixture = await Fixture.open(registry, spec, userModules);
  return await fixture.run({ from: { plan }, isTraced });
}

describe('the stored regressions', () => {
  test.each(stored)('$name still fails in the same way with its bug', async (regression) => {
    const { plan, expected } = regression;
    const report = await run(plan, plan.code?.specimen, true);
    const { result, unmatchedOverrides } = report;

    expect(compareWithSaved(expected, result)).toBe('same failure');
    // Without a subject, the timeline cannot prefer the data that the headline names.
    if (result.verdict === 'violation') expect(result.subject).toBeDefined();
    if (result.class === 'safety') expect(result.subject).not.toHaveProperty('running');
    // A headline has the notation of its timeline.
    if (result.verdict === 'violation') expect(result.reason).not.toMatch(/\{"\w+":/);
    const check = result.events <= ORACLE_EVENTS ? falseLines : hiddenSteps;
    expect(check(report)).toEqual([]);
    // A saved plan can override what happens to individual messages. If an override matches no
    // message, the plan no longer reproduces the original run.
    expect(unmatchedOverrides).toBe(0);
  });

  test.each(stored)('$name passes with the reference implementation', async ({ plan }) => {
    expect((await run(plan)).result.verdict).toBe('pass');
  });

  test.each(stored)('$name is small enough to be read', ({ plan }) => {
    expect(plan).toSatisfy(isReadable);
  });

  test('every known bug of the labs has one', () => {
    const ids = new Set(stored.map(({ plan }) => plan.code?.specimen));
    const bugs = registry.bugs.filter(({ lab }) => lab !== undefined);

    expect(ids).toEqual(new Set(bugs.map(({ id }) => id)));
  });
});

describe('the plans of earlier releases', () => {
  test.each(earlier)('$name still finds its bug', async ({ plan, expected }) => {
    const withBug = (other: Plan): Promise<JobReport> => run(other, plan.code?.specimen);
    const own = await withBug(plan);
    const search = { plan: own.plan!, expected, limits: own.limits, count: 20, run: withBug };
    const nearby = own.result.verdict === 'pass' ? (await searchNearby(search)).found : own;
    // No variation of the plan of R8 fails, but the sweep that the warning advises does.
    const failed = nearby ?? (await withBug(makePlan(registry.scenario(plan.scenario), '1')));
    const { verdict, oldPlan } = (await run(plan)).result;

    expect(failed.result.verdict).toBe(expected.verdict);
    expect(verdict).toBe('pass');
    expect(oldPlan?.faultlab).toBe(plan.faultlab);
  });
});
