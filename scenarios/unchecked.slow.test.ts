/** Tests that a pass names the checks that a parameter has cost it, also for the reference. */
import { expect, test } from 'vitest';
import { z } from 'zod';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { packs } from './catalogue.ts';
import { registry, runExperiment } from './testing/run-experiment.ts';

/** These choose the workload or the faults. The report has its own line for `safetyOnly`. */
const NO_DESIGN = new Set([
  'awkwardInputs',
  'load',
  'app',
  'program',
  'handler',
  'also',
  'safetyOnly',
]);

/** The scenarios that have the labs' other choices. */
const SCRIPTS = ['raft/initial-election', 'raft/first-votes', 'rsm/basic'];

/** Returns the values of a parameter that is a choice, except its default. */
function otherValues(schema: z.ZodType): unknown[] {
  const { enum: values, type } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  const usual = schema.safeParse(undefined).data;
  return (values ?? (type === 'boolean' ? [true, false] : [])).filter((value) => value !== usual);
}

const mains = packs.flatMap(({ scenarios, mainScenario }) =>
  scenarios.filter(({ name }) => (mainScenario ? name === mainScenario : name.endsWith('/chaos'))),
);
/** A parameter that many scenarios share is tried in the first one. */
const tried = new Set<object>();
const rows = [...mains, ...SCRIPTS.map((name) => registry.scenario(name))].flatMap((scenario) => {
  const settings = Object.entries(scenario.params.shape as Record<string, z.ZodType>)
    .filter(([name, schema]) => !NO_DESIGN.has(name) && tried.size < tried.add(schema).size)
    .flatMap(([name, schema]) => otherValues(schema).map((value) => ({ [name]: value })));
  return settings.length === 0 ? [] : { name: scenario.name, scenario, settings };
});

/** Returns the checks that a short run has made, and those that it says it has not. */
async function checksOf(
  scenario: Scenario,
  setting: object,
): Promise<[string[], string[]] | undefined> {
  const { shape } = scenario.params;
  const short = 'chaosMs' in shape ? { chaosMs: 300 } : 'operations' in shape && { operations: 5 };
  const params = { ...short, ...setting };
  const { overview, result } = await runExperiment(scenario, { params });
  return overview && [[...overview.checks, ...overview.invariants], [...(result.unchecked ?? [])]];
}

test.each(rows)('no choice of $name drops a check silently', async ({ scenario, settings }) => {
  const [usual, usualGaps] = (await checksOf(scenario, {}))!;
  const silent: object[] = [];
  for (const setting of settings) {
    // A design that is wrong on purpose fails, and so claims nothing.
    const [made, gaps] = (await checksOf(scenario, setting)) ?? [usual, []];
    const dropped = usual.filter((check) => !made.includes(check));
    if (dropped.length > 0 && gaps.every((gap) => usualGaps.includes(gap)))
      silent.push({ setting, dropped });
  }

  expect(silent).toEqual([]);
});
