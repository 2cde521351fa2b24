import { diskProfileByName } from '../../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import { aimedEntries } from '../define/tolerance.ts';
import type { Finding } from '../judge/verdict.ts';
import { makePlan } from './make-plan.ts';
import type { ScenarioTester } from './scenario-tester.ts';

/** Adds notes on the faults of its run to a failure. */
export function withFaultNotes(
  finding: Finding,
  scenario: Scenario,
  plan: Plan,
  tester: ScenarioTester,
): Finding {
  const added = [assumptionsNote(scenario, plan, tester), confinementNote(tester), diskNote(plan)];
  const notes = [finding.note, ...added].filter((note) => note !== undefined);
  const { strategy } = plan;
  return {
    ...finding,
    ...(notes.length > 0 && { note: notes.join(' ') }),
    ...(strategy !== undefined && aimedEntries(plan).length > 0 && { strategy }),
  };
}

function diskNote({ disk, isDiskSearched }: Plan): string | undefined {
  if (isDiskSearched !== true) return undefined;
  return (
    `The search chose the disk profile ${disk} (${diskProfileByName(disk).description}). ` +
    (disk === 'writeback'
      ? 'If the code need not survive that, set autoFaults: { writeback: false }.'
      : 'If unsynced writes need not survive, set autoFaults: { unsynced: false }.')
  );
}

function confinementNote({ faults: { confinement }, world }: ScenarioTester): string | undefined {
  if (confinement === undefined || world.faultsInForce === 0) return undefined;
  const { atMs, faulty } = confinement;
  const frozen = world.plan.endsOnTime === true ? '' : ' The faults that remained had no end.';
  return `At ${atMs} ms, the scenario healed all nodes except ${faulty.join(', ')}.${frozen}`;
}

/**
 * Returns a note if a plan breaks an assumption of the protocol, because a correct implementation
 * may then fail too. An assumption does not count if the plan that the scenario itself draws for
 * the seed breaks it, since the scenario then demands that the code survives it.
 */
function assumptionsNote(
  scenario: Scenario,
  plan: Plan,
  tester: ScenarioTester,
): string | undefined {
  const broken = tester.faultPhase.brokenBy(plan);
  if (broken.length === 0) return undefined;
  // An experiment with named faults has none of the scenario's own.
  const own = plan.checksProgress === true ? [] : brokenByScenario(scenario, tester);
  const added = broken.filter(({ id }) => !own.includes(id));
  if (added.length === 0) return undefined;
  const assumptions = added.map(({ message }) => message).join(', and that ');
  return (
    `This run breaks the system's assumption that ${assumptions}. ` +
    'A correct implementation may fail it too.'
  );
}

/** Returns the ids of the assumptions that the scenario's own plan for this seed breaks. */
function brokenByScenario(scenario: Scenario, tester: ScenarioTester): string[] {
  const { seed, params } = tester.plan;
  let own: Plan;
  try {
    own = makePlan(scenario, seed, { params });
  } catch {
    // A stored plan is complete, so it keeps its verdict even if the generator no longer works.
    return [];
  }
  return tester.faultPhase.brokenBy(own).map(({ id }) => id);
}
