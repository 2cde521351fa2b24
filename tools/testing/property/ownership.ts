/** Decides which of a scenario's property tests a regression belongs to. */
import { parseParams, storedParams } from '../../../framework/definitions/define/params.ts';
import type { JsonObject, Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { worldChoices } from '../../../framework/definitions/define/world-choices.ts';
import type {
  Regression,
  TestSettings,
} from '../../../framework/definitions/files/regression-file.ts';
import {
  aimedEntries,
  PlanLimiter,
  type FaultLimits,
} from '../../../framework/definitions/define/tolerance.ts';
import { plainJson } from '../../../sim/network/canonical-json.ts';

/**
 * Describes a setting of a regression that the current test does not have, such as `memory=1`.
 * Returns undefined if the regression belongs to the test.
 */
export function conflictingSetting(
  { plan, test }: Pick<Regression, 'plan' | 'test'>,
  scenario: Scenario,
  current: TestSettings,
): string | undefined {
  const params = (test === undefined ? storedParams : parseParams)(scenario, current.params ?? {});
  // Without a record of the test, only the parameters that the current test sets are compared.
  const saved =
    test === undefined
      ? unshrunkParams(plan, scenario, Object.keys(current.params ?? {}))
      : (scenario.params.safeParse(test.params ?? {}).data ?? {});
  const param = Object.keys(saved).find(
    (name) => plainJson(saved[name]) !== plainJson(params[name]),
  );
  if (param !== undefined) return `${param}=${plainJson(saved[param])}`;
  const choice = test && worldChoices.find((name) => test[name] !== current[name]);
  return choice && `${choice}=${test?.[choice] ?? 'default'}`;
}

/**
 * Returns true if a regression has aimed faults that the scenario allows, but that the current
 * test rules out with its own `autoFaults`.
 * @param limits the limits of the current test
 */
export function isRuledOut(plan: Plan, { autoFaults }: Scenario, limits: FaultLimits): boolean {
  const aimed = aimedEntries(plan);
  const drawn = {
    faults: plan.faults.filter((fault) => !aimed.includes(fault)),
    overrides: plan.overrides.filter((override) => !aimed.includes(override)),
  };
  const isAllowedBy = (some: FaultLimits): boolean => new PlanLimiter(some, drawn).allows(plan);
  return !isAllowedBy(limits) && isAllowedBy({ ...limits, autoFaults: { ...autoFaults } });
}

/** Returns those of the named parameters of a plan that shrinking cannot have changed. */
function unshrunkParams(
  { params }: Plan,
  { sizes = [], lighterParams = [] }: Scenario,
  names: readonly string[],
): JsonObject {
  const shrunk = new Set([...sizes, ...lighterParams.flatMap((change) => Object.keys(change))]);
  return Object.fromEntries(
    Object.entries(params).filter(([name]) => names.includes(name) && !shrunk.has(name)),
  );
}
