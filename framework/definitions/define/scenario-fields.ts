/** The fields of a scenario that labs and systems set. A test of your own code needs none. */
import type { FaultBudget, Subject } from '../../../sim/index.ts';
import type { CheckClasses } from './check-class.ts';
import type { CheckTitles } from './check-titles.ts';
import type { BrokenAssumption, CrashLimits } from './assumptions.ts';
import type { TrustedDisks } from './trusted-disks.ts';
import type { HandoutRule } from './handout-rule.ts';
import type { JsonObject, Plan } from './plan.ts';
import type { ExperimentSupport } from './experiment-support.ts';
import type { Span } from './span.ts';
import type { RunState } from './tester.ts';

/** A scenario's place in the course. */
export interface CourseFields {
  /** The number of the course lab. Unset if the scenario belongs to no lab. */
  readonly lab?: number | undefined;
  /** Name of the official test that this scenario implements. */
  readonly test?: string | undefined;
  /** True if the scenario injects many kinds of random faults, so that its seeds differ widely. */
  readonly isChaos?: boolean | undefined;
  /** True if correct code need not persist its state, so that a search crashes no node. */
  readonly isCrashFree?: boolean | undefined;
  /**
   * True for a single measurement, such as a figure or a memory test. A sweep then runs only one
   * seed. Its run has no trace, which would distort a measurement of memory, and cannot be shrunk.
   */
  readonly once?: boolean | undefined;
  /**
   * True if the checks hold only under the scenario's own faults and load. It then refuses options
   * such as `--crash` and `--time`. Its checks must still hold on a steady network. Default: false.
   */
  readonly isScripted?: boolean | undefined;
  /**
   * True for the milder defaults of the course's tester: a crash loses no write, a restart cancels
   * the requests on their way, clients stay down, `t.call` does not wait for a node that is
   * starting, and a search spares the nodes that are added after `setup`. Default: false.
   */
  readonly hasCourseDefaults?: boolean | undefined;
  /**
   * True if the scenario and its checks are part of Faultlab. An error in them then makes the run
   * `unknown`, with exit code 70. {@link defineScenario} clears it, because a user may add checks.
   */
  readonly isBuiltIn?: boolean | undefined;
  /** Set for a batch job, whose report describes workers and tasks instead of clients. */
  readonly job?:
    | { isWorker(node: string): boolean; isFinishedTask(span: Span): boolean; mainCheck?: string }
    | undefined;
}

/** The code that a scenario accepts. */
export interface ContractFields {
  /** The exports that a user's implementation must provide together. Default: any subset. */
  readonly contract?: ScenarioContract | undefined;
  /** If set, `--impl` is rejected for this scenario, and this string gives the reason. */
  readonly referenceOnlyReason?: string | undefined;
}

/** The functions that a user's implementation of a system must export together. */
export interface ScenarioContract {
  readonly exports: readonly string[];
  /**
   * True if the scenario runs a variant of the protocol by replacing one of `exports` itself. Such
   * a scenario cannot run a user's implementation.
   */
  readonly isVariant: boolean;
  /** Those of `exports` that a solution has only if it implements the scenario's part. */
  readonly optional?: readonly string[] | undefined;
}

/**
 * The weight that a grade gives to each check, and how a report presents the check. A scenario of
 * your own needs at most `checkClasses`. A run merges it and the four lists into one `CheckTable`.
 */
export interface CheckFields<C> {
  /** The checks that are commitments or advice, by name. Default: every check is a promise. */
  readonly checkClasses?: CheckClasses | undefined;
  /**
   * Names of the checks that are stricter than the course's own test. The parameter `rules=course`
   * turns them off. Default: none.
   */
  readonly stricter?: readonly string[] | undefined;
  /**
   * Names of the checks that stop a run at a broken rule, before that has done any harm. They are
   * off in a run with a known bug, which exists to show the harm. Default: none.
   */
  readonly observers?: readonly string[] | undefined;
  /** The names of the checks that depend on events that the code under test reports. */
  readonly eventChecks?: readonly string[] | undefined;
  /** The names of the checks on the protocol's main idea; see {@link Hint.isEssential}. */
  readonly essentialChecks?: readonly string[] | undefined;
  /**
   * Titles that reports print instead of the checks' stored names, keyed by check name. Default:
   * the pack's titles.
   */
  readonly checkTitles?: CheckTitles | undefined;
  /** Returns the rule of a handout that a failed check cites. Default: no check cites a rule. */
  ruleOf?(check: string, subject?: Subject): HandoutRule | undefined;
  /** Describes the checks that could not be applied to the finished run. Default: none. */
  unchecked?(cluster: C): readonly string[];
}

/**
 * The faults that a lab or system tolerates. Other scenarios set `autoFaults` instead. A run merges
 * all of these into one `FaultLimits`.
 */
export interface FaultLimitFields<P> {
  /**
   * Returns the faults that the system can tolerate and still finish, or undefined for no limit. A
   * plan that exceeds this budget is rejected.
   */
  budget?(params: P): FaultBudget | undefined;
  /** If set, a run that wipes or damages a disk says that it breaks an assumption. */
  readonly trustedDisks?: TrustedDisks | undefined;
  /**
   * Returns the protocol's assumptions that a plan's faults and parameters break. Default: none.
   * @param run the run so far, for the assumptions that only some implementations make
   */
  brokenAssumptions?(
    plan: Plan,
    run?: RunState,
  ): readonly Omit<BrokenAssumption, 'endsWithFaults'>[];
  /** Returns the crashes that the protocol is not designed to survive. Default: none. */
  crashLimits?(params: P): CrashLimits;
  /** Adapts options such as `--time` and `--crash` to the scenario. */
  readonly experiment?: ExperimentSupport<P> | undefined;
}

/** The parameters that shrinking may change, and those that stored plans lack. */
export interface PlanFields {
  /**
   * Returns true for a client of the plan that drives the scenario, such as a controller that moves
   * shards. `plans` keeps those clients if a test generates the others. Default: none.
   */
  isDriver?(client: { readonly id: string }): boolean;
  /**
   * Names of the integer parameters that set the number of nodes. Shrinking tries smaller values.
   */
  readonly sizes?: readonly string[] | undefined;
  /**
   * Changes of parameters that remove background activity, such as `{ pumpMs: 0 }`. Shrinking keeps
   * those with which the same failure takes fewer events. Correct code must pass with each of them.
   */
  readonly lighterParams?: readonly JsonObject[] | undefined;
  /**
   * Values for parameters that a stored plan lacks because they were added later. If the default of
   * a new parameter changes the run, give the value here with which those plans keep their verdict.
   */
  readonly formerDefaults?: JsonObject | undefined;
}
