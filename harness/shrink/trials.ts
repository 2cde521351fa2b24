import type { MessageOverride } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { Tolerance, type FaultLimits } from '../define/tolerance.ts';
import type { Verdict } from '../judge/verdict.ts';
import type { Injected } from '../run/scenario-world.ts';
import type { JobReport } from '../run/job.ts';
import type { RunOptions } from '../run/run-plan.ts';

/** The part of a run's result that shrinking needs. */
export interface TrialRun {
  /** The signature of the run's failure. Undefined if the run passed. */
  readonly signature?: string | undefined;
  readonly verdict: Verdict;
  readonly events: number;
  /** The virtual time at which the run ended, in ms. Default: unknown. */
  readonly simMs?: number | undefined;
  /**
   * Overrides that reproduce the delay, loss or duplication of every message in the run. Empty
   * unless `recordFates` was set.
   */
  readonly fates: readonly MessageOverride[];
  /** The faults that the protocol tolerates. Default: all. */
  readonly limits?: FaultLimits | undefined;
  /** The faults and steps that the scenario has injected while it ran. Default: none. */
  readonly injected?: Injected | undefined;
}

/** Returns the part of a finished run that shrinking needs. */
export function trialRunOf({
  result,
  fates,
  limits,
  injected,
}: Pick<JobReport, 'result' | 'fates' | 'limits' | 'injected'>): TrialRun {
  return { ...result, fates, limits, injected };
}

/**
 * Runs a plan. Resolves with undefined if interrupted, and rejects with an error named PlanError or
 * ParamsError if the plan is invalid.
 */
export type RunPlan = (
  plan: Plan,
  how: Pick<RunOptions, 'recordFates' | 'stopsAt' | 'maxEvents' | 'maxMs'>,
) => Promise<TrialRun | undefined>;

/**
 * Errors that mean that a plan is invalid. A scenario that rejects a plan with `t.refuse` throws a
 * UserCodeError. They are matched by name, because they may cross threads.
 */
const REFUSALS: ReadonlySet<string> = new Set(['PlanError', 'ParamsError', 'UserCodeError']);

/** Returns true if an error means that a plan is invalid. */
export function isRefusal(error: unknown): boolean {
  return error instanceof Error && REFUSALS.has(error.name);
}

/** Options of {@link Trials}: the failure to reproduce, and how to run plans. */
export interface TrialOptions {
  readonly run: RunPlan;
  /** Runs a plan on the reference implementation. Undefined if there is none. */
  readonly runReference?: RunPlan | undefined;
  readonly original: Plan;
  readonly originalRun: Reproduction;
  readonly wanted: { readonly signature: string; readonly verdict: Verdict };
  /**
   * A candidate plan with more events is rejected, even if it fails. The exception is a plan that
   * shows that the failure needs no fault at all.
   */
  readonly maxEvents: number;
  /** Maximum total number of runs. */
  readonly maxRuns: number;
  /** The number of events that all runs together may cost. Default: no limit. */
  readonly eventBudget?: number | undefined;
  readonly isRegression?: boolean | undefined;
  /** Called before each run. Return true to stop. */
  readonly isStopped: () => boolean;
  /** Called after each run. `found` is undefined if the plan did not reproduce the failure. */
  readonly seen: (plan: Plan, found: Reproduction | undefined, runs: number) => void;
}

/** Starting a run costs about as much time as this many events. */
const RUN_COST = 150;

/** With a budget, a trial ends at this multiple of the events or time of the shortest failure. */
const TRIAL_SLACK = 1.25;
const SLACK_MS = 500;

/** The reference may need this many times the events of the code under test for the same steps. */
const REFERENCE_SLACK = 4;

/**
 * Removes the parts of a signature that depend on the size of the plan: the contents of a printed
 * state, the length of a list, and the sign of a number. Otherwise a failure that prints five keys
 * could never shrink to one that prints two.
 */
