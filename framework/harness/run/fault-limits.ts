/** Collects everything that limits the faults of the plans that are derived from a run. */
import { checkBudget } from '../../../sim/index.ts';
import type { AutoFaults, PlannedNode } from '../../definitions/define/auto-faults.ts';
import { ours, type Implementation } from '../../definitions/define/implementation.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { isPremise, type Premises } from '../../definitions/define/premises.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { FaultLimits } from '../../definitions/define/tolerance.ts';
import { plannedPremises } from './planned-premises.ts';
import type { ScenarioTester } from './scenario-tester.ts';

/** The options of a run that affect its limits. */
export interface LimitOptions {
  /** The code under test. Default: the reference implementation. */
  readonly implementation?: Implementation | undefined;
  /** Settings that replace those of the scenario's `autoFaults`. */
  readonly autoFaults?: AutoFaults | undefined;
  /** The faults that a test gives every plan in place of the scenario's own. They are premises. */
  readonly fixedFaults?: Plan['faults'] | undefined;
}

/** The warning about an edited plan that exceeds its scenario's fault budget. */
export const OVER_BUDGET: string =
  'More servers are down or damaged than this system can tolerate. Even a correct ' +
  'implementation may stop or lose data.';

/** Returns the error that says how a plan exceeds its scenario's fault budget, or undefined. */
export function budgetError({ budget }: Scenario, { faults, params }: Plan): Error | undefined {
  const limit = budget?.(params);
  try {
    if (limit !== undefined) checkBudget(faults, limit);
    return undefined;
  } catch (error) {
    return error as Error;
  }
}

/** Returns the limits of a finished run, in whichever fields its scenario has stated them. */
export function faultLimitsOf(
  scenario: Scenario,
  tester: ScenarioTester,
  options: LimitOptions,
): FaultLimits {
  const { plan, world } = tester;
  const { params } = plan;
  const premises = lazyPremises(scenario, plan, [...world.fixedFaults], options);
  const broken = tester.faultPhase.brokenBy(withTargets(plan, world.faultsStarted));
  const { undoneFaults, hasOutrunNetwork } = world.network.overrides;
  const undone = [...undoneFaults].filter((id) => isPremise(id, premises()));
  if (hasOutrunNetwork) undone.push('minimum latency');
  return {
    autoFaults: { ...labLimits(scenario), ...scenario.autoFaults, ...options.autoFaults },
    nodes: [...tester.plannedNodes, ...lateNodesOf(scenario, tester)],
    budget: scenario.budget?.(params),
    crashes: scenario.crashLimits?.(params),
    ownCrashes: tester.faults.ownCrashes,
    broken: [...broken.map(({ id }) => id), ...undone],
    get premises() {
      return premises();
    },
  };
}

/**
 * Returns the faults that a correct solution need not tolerate. If the network duplicated a put in
 * lab 2, 4 or 5, its clerk could get ErrVersion for a put that was applied.
 */
function labLimits({ lab, isCrashFree }: Scenario): AutoFaults {
  return {
    ...((lab === 2 || lab === 4 || lab === 5) && { duplicate: false }),
    ...(isCrashFree === true && { crash: false }),
  };
}

/** Returns the nodes that a scenario has added after `setup`. */
function lateNodesOf(scenario: Scenario, tester: ScenarioTester): PlannedNode[] {
  if (scenario.hasCourseDefaults === true) return [];
  const planned = new Set(tester.plannedNodes.map(({ id }) => id));
  const clients = new Set(tester.programs.map(({ id }) => id));
  const late = tester.world.targets().filter((id) => !planned.has(id));
  return late.map((id) => ({ id, isClient: clients.has(id), isLate: true }));
}

/** Returns the plan with each fault's selector replaced by the nodes that it actually targeted. */
export function withTargets(plan: Plan, started: Plan['faults']): Plan {
  const byId = new Map(started.map((action) => [action.id, action]));
  return { ...plan, faults: plan.faults.map((action) => byId.get(action.id) ?? action) };
}

/** Finding the premises draws the plan again, and most runs of a sweep never need them. */
function lazyPremises(...args: Parameters<typeof premisesOf>): () => Premises {
  let premises: Premises | undefined;
  return () => (premises ??= premisesOf(...args));
}

/** @param scripted the IDs of the script's faults that are not optional */
function premisesOf(
  scenario: Scenario,
  plan: Plan,
  scripted: readonly string[],
  { implementation = ours, fixedFaults }: LimitOptions,
): Premises {
  const { names, missing, ...rest } = plannedPremises(scenario, plan, fixedFaults);
  const skipped = new Set(plan.skipped);
  return {
    names: [...names, ...scripted.filter((id) => !skipped.has(id))],
    missing: [...missing, ...scripted.filter((id) => skipped.has(id))],
    ...rest,
    hasReference: implementation !== ours,
  };
}
