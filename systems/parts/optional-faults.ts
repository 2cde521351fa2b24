import type { FaultAction } from '../../sim/index.ts';
import { markDrawn } from '../../framework/authoring/index.ts';

type Planner = (...args: never[]) => { readonly faults?: readonly FaultAction[] };

/** Lets shrinking remove the faults of a scenario whose checks rely on none of them. */
export function withOptionalFaults<S extends object>(scenario: NoInfer<S>): S {
  const { plan } = scenario as { readonly plan: Planner };
  const marked: Planner = (...args) => {
    const drawn = plan(...args);
    return { ...drawn, faults: markDrawn(drawn.faults ?? []) };
  };
  return { ...scenario, plan: marked };
}
