import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import type { Finding } from '../judge/verdict.ts';
import { makePlan } from './make-plan.ts';

/**
 * Adds a note to a failure if its plan breaks an assumption of the protocol, because a correct
 * implementation may then fail too. An assumption does not count if the plan that the scenario
 * itself draws for the seed breaks it, since the scenario then demands that the code survives it.
 */
export function withAssumptions(finding: Finding, scenario: Scenario, plan: Plan): Finding {
  const broken = scenario.brokenAssumptions?.(plan) ?? [];
  if (broken.length === 0) return finding;
  const own = brokenByScenario(scenario, plan);
  const added = broken.filter(({ id }) => !own.includes(id));
  if (added.length === 0) return finding;
  const assumptions = added.map(({ message }) => message).join(', and that ');
  const note =
    `This run breaks the system's assumption that ${assumptions}. ` +
    'A correct implementation may fail it too.';
  return { ...finding, note: finding.note === undefined ? note : `${finding.note} ${note}` };
}

/** Returns the ids of the assumptions that the scenario's own plan for this seed breaks. */
function brokenByScenario(scenario: Scenario, { seed, params }: Plan): string[] {
  let own: Plan;
  try {
    own = makePlan(scenario, seed, { params });
  } catch {
    // A stored plan is complete, so it keeps its verdict even if the generator no longer works.
    return [];
  }
  return scenario.brokenAssumptions!(own).map(({ id }) => id);
}
