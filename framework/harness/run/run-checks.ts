import { InvariantViolation, type Problem } from '../../../sim/index.ts';
import { CheckTable, type CheckTag } from '../../definitions/define/check-table.ts';
import type { Implementation } from '../../definitions/define/implementation.ts';
import { hasCourseRules } from '../../definitions/define/params.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { Description } from '../../definitions/define/tester.ts';
import { storedCheckName } from '../../definitions/define/stored-check-names.ts';
import type { ViolationClass } from '../../definitions/define/verdict.ts';
import { checkCondition, problemOf } from './check-condition.ts';
import type { RunOutput } from './internal/run-output.ts';
import { INTERNAL_ERROR, type IgnoredAdvice } from '../../definitions/define/check-class.ts';

/** The parameter that turns off all safety and performance checks that are not essential. */
export const ESSENTIAL_ONLY = 'essentialOnly';

/** The parameter that turns off {@link Scenario.observers} if it is false. */
export const CHECK_RULES = 'checkRules';

/** In a run with {@link ESSENTIAL_ONLY}, counts the distinct essential checks that were made. */
export const ESSENTIAL_COUNTER = 'essential checks';

/** Decides which checks count in a run, and fails the run if an assertion does not hold. */
export class RunChecks {
  private readonly table: CheckTable;
  /** The tags of the checks that are turned off in this run. */
  private readonly uncounted: CheckTag[] = [];
  /** With {@link ESSENTIAL_ONLY}, the stored names of the essential checks that were made. */
  private readonly essential: Set<string> | undefined;
  /** Class of the assertion that failed, if any. */
  failedClass: ViolationClass | undefined = undefined;
  /** The advice that the code has ignored so far, by the name of its check. */
  readonly advice: Map<string, IgnoredAdvice> = new Map();
  /** The names of the assertions that the run has made so far. */
  readonly asserted: Set<string> = new Set();
  readonly isKnownBug: boolean;
  private readonly isBuiltIn: boolean;
  private readonly isSafetyOnly: boolean;
  private readonly output: RunOutput;

  constructor(scenario: Scenario, plan: Plan, implementation: Implementation, output: RunOutput) {
    this.table = CheckTable.of(scenario);
    this.isKnownBug = implementation.isKnownBug === true;
    if (hasCourseRules(plan.params)) this.uncounted.push('stricter');
    if (this.isKnownBug || plan.params[CHECK_RULES] === false) this.uncounted.push('observer');
    this.essential = plan.params[ESSENTIAL_ONLY] === true ? new Set() : undefined;
    this.isBuiltIn = scenario.isBuiltIn === true;
    this.isSafetyOnly = plan.params['safetyOnly'] === true;
    this.output = output;
  }

  /**
   * Returns false if a check that is about to be made is turned off in this run. A liveness check
   * stays on with {@link ESSENTIAL_ONLY}, because later checks rely on that progress.
   */
  isCounted(check: string, kind: ViolationClass = 'safety'): boolean {
    if (this.essential !== undefined) {
      if (!this.table.has(check, 'essential')) return kind === 'liveness';
      const name = storedCheckName(check);
      if (!this.essential.has(name)) this.output.count(ESSENTIAL_COUNTER);
      this.essential.add(name);
    }
    return !this.uncounted.some((tag) => this.table.has(check, tag));
  }

  /** Returns true if a violation of the check would have failed this run. */
  isBinding(check: string): boolean {
    if (this.essential !== undefined) return this.table.has(check, 'essential');
    return this.isCounted(check) && !this.table.has(check, 'advice') && !this.advice.has(check);
  }

  /**
   * Records a failed check if it is only advice. Returns false if it must fail the run. A known bug
   * is certainly wrong, so its run stops at the first step that shows the bug.
   */
  noteAdvice(
    check: string,
    problem: () => Problem,
    isAdvice: boolean = this.table.has(check, 'advice'),
  ): boolean {
    if (!isAdvice || this.isKnownBug) return false;
    if (this.advice.has(check)) return true;
    const found = this.checking(problem);
    const { message, subject } =
      typeof found === 'string' ? { message: found, subject: undefined } : found;
    this.advice.set(check, { check, message, subject, timeUs: this.output.world.kernel.now });
    return true;
  }

  /** See {@link Tester.checking}. */
  checking<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      const { kernel } = this.output.world;
      // Node code may be further up the stack and catch the error, so record it here.
      if (this.isBuiltIn && !(error instanceof InvariantViolation)) {
        kernel.fail('crash', INTERNAL_ERROR, error);
      } else kernel.thrown(kernel.current, error, false);
      throw error;
    }
  }

  /** @throws InvariantViolation if the check counts, does not hold, and is not advice */
  assert(kind: ViolationClass, check: string, holds: boolean, why?: Description): void {
    this.output.evidence.hasAsserted = true;
    // With `safetyOnly`, a scenario asserts its recovery without waiting for it.
    if (kind !== 'liveness' || !this.isSafetyOnly) this.asserted.add(check);
    if (typeof holds !== 'boolean') this.checking(() => checkCondition(check, holds, why));
    if (holds && this.essential === undefined) return;
    if (!this.isCounted(check, kind) || holds) return;
    const problem = (): Problem => problemOf(check, why);
    if (this.noteAdvice(check, problem)) return;
    this.failedClass ??= kind;
    const { kernel } = this.output.world;
    const violation = new InvariantViolation(check, this.checking(problem));
    // Record the violation before throwing, in case node code catches the exception.
    kernel.thrown(kernel.current, violation);
    throw violation;
  }
}