function outlineOf(signature: string): string {
  return signature
    .replace(/\{(?:[^{}]|\{[^{}]*\})*\}/g, '{}')
    .replaceAll('-#', '#')
    .replace(/([#…]|"…")(, \1)+/g, '$1')
    .replace(/([#…][./:#…-]+)(, ?\1)+/g, '$1');
}

/** Returns a string that is equal for failures that shrinking treats as the same. */
export function failureKey({
  verdict,
  signature = '',
}: Omit<TrialRun, 'events' | 'fates'>): string {
  return `${verdict} ${outlineOf(signature)}`;
}

/** The run of a plan that reproduces the failure. */
export interface Reproduction extends Pick<TrialRun, 'events' | 'simMs' | 'injected'> {
  readonly signature: string;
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
  private readonly known = new Map<string, Reproduction | undefined>();
  private maxEvents: number;
  /** The run with the fewest events that has reproduced the failure. */
  private shortest: Pick<TrialRun, 'events' | 'simMs'>;
  private eventsLeft: number;
  /** Whether the reference passes, by the JSON of what the plan skips. */
  private readonly fairSkips = new Map<string, boolean>();
  private referencePassesOriginal: boolean | undefined;
  /** False once a plan without any fault has reproduced the failure. */
  private needsFaults = true;
  /** Known after the first trial, which has no faults and is therefore always tolerated. */
  private tolerance: Tolerance | undefined;

  constructor(options: TrialOptions) {
    this.maxEvents = options.maxEvents;
    this.eventsLeft = options.eventBudget ?? Infinity;
    this.shortest = options.originalRun;
    this.options = options;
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
    const text = JSON.stringify(plan);
    if (!this.known.has(text)) {
      if (!this.mayRun()) return false;
      const found = await this.reproduce(plan, maxEvents);
      this.known.set(text, found);
      this.options.seen(plan, found, this.runs);
    }
    return this.known.get(text) !== undefined;
  }

  /** Returns the run of a plan that is known to fail. */
  runOf(plan: Plan): Reproduction {
    return this.known.get(JSON.stringify(plan)) ?? this.options.originalRun;
  }

  /** The share of the budget of events that has not been spent. It is 0 if there is no budget. */
  get budgetLeft(): number {
    return this.options.eventBudget === undefined ? 0 : this.eventsLeft / this.options.eventBudget;
  }

  /** True if the result becomes a test that correct code must pass. */
  get isRegression(): boolean {
    return this.options.isRegression === true;
  }

  /** Returns true if there is a reference implementation, and it passes the original plan. */
  async hasReference(): Promise<boolean> {
    const { original, maxEvents, eventBudget = Infinity } = this.options;
    const limit = Math.min(REFERENCE_SLACK * (maxEvents + RUN_COST), eventBudget / 10);
    this.referencePassesOriginal ??=
      this.options.runReference !== undefined && (await this.referencePasses(original, limit));
    return this.referencePassesOriginal;
  }

  /** Returns true if the protocol has to survive the plan. */
  isTolerated(plan: Plan): boolean {
    return this.tolerance?.allows(plan) !== false;
  }

  /** Returns the fate of every message in a plan's run, or undefined if no runs are left. */
  async fatesOf(plan: Plan): Promise<readonly MessageOverride[] | undefined> {
    if (!this.mayRun()) return undefined;
    const fates = (await this.charged(this.options.run(plan, { recordFates: true })))?.fates;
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
    const text = JSON.stringify(plan);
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
    const { maxRuns, isStopped } = this.options;
    if (this.runs < maxRuns && this.eventsLeft > 0 && !isStopped()) {
      this.runs++;
      return true;
    }
    this.hasGivenUp = true;
    return false;
  }

  private async reproduce(plan: Plan, limit: number = Infinity): Promise<Reproduction | undefined> {
    const { run, wanted, original } = this.options;
    // Faults and latency can shorten a run that fails anyway, by slowing a node that polls.
    const mayGrow = this.needsFaults && plan.faults.length + plan.overrides.length === 0;
    const maxEvents = Math.min(limit, this.eventLimit(mayGrow));
    const maxMs = this.timeLimitMs();
    const stopsAt = this.endsEarly ? wanted.signature : undefined;
    try {
      const found = await this.charged(run(plan, { stopsAt, maxEvents: maxEvents + 1, maxMs }));
      this.tolerance ??= found?.limits && new Tolerance(found.limits, original);
      if (found?.signature === undefined || found.verdict !== wanted.verdict) return undefined;
      const { signature, events, simMs, injected } = found;
      if (simMs !== undefined && simMs >= maxMs) return undefined;
      if (outlineOf(signature) !== outlineOf(wanted.signature) || events > maxEvents)
        return undefined;
      if (!(await this.isFair(plan, events))) return undefined;
      if (mayGrow) {
        this.needsFaults = false;
        this.maxEvents = Math.max(this.maxEvents, events);
      }
      if (events <= this.shortest.events) this.shortest = { events, simMs };
      return { signature, events, simMs, injected };
    } catch (error) {
      // An invalid plan does not reproduce the failure.
      if (isRefusal(error)) return undefined;
      throw error;
    }
  }

  /** Returns the number of events beyond which a trial is of no use, and is therefore ended. */
  private eventLimit(mayGrow: boolean): number {
    if (this.options.eventBudget === undefined) return mayGrow ? Infinity : this.maxEvents;
    if (!this.endsEarly) return this.maxEvents;
    return Math.min(this.maxEvents, Math.ceil(TRIAL_SLACK * this.shortest.events) + RUN_COST);
  }

  private timeLimitMs(): number {
    const isLimited = this.options.eventBudget !== undefined && this.endsEarly;
    const { simMs = Infinity } = this.shortest;
    return isLimited ? Math.ceil(TRIAL_SLACK * simMs) + SLACK_MS : Infinity;
  }

  /**
   * Returns false if the reference fails a plan too. A plan's own faults stay within what the
   * protocol tolerates, so until the confirmation only the skipped injections need this test.
   */
  private async isFair(plan: Plan, events: number): Promise<boolean> {
    if (this.options.runReference === undefined) return true;
    if (!this.endsEarly) return (await this.referencePasses(plan)) || !(await this.hasReference());
    if (plan.skipped === undefined || !(await this.hasReference())) return true;
    const key = JSON.stringify(plan.skipped);
    if (!this.fairSkips.has(key))
      this.fairSkips.set(
        key,
        await this.referencePasses(plan, REFERENCE_SLACK * (events + RUN_COST)),
      );
    return this.fairSkips.get(key)!;
  }

  /** @param maxEvents a run that has not failed within this many events counts as a pass */
  private async referencePasses(plan: Plan, maxEvents: number = Infinity): Promise<boolean> {
    try {
      const found = await this.charged(this.options.runReference!(plan, { maxEvents }));
      return found !== undefined && (found.verdict === 'pass' || found.events >= maxEvents);
    } catch (error) {
      if (isRefusal(error)) return false;
      throw error;
    }
  }

  private async charged(run: ReturnType<RunPlan>): ReturnType<RunPlan> {
    const found = await run;
    this.eventsLeft -= RUN_COST + (found?.events ?? 0);
    return found;
  }
}
