/**
 * Decides whether a smaller plan still shows the bug, or fails only because it lacks something that
 * the check relies on. Premises stay, because the reference implementation may pass without one
 * only by luck, such as by electing another leader. A smaller workload is tested on the reference,
 * or else in a control run without faults.
 */
import { profileByName } from '../../../../sim/index.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import {
  brokenPremises,
  simplestProfile,
  withOnlyPremises,
  type Premises,
} from '../../../definitions/define/premises.ts';
import { exceedsTimeLimit } from '../../../definitions/judge/time-limits.ts';
import { TESTER } from '../../run/scenario-tester.ts';
import { skipping } from './edit-plan.ts';
import { RUN_COST, type RunPlan, type TrialRun } from '../trial-run.ts';
import { plainJson } from '../../../../sim/network/canonical-json.ts';

/** A run that passes may need this many times the events of the run that has failed. */
const SLACK = 4;

type Outcome = Pick<TrialRun, 'verdict' | 'events' | 'place'>;

export class Fairness {
  private readonly original: Plan;
  private readonly failed: TrialRun;
  private readonly run: RunPlan;
  private readonly maxEvents: number;
  /** True for a failure of the user's time limit, which the reference need not meet either. */
  private readonly isOfTimeLimit: boolean;
  private premises: Premises | undefined;
  /** The runs so far, by a key that stands for their plan. */
  private readonly outcomes = new Map<string, Outcome>();

  /**
   * @param failed the run of the original plan
   * @param run resolves with undefined if a plan is invalid
   * @param maxEvents limits each run, except that of {@link confirms}
   */
  constructor(original: Plan, failed: TrialRun, run: RunPlan, maxEvents: number) {
    this.original = original;
    this.failed = failed;
    this.run = run;
    this.maxEvents = maxEvents;
    this.isOfTimeLimit = exceedsTimeLimit(failed);
    this.premises = failed.limits?.premises;
  }

  /** Returns false if a plan is unfair whatever its run shows. */
  mayTry(plan: Plan): boolean {
    return this.brokenBy(plan).length === 0;
  }

  /** Returns true if the failure of a plan that may be tried counts against the code. */
  async accepts(plan: Plan, found: TrialRun): Promise<boolean> {
    if (this.premises === undefined) return true;
    // A script numbers its faults, so they get new IDs in a run with fewer steps.
    const { missing } = this.premises;
    const isLost = (name: string): boolean =>
      plan.skipped?.includes(name) === true && !missing.includes(name);
    if (found.limits?.premises?.missing.some(isLost) === true) return false;
    const names = new Set([...this.premises.names, ...(found.limits?.premises?.names ?? [])]);
    this.premises = { ...this.premises, names: [...names] };
    const changes = [...this.brokenBy(plan), ...(plan.skipped ?? [])];
    // Other changes rarely fail the reference, so they are left to the confirmation.
    if (this.premises.hasReference && changes.length === 0 && !this.isOfTimeLimit) return true;
    if (!(await this.hasReference())) return await this.passesControl(plan, found);
    return await this.referencePasses(plan, found, plainJson(this.isOfTimeLimit ? plan : changes));
  }

  /** Returns false if the reference implementation passes the original plan, but not this one. */
  async confirms(plan: Plan): Promise<boolean> {
    if (this.premises?.hasReference !== true) return true;
    const found = await this.run(plan, { isReference: true });
    return found?.verdict === 'pass' || !(await this.hasReference());
  }

  /** Returns true if a plan's failure counts against the code without any further run. */
  needsNoControl(plan: Plan, found: TrialRun): boolean {
    if (this.brokenBy(plan).length > 0 || plan.skipped !== undefined) return false;
    return this.hasWholeWorkload(plan) || isSelfEvident(found);
  }

  /** Returns true if a plan has all operations and steps. It may skip faults of the script. */
  private hasWholeWorkload(plan: Plan): boolean {
    return plainJson(plan.clients) === plainJson(this.original.clients) && this.hasAllSteps(plan);
  }

