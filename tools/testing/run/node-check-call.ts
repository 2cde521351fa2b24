/** Validates the arguments of a test. An ignored argument usually makes a test pass. */
import { inspect } from 'node:util';
import { intendedName } from '../../../framework/definitions/define/misspelled.ts';
import { partProblem } from '../../../framework/definitions/define/needed.ts';
import { checkRules } from '../../../framework/definitions/define/rules.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { worldChoices } from '../../../framework/definitions/define/world-choices.ts';
import { readFaultList } from '../../../framework/definitions/files/plan-file.ts';
import type { PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import { isScenario } from '../../../framework/loader/user-code/exported-scenario.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

const CODE = ['layers', 'implementation', 'code', 'repeat', 'signal', 'allow'];
const PLAN = ['params', 'faults', 'timeoutMs', ...worldChoices];
const REPLAY = ['nearby', 'update', 'autoFaults'];
const SEARCH = ['runs', 'durationMs', 'jobs', 'seed', 'plans', 'regressions', 'quiet'];

const OPTIONS = {
  runScenario: [...CODE, ...PLAN, 'trace'],
  overSeeds: [...CODE, ...PLAN, 'seeds', 'atLeast'],
  testProperty: [...CODE, ...PLAN, ...REPLAY, ...SEARCH],
  testRegressions: [...CODE, ...REPLAY, 'scenarios'],
  aimedPlans: [...CODE, ...PLAN, 'autoFaults'],
  plans: ['params', 'faults', 'clients', 'profile', 'ties', 'streamSeed'],
} satisfies Record<Caller, string[]>;

type Caller =
  | 'runScenario'
  | 'overSeeds'
  | 'testProperty'
  | 'testRegressions'
  | 'aimedPlans'
  | 'plans';

const ALL_OPTIONS = new Set(Object.values(OPTIONS).flat());

/** The minimum of each numeric option. */
const MINIMUMS = Object.entries({ runs: 1, durationMs: 1, jobs: 1, nearby: 0 });

/** The options of the command and of fast-check that have another name here. */
const RENAMED = new Map(
  Object.entries({ impl: 'implementation', bug: 'layers', set: 'params', numRuns: 'runs' }),
);

/**
 * Checks the arguments of a function of `faultlab/testing`.
 * @param hasPlan true if the caller runs given plans, which already contain their settings
 * @throws TypeError, RangeError
 */
export function checkCall(
  caller: Caller,
  scenarios: readonly Scenario[],
  options: object,
  hasPlan: boolean = false,
): void {
  const problem =
    scenarios.map(scenarioProblem).find(Boolean) ??
    objectProblem('the options', options) ??
    Object.keys(options)
      .map((name) => nameProblem(caller, name, scenarios))
      .find(Boolean) ??
    omissionProblem(caller, options, hasPlan) ??
    codeProblem(options);
  if (problem !== undefined) throw new TypeError(`${caller}: ${problem}`);
  const given = new Map<string, unknown>(Object.entries(options));
  checkRules(`${caller}: allow`, given.get('allow'));
  const { faults } = options as PlanOverrides;
  if (faults !== undefined && caller !== 'plans') readFaultList(faults, `${caller}: faults`);
  for (const [name, min] of MINIMUMS) {
    const value = given.get(name) ?? min;
    if (Number.isFinite(value) && Number(value) >= min) continue;
    throw new RangeError(
      `${caller}: ${name}: expected a number of at least ${min}, got ${inspect(value)}`,
    );
  }
  for (const [name, value] of given) {
    const why = whyIgnored(caller, name, hasPlan);
    if (why !== undefined && value !== undefined) warnOnce(`${caller} ignores "${name}", ${why}`);
  }
  if (
    caller !== 'testRegressions' &&
    given.has('layers') !== given.has('implementation') &&
    !(given.get('layers') ?? given.get('implementation'))
  ) {
    warnOnce(`${caller}: the code under test is undefined, so the default implementation runs`);
  }
}

function whyIgnored(caller: Caller, name: string, hasPlan: boolean): string | undefined {
  if (!OPTIONS[caller].includes(name)) return `which is not one of ${OPTIONS[caller].join(', ')}`;
  if (hasPlan && PLAN.includes(name)) return 'because a plan has its own settings';
  return undefined;
}

function scenarioProblem(scenario: Scenario): string | undefined {
  if (isScenario(scenario) && 'params' in scenario) return partProblem(scenario);
  return objectProblem('the scenario', scenario) ?? 'expected a scenario made by defineScenario';
}

function objectProblem(what: string, value: unknown): string | undefined {
  if (value instanceof Promise) return `${what}: expected an object, got a promise; await it`;
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return undefined;
  return `${what}: expected an object, got ${inspect(value, { depth: 0 })}`;
}

/** Rejects an option that is valid elsewhere, but would leave code or faults untested here. */
function omissionProblem(
  caller: Caller,
  { layers, implementation, autoFaults = false }: CodeUnderTest & { readonly autoFaults?: unknown },
  hasPlan: boolean,
): string | undefined {
  if (layers !== undefined && implementation !== undefined)
    return 'pass only one of "implementation" and "layers"';
  if (autoFaults === false || hasPlan || OPTIONS[caller].includes('autoFaults')) return undefined;
  return 'it adds no faults, so "autoFaults" does not apply; use testProperty to search for faults';
}

/** The option of another function is no error, because tests often share one object of options. */
function nameProblem(
  caller: Caller,
  name: string,
  scenarios: readonly Scenario[],
): string | undefined {
  if (ALL_OPTIONS.has(name)) return undefined;
  if (scenarios.some(({ layers }) => name in layers)) return `"${name}" belongs in "layers"`;
  if (name === 'invariants') return 'pass withInvariants(scenario, invariants) as the scenario';
  if (name === 'evaluate') return 'pass the loaded code as { implementation }';
  const intended = RENAMED.get(name) ?? intendedName(name, OPTIONS[caller]);
  if (intended === undefined || !OPTIONS[caller].includes(intended))
    return `unknown option "${name}"; use one of: ${OPTIONS[caller].join(', ')}`;
  return `unknown option "${name}"; did you mean "${intended}"?`;
}

/** Says what is wrong with the options that select the code under test, if anything is. */
export function codeProblem({
  layers,
  implementation,
  code,
  signal,
}: CodeUnderTest): string | undefined {
  if (signal !== undefined && typeof signal?.aborted !== 'boolean')
    return `signal: expected an AbortSignal, got ${inspect(signal, { depth: 0 })}`;
  if (implementation !== undefined) {
    if (implementation === 'reference' || typeof implementation?.evaluate === 'function')
      return undefined;
    return `implementation: expected the result of "await loadImplementation(file)" or 'reference'`;
  }
  if (layers !== undefined) return objectProblem('layers', layers);
  const {
    scenarioFile: _file,
    packs: _packs,
    invariants: _invariants,
    hash: _hash,
    runtime: _runtime,
    ...rest
  } = code ?? {};
  if (typeof code !== 'function' && Object.values(rest).every((value) => value === undefined))
    return undefined;
  return '"code" only names the files for a replay. Pass the code as "layers" or "implementation".';
}
