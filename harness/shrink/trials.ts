import type { MessageOverride } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import type { Verdict } from '../judge/verdict.ts';
import type { RunOptions } from '../run/run-plan.ts';

/** The part of a run's result that shrinking needs. */
export interface TrialRun {
  /** Undefined if the run passed. */
  readonly signature?: string | undefined;
  readonly verdict: Verdict;
  readonly events: number;
  /** Overrides that reproduce the fate of every message. Empty unless `recordFates` was set. */
  readonly fates: readonly MessageOverride[];
}

/**
 * Runs a plan. Resolves with undefined if interrupted, and rejects with an error named PlanError or
 * ParamsError if the plan is invalid.
 */
export type RunPlan = (
  plan: Plan,
  how: Pick<RunOptions, 'recordFates' | 'stopsAt'>,
) => Promise<TrialRun | undefined>;

/** Errors that mean that a plan is invalid. Matched by name, because they may cross threads. */
const REFUSALS: ReadonlySet<string> = new Set(['PlanError', 'ParamsError']);

/** Options of {@link Trials}: the failure to reproduce, and how to run plans. */
export interface TrialOptions {
  readonly run: RunPlan;
  readonly wanted: Pick<TrialRun, 'signature' | 'verdict'>;
  /** Maximum total number of runs. */
  readonly maxRuns: number;
  /** Called before each run. Return true to stop. */
  readonly isStopped: () => boolean;
  /** Called after each run. `events` is undefined if the plan did not reproduce the failure. */
  readonly seen: (plan: Plan, events: number | undefined, runs: number) => void;
}

/**
 * Tests whether candidate plans reproduce a failure. No plan is run twice. Once the runs are used
 * up, every new plan counts as passing, so the passes end with the smallest plan so far.
 */
export class Trials {
  runs = 0;
  /** True if a plan was skipped because the runs were used up or shrinking was stopped. */
  hasGivenUp = false;
  private readonly options: TrialOptions;
  /** If true, runs stop as soon as the wanted failure occurs, which saves time. */
  private endsEarly = true;
  /**
   * The plans tried so far, as JSON. The value is the event count, or undefined if the plan passed.
   */
  private readonly known = new Map<string, number | undefined>();

  constructor(options: TrialOptions) {
    this.options = options;
  }

  /** Returns true if the plan fails in the same way as the original. */
  readonly fails = async (plan: Plan): Promise<boolean> => {
    const text = JSON.stringify(plan);
    if (!this.known.has(text)) {
      if (!this.mayRun()) return false;
      const events = await this.eventsIfFailing(plan);
      this.known.set(text, events);
      this.options.seen(plan, events, this.runs);
    }
    return this.known.get(text) !== undefined;
  };

  /** Returns the number of events of a plan that is known to fail. */
  eventsOf(plan: Plan): number | undefined {
    return this.known.get(JSON.stringify(plan));
  }

  /** Returns the fate of every message in a plan's run, or undefined if no runs are left. */
  async fatesOf(plan: Plan): Promise<readonly MessageOverride[] | undefined> {
    return this.mayRun() ? (await this.options.run(plan, { recordFates: true }))?.fates : undefined;
  }

  /**
   * Runs a failing plan to its end, because a different failure may occur after the early stop. In
   * that case it returns false and clears the cache, and all later trials run to their end.
   */
  async confirm(plan: Plan): Promise<boolean> {
    const text = JSON.stringify(plan);
    if (!this.known.has(text) || this.options.isStopped()) return true;
    this.runs++;
    this.endsEarly = false;
    const events = await this.eventsIfFailing(plan);
    this.options.seen(plan, events, this.runs);
    if (events === undefined) this.known.clear();
    else this.known.set(text, events);
    return events !== undefined;
  }

  private mayRun(): boolean {
    const { maxRuns, isStopped } = this.options;
    if (this.runs < maxRuns && !isStopped()) {
      this.runs++;
      return true;
    }
    this.hasGivenUp = true;
    return false;
  }

  private async eventsIfFailing(plan: Plan): Promise<number | undefined> {
    const { run, wanted } = this.options;
    try {
      const found = await run(plan, { stopsAt: this.endsEarly ? wanted.signature : undefined });
      const isSame = found?.signature === wanted.signature && found?.verdict === wanted.verdict;
      return isSame ? found?.events : undefined;
    } catch (error) {
      // An invalid plan does not reproduce the failure.
      if (error instanceof Error && REFUSALS.has(error.name)) return undefined;
      throw error;
    }
  }
}
