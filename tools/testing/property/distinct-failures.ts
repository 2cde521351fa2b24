import { ours } from '../../../framework/definitions/define/implementation.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { seedText } from '../../../framework/definitions/define/run-seed.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { aimedEntries } from '../../../framework/definitions/define/tolerance.ts';
import { FailureNumbers, isSameFailure } from '../../../framework/definitions/judge/failure-key.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { shrinkPlan, type ShrinkProgress } from '../../../framework/harness/shrink/shrink-plan.ts';
import { hangLoop, isLongHang } from '../../../framework/harness/shrink/hang-loop.ts';
import { trialRunOf, type RunPlan } from '../../../framework/harness/shrink/trial-run.ts';
import { storedCheckName } from '../../../framework/definitions/define/stored-check-names.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { visible } from '../../../framework/report/fold.ts';
import { counted } from '../../../framework/report/text/run.ts';
import type { TracedFailure } from '../../../framework/explain/timeline/timeline.ts';
import { Trace } from '../../../sim/index.ts';
import { isAbandoned } from '../run/node-repeat.ts';
import { printNow, type InCall } from '../test-runner/node-test-runner.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';
import { runInTest } from '../run/node-run-plan.ts';
import { tracedRunOf } from '../run/node-timeline.ts';

/** The maximum number of failures that are shrunk and reported. */
const MAX_FAILURES = 5;

/** The number of events that shrinking may simulate for one failure. */
const SHRINK_EVENTS = 10_000_000;

/** The same limit for a run that never finishes, because no smaller plan makes that run shorter. */
const ENDLESS_SHRINK_EVENTS = 400_000;

/** The interval between two lines of progress, in ms. */
const PROGRESS_MS = 2000;

type Options = CodeUnderTest & InCall & { readonly quiet?: boolean | undefined };

/** Collects one run for each distinct failure, and shrinks each without losing its failure. */
export class DistinctFailures {
  /** True once a run has hung or exhausted memory. That takes seconds, so the search then ends. */
  hasAbandonedRun = false;
  /** True if a plan could be shrunk further with more events. */
  isCutShort = false;
  private readonly scenario: Scenario;
  private readonly code: Options;
  private readonly numbers = new FailureNumbers();
  private readonly runs = new Map<number, Run>();

  constructor(scenario: Scenario, code: Options) {
    this.scenario = scenario;
    this.code = code;
  }

  /** Stores a failure of the search. Prints the first at once, because shrinking takes time. */
  addFound(run: Run): void {
    const { expected, check, checkTitle = check, reason = `expected a ${expected}` } = run.result;
    const which = checkTitle === undefined ? '' : ` the check "${checkTitle}"`;
    if (this.runs.size === 0)
      this.print(`${seedText(run.result)} fails${which} (before shrinking): ${reason}`);
    this.add(run);
  }

  private print(text: string): void {
    if (this.code.quiet !== true) printNow(`${this.scenario.name} ${visible(text)}`);
  }

  /** Stores a failing run, unless a simpler one has the same failure. */
  private add(run: Run): void {
    const { result } = run;
    this.hasAbandonedRun ||= isAbandoned(result);
    // One bug can fail a check in several ways, so only one of them is reported.
    const key = this.numbers.of({ ...result, failureKind: undefined });
    const before = this.runs.get(key);
    const isWanted = before === undefined ? this.runs.size < MAX_FAILURES : isSimpler(run, before);
    if (isWanted) this.runs.set(key, run);
  }

  /** Returns the shrunk failures, including any others that shrinking has met. */
  async shrinkAll(): Promise<Run[]> {
    const smallest: Run[] = [];
    // Iterating over a Map also visits the entries that are added meanwhile.
    for (const run of this.runs.values()) smallest.push(await this.shrink(run));
    return smallest;
  }

  private async shrink(failed: Run): Promise<Run> {
    const { scenario } = this;
    const { plan, result } = failed;
    const { signature, check } = result;
    // A run that does not repeat cannot be compared with a smaller one.
    if (signature === undefined || check === 'leak' || this.mustEnd()) return failed;
    const code = { ...this.code, repeat: false };
    const isEndless = check === storedCheckName('the run finishes');
    const traced = isLongHang(result) ? await tracedRunOf(scenario, failed, code) : undefined;
    const loopMs = hangLoop(traced)?.ms;
    let eventsLeft = isEndless ? ENDLESS_SHRINK_EVENTS : SHRINK_EVENTS;
    let trial = failed;
    const wholeRuns = new Map<Plan, Run & Partial<TracedFailure>>();
    const run: RunPlan = async (candidate, { isReference = false, ...how }) => {
      const chosen = isReference ? { ...code, implementation: ours } : code;
      // The whole run that confirms a hang also provides the timeline of its report.
      const trace = isReference || Object.keys(how).length > 0 ? undefined : new Trace();
      trial = await runInTest(scenario, candidate, chosen, { ...how, trace });
      eventsLeft -= trial.result.events;
      if (trace !== undefined) wholeRuns.set(candidate, { ...trial, trace: trace.toColumns() });
      return trialRunOf(trial);
    };
    const metOther = (): void => {
      if (loopMs === undefined && !isAsExpected(trial.result)) this.add(trial);
    };
    const { sizes = [], lighterParams } = scenario;
    const failure = {
      plan,
      failed: trialRunOf(failed),
      run,
      sizes,
      lighterParams,
      metOther,
      loopMs,
    };
    const isStopped = (): boolean => this.mustEnd();
    const isExhausted = (): boolean => eventsLeft < trial.result.events;
    const shrunk = await shrinkPlan(failure, { isStopped, isExhausted, seen: this.progress() });
    this.isCutShort ||= !shrunk.isMinimal && isExhausted();
    const known = shrunk.runs === 1 ? failed : wholeRuns.get(shrunk.plan);
    const smallest = known ?? (await runInTest(scenario, shrunk.plan, code));
    // The plan may pass if the code has state outside the simulation.
    return isSameFailure(smallest.result, result) ? smallest : failed;
  }

  private mustEnd(): boolean {
    return this.hasAbandonedRun || this.code.call?.stopReason !== undefined;
  }

  private progress(): (progress: ShrinkProgress) => void {
    let printedAt = realTimeMs();
    return ({ runs, size }) => {
      if (realTimeMs() - printedAt < PROGRESS_MS) return;
      printedAt = realTimeMs();
      const left = `${counted(size.faults + size.overrides, 'fault')} and ${size.events} events`;
      this.print(`is shrinking: ${left} are left after ${counted(runs, 'run')}`);
    };
  }
}

/** Prefers the run with fewer added faults, because shrinking cannot remove all that shift time. */
function isSimpler(run: Run, other: Run): boolean {
  const moreFaults = aimedEntries(run.plan).length - aimedEntries(other.plan).length;
  return (moreFaults || run.result.events - other.result.events) < 0;
}
