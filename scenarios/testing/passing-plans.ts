import * as fc from 'fast-check';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { RunMeasurements } from '../../framework/definitions/judge/result.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import type { CodeUnderTest } from '../../tools/testing/code/node-code-under-test.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';

/** Totals the activity of a property's runs, so that a test can assert that enough happened. */
export class ActivityTotals {
  private readonly totals = new Map<string, number>();

  add({ faults, profile }: Plan, { activity, operations }: RunMeasurements): void {
    const kinds = Object.fromEntries(faults.map(({ kind }) => [`fault ${kind}`, 1]));
    const counts = { ...activity, ...kinds, [`profile ${profile}`]: 1, operations };
    for (const [what, count] of Object.entries(counts)) {
      this.totals.set(what, (this.totals.get(what) ?? 0) + count);
    }
  }

  /**
   * Returns the name and total of each counter that is below its minimum in `least`. A name can be
   * an activity counter, `operations`, `fault <kind>` or `profile <name>`. The last two count the
   * runs that had that fault or profile.
   */
  below(least: Readonly<Record<string, number>>): [what: string, seen: number][] {
    return Object.entries(least).flatMap(([what, count]) => {
      const seen = this.totals.get(what) ?? 0;
      return seen < count ? [[what, seen]] : [];
    });
  }
}

/**
 * Returns minimums for {@link ActivityTotals.below} that require each kind of fault at least once.
 */
export function eachKind(kinds: readonly string[]): Readonly<Record<string, number>> {
  return Object.fromEntries(kinds.map((kind) => [`fault ${kind}`, 1]));
}

/**
 * Returns fast-check's `numRuns` option: `plansInDeepTests` if the environment variable
 * FAULTLAB_DEEP is 1, and half of that number otherwise.
 */
export function drawing(plansInDeepTests: number): { readonly numRuns: number } {
  const isDeep = process.env['FAULTLAB_DEEP'] === '1';
  return { numRuns: isDeep ? plansInDeepTests : plansInDeepTests / 2 };
}

/**
 * Returns the property that every generated plan passes.
 * @param code the code under test. Default: the reference implementation
 * @param seen accumulates the activity of the runs
 */
export function passing(
  scenario: Scenario,
  plans: fc.Arbitrary<Plan>,
  { code = {}, seen }: { readonly code?: CodeUnderTest; readonly seen?: ActivityTotals } = {},
): fc.Property<[Plan]> {
  return fc.property(plans, async (plan) => {
    const { result } = await runScenario(scenario, plan, code);
    // Keep the format `check: reason` in the message, because users' tests match against it.
    if (result.verdict !== 'pass')
      throw new Error(`[failed check] ${result.check}: ${result.reason}`);
    seen?.add(plan, result);
  });
}
