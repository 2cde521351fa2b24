import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import type { FaultAction, Scenario } from 'faultlab';
import { readPlan, runScenario, testProperty } from 'faultlab/testing';
import { expect, test } from 'vitest';

const page = readFileSync(new URL('../../docs/gallery.md', import.meta.url), 'utf8');
const failures = [...page.matchAll(/^VIOLATION +(\S+) +([^`]+)/gm)].map(([, name, lines]) => ({
  name: name!,
  lines: lines!.trim().split(/\n\s*/),
}));

const regressions = new URL('regressions/', import.meta.url);

async function loadScenario(name: string): Promise<Scenario> {
  return ((await import(`./${name}.scenario.ts`)) as { default: Scenario }).default;
}

/** Returns the failed check of a protocol's run, and the verdict of the same run with the fix. */
async function runBoth(name: string, seed: string, profile: string, faults: FaultAction[]) {
  const scenario = await loadScenario(name);
  const run = (fixed: boolean) =>
    runScenario(scenario, seed, { faults, profile, params: { fixed } });
  return { buggy: (await run(false)).result.check, fixed: (await run(true)).result.verdict };
}

const FIXED_RUNS = process.env['FAULTLAB_DEEP'] === '1' ? 1500 : 50;

const LOSES_ENTRY = { buggy: 'committed entries never change', fixed: 'pass' };

test.for(failures)(
  '$name fails as the manual shows, unless it is fixed',
  async ({ name, lines }) => {
    const scenario = await loadScenario(name);
    const options = { seed: 1, regressions: false, quiet: true } as const;
    const file = readdirSync(regressions).find((one) => one.startsWith(name))!;
    const plans = fc.constant(readPlan(fileURLToPath(new URL(file, regressions))));
    // The samples have no excerpt, and no process is started for one if no file defines the plan.
    const copy: Scenario = { ...scenario, plan: (...args) => scenario.plan(...args) };
    const saved = { ...options, plans, autoFaults: false, runs: 1 };
    const report = await testProperty(copy, saved).then(() => 'passed', String);

    for (const line of lines) expect(report).toContain(line);
    await testProperty(scenario, { ...options, runs: FIXED_RUNS, params: { fixed: true } });
  },
);

test('raft-membership fails under four partitions, unless it is fixed', async () => {
  const faults = [
    { atMs: 303.987, untilMs: 553.987, groups: [['s1'], ['s0', 's2', 's3']] },
    { atMs: 576.252, untilMs: 1291.252, groups: [['s2'], ['s0', 's1', 's3', 'c1']] },
    { atMs: 1291.425, untilMs: 1957.425, groups: [['s1'], ['s0', 's2', 's3']] },
    { atMs: 2610, untilMs: 2632, groups: [['s2'], ['s1', 's3']] },
  ].map((fault, i): FaultAction => ({ id: `p${i}`, kind: 'partition', ...fault }));

  expect(await runBoth('raft-membership', '2-3/3', 'lan', faults)).toEqual(LOSES_ENTRY);
});
