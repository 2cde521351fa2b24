import type { MessageOverride } from '../../../../sim/index.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { PlanLimiter } from '../../../definitions/define/tolerance.ts';
import { failureKey, isSameFailure } from '../../../definitions/judge/failure-key.ts';
import { Fairness } from './fairness.ts';
import { isRefusal, RUN_COST, type RunPlan, type TrialRun } from '../trial-run.ts';
import { plainJson } from '../../../../sim/network/canonical-json.ts';

/** Options of {@link Trials}: the failure to reproduce, and how to run plans. */
export interface TrialOptions {
  readonly run: RunPlan;
  readonly original: Plan;
  readonly originalRun: TrialRun;
  /**
   * A candidate plan with more events is rejected, even if it fails. The exceptions are a plan
   * with fewer outages, and one that shows that the failure needs no fault at all.
   */
  readonly maxEvents: number;
  /** The time at which a trial of a hang ends as unfinished, in ms. Default: the run's limit. */
  readonly hangMs?: number | undefined;
  /** Maximum total number of runs. */
  readonly maxRuns: number;
  /** The number of events that all runs together may cost. Default: no limit. */
  readonly eventBudget?: number | undefined;
  /** Called before each run. Return true to stop. */
  readonly isStopped: () => boolean;
  readonly isExhausted?: (() => boolean) | undefined;
  /** See {@link Failure.metOther}. */
  readonly metOther?: (() => void) | undefined;
  /** Called after each run. `found` is undefined if the plan did not reproduce the failure. */
  readonly seen: (plan: Plan, found: TrialRun | undefined, runs: number) => void;
}

/** With a budget, a trial ends at this multiple of the events or time of the shortest failure. */
const TRIAL_SLACK = 1.25;
const SLACK_MS = 500;

/**
 * The factors by which a run with fewer outages may grow. More nodes send heartbeats in it, but a
 * much later failure would only make the report longer.
 */
const OUTAGE_GROWTH = { events: 10, time: 1.1 };

/** Counts the faults that may stop a node. The faults of a script are known only by their names. */
function outagesOf({ faults, skipped = [] }: Plan, { injected }: TrialRun): number {
  const scripted = injected?.faults.filter((id) => !skipped.includes(id)) ?? [];
  return scripted.length + faults.filter(({ kind }) => /^(crash|pause)/.test(kind)).length;
}

/**
 * Tests whether candidate plans reproduce a failure. No plan is run twice. Once the runs or
 * the events are used up, every new candidate is treated as not failing, so shrinking ends with the
 * smallest plan so far.
 */
export class Trials {
  runs = 0;
  /** True if a plan was skipped because the runs were used up or shrinking was stopped. */
  hasGivenUp = false;
  private readonly options: TrialOptions;
  /** If true, runs stop as soon as the wanted failure occurs, which saves time. */
  private endsEarly = true;
  /**
   * The result of each plan tried so far, keyed by the plan's JSON. The value is undefined if the
   * plan did not reproduce the failure.
   */
  private readonly known = new Map<string, TrialRun | undefined>();
  private maxEvents: number;
  /** The run with the fewest events that has reproduced the failure. */
  private shortest: Pick<TrialRun, 'events' | 'simMs'>;
  /** The number of outages in the latest plan that has reproduced the failure. */
  private outages: number;
  private eventsLeft: number;
  private readonly fairness: Fairness;
  /** False once a plan without any fault has reproduced the failure. */
  private needsFaults = true;
  private readonly tolerance: PlanLimiter | undefined;

  constructor(options: TrialOptions) {
    this.maxEvents = options.maxEvents;
    this.eventsLeft = options.eventBudget ?? Infinity;
    this.shortest = options.originalRun;
    this.options = options;
    const { original, originalRun } = options;
    this.outages = outagesOf(original, originalRun);
    this.tolerance = originalRun.limits && new PlanLimiter(originalRun.limits, original);
    this.fairness = new Fairness(original, originalRun, this.run, this.eventsLeft / 10);
  }

