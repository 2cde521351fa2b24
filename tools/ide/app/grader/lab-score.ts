/** Scores one lab with the run stage and the score stage of `grade`. */
import { seedCount, type SeedRange } from '../../../../framework/definitions/define/seed-range.ts';
import type { Grade } from '../../../grade/grade-rows.ts';
import { weighted, type GradedTest } from '../../../grade/grading.ts';
import { noRuns, type Outcome } from '../../../grade/outcome.ts';
import type { TestPlan } from '../../../grade/plan.ts';
import { GradeRunner, outcomeOf, type Attempt } from '../../../grade/run-graded.ts';
import { gradeOf } from '../../../grade/score.ts';
import { packs } from '../../packs.ts';
import type { LabScore } from '../reports.ts';
import { isAboutCode, optionsOf, type Solution } from './solution.ts';

/** A lab's tests, and what the page already knows about them. */
export interface ScoredLab {
  readonly plan: TestPlan;
  readonly range: SeedRange;
  readonly reference: readonly string[];
  /** The tests that have passed all of their seeds with this code. */
  readonly passed: readonly GradedTest[];
  readonly isSupported: (test: GradedTest) => boolean;
}

/** @param onOutcome receives the outcome of each test that has run, when it ends */
export async function scoreLab(
  solution: Solution,
  { plan: { tests, missing }, range, reference, passed, isSupported }: ScoredLab,
  onStatus: (status: string) => void,
  onOutcome: (outcome: Outcome) => void,
): Promise<LabScore> {
  const results = new GradeRunner(packs).run([solution], {
    tasks: tests.filter((test) => !passed.includes(test)).map((test) => ({ test })),
    start({ test }) {
      if (!isSupported(test)) return { kind: 'unsupported', reason: 'it measures memory' };
      onStatus(`Scoring test ${tests.indexOf(test) + 1} of ${tests.length}: ${test.name}`);
      return { options: optionsOf(test, reference), range: weighted(range, test), workers: 1 };
    },
    isAboutCode,
  });
  const attempts = new Map<GradedTest, Attempt>();
  for await (const { task, attempt } of results) {
    attempts.set(task.test, attempt);
    if ('outcome' in attempt && !solution.signal.aborted) onOutcome(attempt.outcome);
  }
  solution.signal.throwIfAborted();
  const outcomes = tests.map((test) => {
    const seeds = weighted(range, test);
    if (passed.includes(test)) return passOf(test, seedCount(seeds));
    return outcomeOf(test, attempts.get(test)!, seeds);
  });
  for (const test of missing) outcomes.push({ kind: 'noCode', test, seeds: 0 });
  const grade = gradeFor(outcomes);
  const best = outcomes.map((one) => (one.kind === 'unsupported' ? passOf(one.test, 1) : one));
  return {
    score: grade.score,
    counted: grade.counted,
    tests: grade.tests,
    parts: grade.parts,
    caps: grade.caps ?? [],
    notRun: outcomes.filter(({ kind }) => kind === 'unsupported').length,
    bestScore: gradeFor(best).score,
  };
}

function passOf(test: GradedTest, seeds: number): Outcome {
  const tally = { ...noRuns(seeds), verdict: 'pass' as const, ran: seeds, passed: seeds };
  return { kind: 'ran', test, tally };
}

function gradeFor(outcomes: readonly Outcome[]): Grade {
  const unused = { file: '', kinds: [], remarks: [], elapsedMs: 0 };
  return gradeOf({ ...unused, outcomes, isInterrupted: false, isNondeterministic: false });
}
