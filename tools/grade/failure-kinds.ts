import type { GradedTest } from './grading.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import type { FailureKind } from './grade-rows.ts';
import { gradeFailureOf, type GradeFailure } from './outcome.ts';

/**
 * Returns the key by which failures are grouped. That is their check, because one bug usually fails
 * a check in several ways. Crashes share a check whatever their cause, so their place decides.
 */
export function kindKeyOf(failure: GradeFailure): string {
  const { verdict, check = verdict, signature = verdict, where = signature } = failure;
  if (verdict !== 'crash') return `${verdict}: ${check}`;
  // A loop is interrupted at an arbitrary line, and an unwritten part has several stubs.
  return check === 'hang' || failure.unwrittenPart !== undefined ? signature : `${check}: ${where}`;
}

/** Groups the failures of all tests of one solution by {@link kindKeyOf}. */
export class FailureKinds {
  private readonly kinds = new Map<string, FailureKind>();
  /** The kind, test and seed of each failure. A grade may repeat a seed with fewer checks. */
  private readonly counted = new Set<string>();
  private readonly isEssential: (result: RunResult) => boolean;

  /**
   * @param isEssential returns true if a failed run shows that the protocol's main idea is missing.
   *   That can depend on the scenario, so such a run represents its kind even if it is longer
   */
  constructor(isEssential: (result: RunResult) => boolean) {
    this.isEssential = isEssential;
  }

  add(test: GradedTest, result: RunResult, file: string): void {
    if (isAsExpected(result)) return;
    const failure = gradeFailureOf(result);
    const { verdict, check = verdict, signature = verdict, where } = failure;
    const key = kindKeyOf(failure);
    const before = this.kinds.get(key);
    const isSmaller = before === undefined || this.replaces(test, result, before);
    const baseline = before?.baseline ?? (test.isBaseline === true ? test.name : undefined);
    const tests = new Set([...(before?.tests ?? []), test.name]);
    const seed = JSON.stringify([key, test.name, result.seed]);
    const isNewSeed = !this.counted.has(seed);
    this.counted.add(seed);
    this.kinds.set(key, {
      ...(isSmaller ? { signature, smallest: result, test, file, where } : before),
      check,
      count: (before?.count ?? 0) + Number(isNewSeed),
      tests: [...tests],
      ...(baseline !== undefined && { baseline }),
    });
  }

  /** Returns the kinds in the order in which they first occurred, which is that of the tests. */
  sorted(): FailureKind[] {
    return [...this.kinds.values()];
  }

  /** Returns true if a run represents its kind better. A later test is usually harder to debug. */
  private replaces(test: GradedTest, result: RunResult, kind: FailureKind): boolean {
    const isEssential = this.isEssential(result);
    if (isEssential !== this.isEssential(kind.smallest)) return isEssential;
    return test.name === kind.test.name && result.events < kind.smallest.events;
  }
}