  private hasAllSteps(plan: Plan): boolean {
    const faults = this.failed.injected?.faults ?? [];
    const skippedSteps = ({ skipped = [] }: Plan): string =>
      plainJson(skipped.filter((name) => !faults.includes(name)));
    return skippedSteps(plan) === skippedSteps(this.original);
  }

  private brokenBy(plan: Plan): string[] {
    return brokenPremises(plan, this.original, this.premises);
  }

  /** Returns true if there is a reference implementation, and it passes the original plan. */
  private async hasReference(): Promise<boolean> {
    if (this.premises?.hasReference !== true) return false;
    return await this.referencePasses(this.original, this.failed, 'original');
  }

  private async referencePasses(plan: Plan, similar: Outcome, key: string): Promise<boolean> {
    return (await this.outcomeOf(plan, similar, key, true)).verdict === 'pass';
  }

  /**
   * Returns false if a check seems to rely on the operations or steps that a plan has lost. If the
   * whole workload passes without faults, the bug needs a fault. A smaller workload that fails
   * without any then fails for another reason, such as a sum that counts on every deposit.
   */
  private async passesControl(plan: Plan, found: TrialRun): Promise<boolean> {
    const { original, failed } = this;
    if (this.hasWholeWorkload(plan)) return true;
    const isSound = ({ verdict, place }: Outcome): boolean =>
      verdict === 'pass' || (isSelfEvident(failed) && place?.node !== TESTER);
    for (const control of [withoutOptionalFaults, withoutAnyFaults]) {
      const whole = await this.outcomeOf(control(original, failed));
      if (whole.verdict === 'pass')
        return isSound(await this.outcomeOf(control(plan, found), whole));
    }
    // The bug needs no fault. A client may wait for another client's operation, so all must stay.
    if (this.isOfTimeLimit) return false;
    // These checks accept any operations, so the code is to blame.
    if (this.premises?.isOpen === true && this.hasAllSteps(plan)) return true;
    // A script that fails without any workload relies on its workload.
    const clients = original.clients.map((client) => ({ ...client, intents: [] }));
    const idle = { ...skipping(original, failed.injected?.steps), clients };
    return isSelfEvident(failed) || (await this.outcomeOf(idle, failed)).place?.node !== TESTER;
  }

  /** Runs a plan once. A run that continues for much longer than `similar` counts as a pass. */
  private async outcomeOf(
    plan: Plan,
    similar?: Outcome,
    key: string = plainJson(plan),
    isReference: boolean = false,
  ): Promise<Outcome> {
    if (!this.outcomes.has(key)) {
      const maxEvents = Math.min(
        this.maxEvents,
        SLACK * ((similar?.events ?? Infinity) + RUN_COST),
      );
      const found = await this.run(plan, { isReference, maxEvents });
      const { verdict = 'unknown', events = 0, place } = found ?? {};
      this.outcomes.set(key, { verdict: events >= maxEvents ? 'pass' : verdict, events, place });
    }
    return this.outcomes.get(key)!;
  }
}

/**
 * Returns true if a failure is a bug under any workload, because the check has named conflicting
 * operations, or because a node has thrown an error.
 */
function isSelfEvident({
  story,
  verdict,
  place,
}: Pick<TrialRun, 'story' | 'verdict' | 'place'>): boolean {
  return story !== undefined || (verdict === 'crash' && place?.node !== TESTER);
}

/** Returns a plan with only the premises of its run, on the simplest network. */
export function withoutOptionalFaults(plan: Plan, { limits }: TrialRun): Plan {
  const profile = simplestProfile(plan, limits?.premises);
  return { ...withOnlyPremises(plan, limits?.premises), profile };
}

function withoutAnyFaults(plan: Plan, run: TrialRun): Plan {
  const calm = { ...plan, profile: profileByName(plan.profile).steady, faults: [], overrides: [] };
  return skipping(calm, run.injected?.faults);
}
