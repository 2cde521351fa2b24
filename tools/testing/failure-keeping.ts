/** Keeps fast-check from shrinking one failure into another. It accepts any failure by itself. */
import * as fc from 'fast-check';
import type { Plan } from '../../framework/harness/define/plan.ts';
import { hasSlipped, joinFamily } from './failure-family.ts';
import { toShrinks, type Shrinks } from './fast-check-versions.ts';

interface Context {
  readonly inner: unknown;
  /** The value that this one was shrunk from, with its candidates that have not been tried. */
  readonly parent?: { readonly plan: Plan; readonly rest: Iterator<fc.Value<Plan>> };
  readonly isFinal?: boolean;
}

class KeepingFailure extends fc.Arbitrary<Plan> {
  private readonly plans: fc.Arbitrary<Plan>;

  constructor(plans: fc.Arbitrary<Plan>) {
    super();
    this.plans = plans;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<Plan> {
    const { value, context } = this.plans.generate(random, bias);
    joinFamily(value);
    return new fc.Value(value, { inner: context });
  }

  canShrinkWithoutContext(_value: unknown): _value is Plan {
    return false;
  }

  shrink(plan: Plan, context: unknown): Shrinks<Plan> {
    const { inner, parent, isFinal } = (context ?? { isFinal: true }) as Context;
    if (isFinal === true) return toShrinks([].values());
    if (hasSlipped(plan) && parent !== undefined) return toShrinks(candidates(parent, true));
    return toShrinks(candidates({ plan, rest: this.plans.shrink(plan, inner) }, false));
  }
}

/** @param returnsToParent true to end with the parent, which then is the counterexample again */
function* candidates(
  parent: NonNullable<Context['parent']>,
  returnsToParent: boolean,
): Generator<fc.Value<Plan>> {
  // `for...of` would close the iterator when fast-check accepts a candidate.
  for (let next = parent.rest.next(); next.done !== true; next = parent.rest.next()) {
    const { value, context } = next.value;
    joinFamily(value, parent.plan);
    yield new fc.Value(value, { inner: context, parent });
  }
  if (returnsToParent) yield new fc.Value(parent.plan, { isFinal: true });
}

/** Wraps an arbitrary, so that a plan that `runScenario` has run shrinks to the same failure. */
export function keepingFailure(plans: fc.Arbitrary<Plan>): fc.Arbitrary<Plan> {
  return new KeepingFailure(plans);
}
