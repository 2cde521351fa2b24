/** Tests the three stages together, with the real packs and a host that only pretends to run. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packs } from '../../scenarios/index.ts';
import { componentsOf } from '../../framework/definitions/define/lab-component.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { FixtureInfo } from '../../framework/harness/job/job.ts';
import { gradedTests } from './grading.ts';
import { packWithScenario, scenarioLayers } from '../../framework/pack/registry.ts';
import type { Outcome } from './outcome.ts';
import { planTests } from './plan.ts';
import { GradeRunner, outcomeOf } from './run-graded.ts';
import type { OpenTest, TestHost } from './run-test.ts';
import { scoreUnits, withRows, type UnitScore } from './score.ts';
import type { LayerSource } from '../../framework/loader/user-code/code-info.ts';

const SYSTEMS = ['paxos', 'chain-replication'];
const LABS = ['1', '2', '3', '4', '5', ...SYSTEMS];

/** The layers of each lab component and system. Each is in a file of its own. */
const LAYERS = new Map([
  ...componentsOf(packs).map(({ name, layers }) => [name, layers] as const),
  ...packs
    .filter(({ name }) => SYSTEMS.includes(name))
    .map(({ name, contracts = {} }) => [name, Object.keys(contracts)] as const),
]);
const NAMES = [...LAYERS.keys()];

const STATES = ['works', 'throws', 'hangs', 'fakes', 'imports', 'unloadable', 'absent'] as const;
type Solution = Readonly<Record<string, (typeof STATES)[number]>>;

function componentsRunBy(scenario: string): string[] {
  const used = scenarioLayers(packs, scenario);
  return NAMES.filter((name) => LAYERS.get(name)!.some((layer) => used.includes(layer)));
}

/** @param only the scenarios in which the components have their states. Default: all */
function hostFor(solution: Solution, only?: readonly string[]): TestHost {
  const resultOf = (scenario: string, seed: string): RunResult => {
    const components = only?.includes(scenario) === false ? [] : componentsRunBy(scenario);
    const states = new Set(components.map((name) => solution[name]));
    const run = {
      scenario,
      seed,
      expected: 'pass',
      digest: '00',
      events: 1,
      activity: {},
      probes: {},
      latency: {},
    };
    const essential = packWithScenario(packs, scenario)!.hints?.find(
      (hint) => hint.isEssential && hint.scenarios?.includes(scenario) !== false,
    );
    if (states.has('hangs')) return { ...run, verdict: 'crash', digest: '' } as RunResult;
    if (states.has('throws')) return { ...run, verdict: 'crash' } as RunResult;
    const check = states.has('fakes') ? essential?.checks[0] : undefined;
    return { ...run, verdict: check === undefined ? 'pass' : 'violation', check } as RunResult;
  };
  return {
    open: async (scenario, options): Promise<OpenTest> => ({
      options,
      info: { name: scenario, once: false, probes: [] } as unknown as FixtureInfo,
      run: async () => undefined,
      async *results(seeds) {
        for (const seed of seeds) yield resultOf(scenario, seed);
      },
    }),
  };
}

async function unitsOf(solution: Solution): Promise<UnitScore[]> {
  const sources = NAMES.filter((name) => solution[name] !== 'absent').flatMap((name) =>
    LAYERS.get(name)!.map((layer): LayerSource => ({
      layer,
      file: `${name}.ts`,
      hash: name,
      imports: solution[name] === 'imports' ? [layer, 'makeRaft'] : [],
      ...(solution[name] === 'unloadable' && { error: 'syntax error' }),
    })),
  );
  const code = { hash: '', exported: sources.map(({ layer }) => layer), variables: [], sources };
  const { tests, missing } = planTests(packs, code, { labs: LABS, requiresLabs: true });
  const range = { prefix: '', first: 1, last: 1 };
  const results = new GradeRunner(packs).run([hostFor(solution)], {
    tasks: tests.map((one) => ({ test: one })),
    start: () => ({ options: {}, range, workers: 1 }),
    isAboutCode: (_error): _error is Error => false,
  });
  const outcomes = missing.map((one): Outcome => ({ kind: 'noCode', test: one, seeds: 0 }));
  for await (const { task, attempt } of results)
    outcomes.push(outcomeOf(task.test, attempt, range));
  return scoreUnits(withRows('', outcomes));
}

const WORKING: Solution = Object.fromEntries(NAMES.map((name) => [name, 'works']));

test('a component never changes the points of another that does not use it', async () => {
  const state = fc.constantFrom(...STATES);
  const mostlyWorking = fc.oneof(fc.constant('works' as const), state);
  const solutions = fc.record(Object.fromEntries(NAMES.map((name) => [name, mostlyWorking])));
  const usersOf = (changed: string): string[] =>
    allTests
      .filter(({ scenario }) => componentsRunBy(scenario).includes(changed))
      .map(({ component }) => component);
  const exported = [...LAYERS.values()].flat();
  const allTests = planTests(
    packs,
    { hash: '', exported, variables: [], sources: [] },
    { labs: LABS },
  ).tests;

  await fc.assert(
    fc.property(solutions, fc.constantFrom(...NAMES), state, async (before, changed, to) => {
      const users = usersOf(changed);
      const pointsIn = async (solution: Solution): Promise<string[]> =>
        (await unitsOf(solution))
          .filter(({ component }) => !users.includes(component))
          .map(({ component, part, points, tests }) => `${component} ${part} ${points}/${tests}`)
          .toSorted();

      expect(await pointsIn({ ...before, [changed]: to })).toEqual(await pointsIn(before));
    }),
    { seed: 1, numRuns: 25 },
  );
});

test.each([
  ['works', 1],
  ['imports', 0.5],
  ['throws', 0],
  ['hangs', 0],
] as const)('a Paxos that %s earns %d of its points', async (paxos, share) => {
  const units = await unitsOf({ ...WORKING, paxos });
  const { points, tests } = units.find(({ component }) => component === 'paxos')!;

  expect(points / tests).toBe(share);
});

test('hangs in one part of a lab forfeit the later parts, but not the earlier ones', async () => {
  const testsOf = (part: string) => gradedTests(packs, [part], ['makeRaft']).slice(0, 2);
  const hanging = testsOf('3B').map(({ scenario }) => scenario);
  // A schedule may run the parts in any order.
  const tests = ['3B', '3A', '3C'].flatMap(testsOf);

  const results = new GradeRunner(packs).run([hostFor({ raft: 'hangs' }, hanging)], {
    tasks: tests.map((one) => ({ test: one })),
    start: () => ({ options: {}, range: { prefix: '', first: 1, last: 1 }, workers: 1 }),
    isAboutCode: (_error): _error is Error => false,
  });

  const lastOfPart: Record<string, string> = {};
  for await (const { task, attempt } of results)
    lastOfPart[task.test.part] = 'kind' in attempt ? attempt.kind : 'ran';
  expect(lastOfPart).toMatchObject({ '3A': 'ran', '3C': 'forfeited' });
});
