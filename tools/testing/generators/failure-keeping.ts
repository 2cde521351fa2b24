/** Keeps fast-check from shrinking one failure into another. It accepts any failure by itself. */
import * as fc from 'fast-check';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { acceptCandidate, addCandidate, startFamily } from '../run/failure-family.ts';

class KeepingFailure extends fc.Arbitrary<Plan> {
  private readonly plans: fc.Arbitrary<Plan>;

  constructor(plans: fc.Arbitrary<Plan>) {
    super();
    this.plans = plans;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<Plan> {
    const generated = this.plans.generate(random, bias);
    startFamily(generated.value);
    return generated;
  }

  canShrinkWithoutContext(_value: unknown): _value is Plan {
    return false;
  }

  // The candidates must not depend on how runs have ended, because fast-check follows a `path`
  // without running them. A candidate with another failure is skipped when it runs instead.
  shrink(plan: Plan, context: unknown): IteratorObject<fc.Value<Plan>> {
    acceptCandidate(plan);
    return candidates(plan, this.plans.shrink(plan, context));
  }
}

function* candidates(parent: Plan, all: Iterable<fc.Value<Plan>>): Generator<fc.Value<Plan>> {
  for (const candidate of all) {
    addCandidate(candidate.value, parent, () => fc.pre(false));
    yield candidate;
  }
}

/** Wraps an arbitrary, so that a plan that `runScenario` has run shrinks to the same failure. */
export function keepingFailure(plans: fc.Arbitrary<Plan>): fc.Arbitrary<Plan> {
  return new KeepingFailure(plans);
}