  /** Returns true if the plan is tolerated, and fails in the same way as the original. */
  readonly fails = async (plan: Plan): Promise<boolean> =>
    !this.hasGivenUp && this.isTolerated(plan) && (await this.reproduces(plan));

  /** Like {@link fails}, but the failure must come within this many events. */
  async failsWithin(plan: Plan, maxEvents: number): Promise<boolean> {
    return this.isTolerated(plan) && (await this.reproduces(plan, maxEvents));
  }

  /**
   * Like {@link fails}, but also accepts a plan that is not tolerated. Use it only for the steps
   * towards a plan that is then checked with {@link isTolerated}.
   */
  async reproduces(plan: Plan, maxEvents: number = Infinity): Promise<boolean> {
    // The passes may propose thousands of further plans, and serializing those takes minutes.
    if (this.hasGivenUp) return false;
    const text = plainJson(plan);
    if (!this.known.has(text)) {
      if (!this.fairness.mayTry(plan) || !this.mayRun()) return false;
      const found = await this.reproduce(plan, maxEvents);
      this.known.set(text, found);
      this.options.seen(plan, found, this.runs);
    }
    return this.known.get(text) !== undefined;
  }

  /** Returns the run of a plan that is known to fail. */
  runOf(plan: Plan): TrialRun {
    return this.known.get(plainJson(plan)) ?? this.options.originalRun;
  }

  /** The share of the budget of events that has not been spent. It is 0 if there is no budget. */
  get budgetLeft(): number {
    return this.options.eventBudget === undefined ? 0 : this.eventsLeft / this.options.eventBudget;
  }

  /** Like {@link fails}, but runs the plan to its end, even if the budget of events is spent. */
  async failsBeyondBudget(plan: Plan): Promise<boolean> {
    const { hasGivenUp } = this;
    this.hasGivenUp = this.endsEarly = false;
    this.eventsLeft = Math.max(1, this.eventsLeft);
    const fails = await this.fails(plan);
    this.hasGivenUp ||= hasGivenUp;
    return fails;
  }

  /** Returns true if the protocol has to survive the plan. */
  isTolerated(plan: Plan): boolean {
    return this.tolerance?.allows(plan) !== false;
  }

  /** Returns the fate of every message in a plan's run, or undefined if no runs are left. */
  async fatesOf(plan: Plan): Promise<readonly MessageOverride[] | undefined> {
    if (!this.mayRun()) return undefined;
    const fates = (await this.run(plan, { recordFates: true, maxMs: this.options.hangMs }))?.fates;
    this.tolerance?.allowFates(plan, fates ?? []);
    return fates;
  }

  /**
   * Reruns a failing plan to its end, and returns true if it still has the wanted failure, and the
   * reference passes it. Trials normally stop at the wanted failure, but a complete run may end
   * with a different one. In that case the cached results are discarded. All later trials run to
   * their end, and also on the reference.
   */
  async confirm(plan: Plan): Promise<boolean> {
    const text = plainJson(plan);
    if (!this.known.has(text) || this.options.isStopped()) return true;
    this.runs++;
    this.endsEarly = false;
    const found = await this.reproduce(plan);
    this.options.seen(plan, found, this.runs);
    if (found === undefined) this.known.clear();
    else this.known.set(text, found);
    return found !== undefined;
  }

  private mayRun(): boolean {
    const { maxRuns, isStopped, isExhausted } = this.options;
    if (this.runs < maxRuns && this.eventsLeft > 0 && !isStopped() && isExhausted?.() !== true) {
      this.runs++;
      return true;
    }
    this.hasGivenUp = true;
    return false;
  }

