/** Tests that the plans of a system follow from its fields, and not from being built in. */
import { expect, test } from 'vitest';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { parseExperiment } from '../framework/harness/experiment/settings.ts';
import { makePlan, type CommandOverrides } from '../framework/harness/run/make-plan.ts';
import { packs } from '../scenarios/catalogue.ts';

const OVERRIDES: readonly (readonly [seed: string, CommandOverrides])[] = [
  // Every fifth seed has an adverse load.
  ['5', {}],
  ['2', { profile: 'lan', experiment: parseExperiment({ time: '1s' }, '--') }],
];

function plansOf(scenario: Scenario): string[] {
  return OVERRIDES.map(([seed, overrides]) => {
    try {
      return JSON.stringify(makePlan(scenario, seed, overrides));
    } catch (error) {
      return String(error);
    }
  });
}

test.each(packs.filter(({ lab }) => lab === undefined))(
  'removing isBuiltIn changes no plan of $name',
  ({ scenarios }) => {
    const changed = scenarios.filter(
      (one) => plansOf({ ...one, isBuiltIn: undefined }).join() !== plansOf(one).join(),
    );

    expect(scenarios.every(({ isBuiltIn }) => isBuiltIn)).toBe(true);
    expect(changed.map(({ name }) => name)).toEqual([]);
  },
);
