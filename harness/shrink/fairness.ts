/**
 * Decides whether a smaller plan still shows the bug, or fails only because it lacks something that
 * the check relies on. A reference implementation answers that directly. Without one, all premises
 * stay, and a smaller workload is tested in a control run without faults.
 */
import { profileByName } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { brokenPremises, withOnlyPremises, type Premises } from '../define/premises.ts';
import { failureKey } from '../judge/failure-key.ts';
import { TESTER } from '../run/scenario-tester.ts';
import { skipping } from './edit-plan.ts';
import { RUN_COST, type RunPlan, type TrialRun } from './trial-run.ts';

/** A run that passes may need this many times the events of the run that has failed. */
const SLACK = 4;

export class Fairness {
  private readonly original: Plan;
  private readonly failed: TrialRun;
  private readonly run: RunPlan;
  private readonly maxEvents: number;
  private premises: Premises | undefined;
  /** Whether each run has passed, by a key that stands for its plan. */
  private readonly outcomes = new Map<string, boolean>();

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
    this.premises = failed.limits?.premises;
  }

  /** Returns false if a plan is unfair whatever its run shows. */
  async mayTry(plan: Plan): Promise<boolean> {
    return this.brokenBy(plan).length === 0 || (await this.hasReference());
  }

  /** Returns true if the failure of a plan that may be tried counts against the code. */
  async accepts(plan: Plan, found: TrialRun): Promise<boolean> {
    if (this.premises === undefined) return true;
    // A script numbers its faults, so they get new IDs in a run with fewer steps.
    const names = new Set([...this.premises.names, ...(found.limits?.premises?.names ?? [])]);
    this.premises = { ...this.premises, names: [...names] };
    const changes = [...this.brokenBy(plan), ...(plan.skipped ?? [])];
    // Other changes rarely fail the reference, so they are left to the confirmation.
    if (this.premises.hasReference && changes.length === 0) return true;
    if (!(await this.hasReference())) return await this.passesControl(plan, found);
    return await this.passes(plan, found, true, JSON.stringify(changes));
  }

  /** Returns false if the reference implementation passes the original plan, but not this one. */
  async confirms(plan: Plan): Promise<boolean> {
    if (this.premises?.hasReference !== true) return true;
    const found = await this.run(plan, { isReference: true });
    return found?.verdict === 'pass' || !(await this.hasReference());
  }

  private brokenBy(plan: Plan): string[] {
    return brokenPremises(plan, this.original, this.premises);
  }

  /** Returns true if there is a reference implementation, and it passes the original plan. */
  private async hasReference(): Promise<boolean> {
    if (this.premises?.hasReference !== true) return false;
    return await this.passes(this.original, this.failed, true, 'reference');
  }

  /**
   * Returns false if a check seems to rely on the operations or steps that a plan has lost. If the
   * whole workload passes without faults, the bug needs a fault. A smaller workload that fails
   * without any then fails for another reason, such as a sum that counts on every deposit.
   */
  private async passesControl(plan: Plan, found: TrialRun): Promise<boolean> {
    const { original, failed } = this;
    if (!mayMissWorkload(plan, original, found)) return true;
    for (const control of [withoutOptionalFaults, withoutAnyFaults]) {
      if (await this.passes(control(original, failed), failed))
        return await this.passes(control(plan, found), found);
    }
    // The bug needs no fault, but an assertion that fails with no workload at all still needs one.
    if (failed.place?.node !== TESTER) return true;
    const clients = original.clients.map((client) => ({ ...client, intents: [] }));
    return await this.passes({ ...skipping(original, failed.injected?.steps), clients }, failed);
  }

  /**
   * Returns true if the reference passes a plan, or if the code does not have the original failure.
   * A run that goes on for much longer than `similar` counts as a pass.
   */
  private async passes(
    plan: Plan,
    similar: TrialRun,
    isReference: boolean = false,
    key: string = JSON.stringify(plan),
  ): Promise<boolean> {
    if (!this.outcomes.has(key)) {
      const maxEvents = Math.min(this.maxEvents, SLACK * (similar.events + RUN_COST));
      const found = await this.run(plan, { isReference, maxEvents });
      const hasFailed = (run: TrialRun): boolean =>
        isReference ? run.verdict !== 'pass' : failureKey(run) === failureKey(this.failed);
      this.outcomes.set(
        key,
        found !== undefined && (found.events >= maxEvents || !hasFailed(found)),
      );
    }
    return this.outcomes.get(key)!;
  }
}

/**
 * Returns true if a plan's failure may be due to the operations or steps that it has lost. That is
 * not so if the check has named conflicting operations, or if a node has thrown an error.
 */
export function mayMissWorkload(plan: Plan, original: Plan, found: TrialRun): boolean {
  const isNodeError = found.verdict === 'crash' && found.place?.node !== TESTER;
  const workloadOf = ({ clients, skipped }: Plan): string => JSON.stringify([clients, skipped]);
  return found.story === undefined && !isNodeError && workloadOf(plan) !== workloadOf(original);
}

/** Returns a plan with only the premises of its run, on a network without randomness. */
export function withoutOptionalFaults(plan: Plan, { limits }: TrialRun): Plan {
  const { steady } = profileByName(plan.profile);
  return { ...withOnlyPremises(plan, limits?.premises), profile: steady };
}

function withoutAnyFaults(plan: Plan, run: TrialRun): Plan {
  const calm = { ...withoutOptionalFaults(plan, run), faults: [], overrides: [] };
  return skipping(calm, run.injected?.faults);
}