  private async reproduce(plan: Plan, limit: number = Infinity): Promise<TrialRun | undefined> {
    const { originalRun } = this.options;
    // Faults and latency can shorten a run that fails anyway, by slowing a node that polls.
    const mayGrow = this.needsFaults && plan.faults.length + plan.overrides.length === 0;
    const outages = outagesOf(plan, originalRun);
    let maxEvents = Math.min(limit, this.eventLimit(mayGrow));
    let maxMs = this.timeLimitMs();
    const wanted = { check: originalRun.check, key: failureKey(originalRun) };
    const stopsAt = this.endsEarly ? wanted : undefined;
    const { hangMs = Infinity } = this.options;
    const attempt = (): ReturnType<RunPlan> =>
      this.run(plan, { stopsAt, maxEvents: maxEvents + 1, maxMs: Math.min(maxMs, hangMs) });
    let found = await attempt();
    const grown = Math.min(limit, this.grownLimit());
    const isBusier =
      outages < this.outages && grown > maxEvents && this.isCutEarly(found, maxEvents);
    if (isBusier) {
      maxEvents = grown;
      maxMs = Math.min(maxMs, Math.ceil(OUTAGE_GROWTH.time * this.shortest.simMs!) + 1);
      found = await attempt();
    }
    if (found === undefined) return undefined;
    if (!isSameFailure(found, originalRun)) {
      if (this.isOtherBug(plan, found)) this.options.metOther?.();
      return undefined;
    }
    const { events, simMs = 0 } = found;
    if (events > maxEvents || simMs >= maxMs) return undefined;
    if (this.tolerance?.allowsRun(found) === false) return undefined;
    if (!(await this.fairness.accepts(plan, found))) return undefined;
    if (!this.endsEarly && !(await this.fairness.confirms(plan))) return undefined;
    if (mayGrow) this.needsFaults = false;
    this.maxEvents = Math.max(this.maxEvents, events);
    this.outages = outages;
    if (events <= this.shortest.events || isBusier) this.shortest = found;
    return found;
  }

  /** Returns true if a trial that lacks the wanted failure fails as no correct code would. */
  private isOtherBug(plan: Plan, found: TrialRun): boolean {
    // A trial that was cut short ends with a liveness failure.
    if (found.signature === undefined || found.class === 'liveness') return false;
    const isTolerated = this.isTolerated(plan) && this.tolerance?.allowsRun(found) !== false;
    return isTolerated && this.fairness.needsNoControl(plan, found);
  }

  /** Returns the number of events beyond which a trial is of no use, and is therefore ended. */
  private eventLimit(mayGrow: boolean): number {
    if (this.options.eventBudget === undefined) return mayGrow ? Infinity : this.maxEvents;
    if (!this.endsEarly) return this.maxEvents;
    return Math.min(this.maxEvents, Math.ceil(TRIAL_SLACK * this.shortest.events) + RUN_COST);
  }

  /** Returns true if a trial has used up its events before the time at which the failure is due. */
  private isCutEarly(found: TrialRun | undefined, maxEvents: number): boolean {
    const { events = 0, simMs = Infinity } = found ?? {};
    return events > maxEvents && simMs <= (this.shortest.simMs ?? 0);
  }

  /** Returns the limit on events for a plan with fewer outages. A budget must pay for many such. */
  private grownLimit(): number {
    const { eventBudget = Infinity } = this.options;
    return Math.min(OUTAGE_GROWTH.events * (this.shortest.events + RUN_COST), eventBudget / 20);
  }

  private timeLimitMs(): number {
    const isLimited = this.options.eventBudget !== undefined && this.endsEarly;
    const { simMs = Infinity } = this.shortest;
    return isLimited ? Math.ceil(TRIAL_SLACK * simMs) + SLACK_MS : Infinity;
  }

  /** Runs a plan and charges the budget for it. Resolves with undefined if the plan is invalid. */
  private readonly run: RunPlan = async (plan, how) => {
    try {
      const found = await this.options.run(plan, how);
      this.eventsLeft -= RUN_COST + (found?.events ?? 0);
      return found;
    } catch (error) {
      if (isRefusal(error)) return undefined;
      throw error;
    }
  };
}
