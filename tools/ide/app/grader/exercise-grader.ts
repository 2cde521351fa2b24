/** Tests the first exercise. Its tests add faults step by step, so that a failure has few. */
import { isAsExpected } from '../../../../framework/definitions/judge/result.ts';
import type { TestState } from '../../../grade/course-progress.ts';
import { EXERCISE, EXERCISE_TESTS } from '../../page-data.ts';
import type { ObstacleReport, UnitReport } from '../reports.ts';
import type { UnitGrader } from './lab-grader.ts';
import { errorReport, runReport } from './run-report.ts';
import { isAboutCode, type Solution } from './solution.ts';

export class ExerciseGrader implements UnitGrader {
  private obstacle: ObstacleReport | undefined;
  private tests: Record<string, TestState> = {};

  async load(): Promise<void> {
    this.obstacle = undefined;
    this.tests = Object.fromEntries(EXERCISE_TESTS.map(({ name }) => [name, { kind: 'untested' }]));
  }

  async run(solution: Solution, onChange: (status: string) => void): Promise<void> {
    try {
      for (const { name: test, seeds } of EXERCISE_TESTS) {
        for (let i = 1; i <= seeds; i++) {
          onChange(`Running ${test} with seed ${i}`);
          const seed = String(i);
          const { result } = await solution.runOnce({ unit: EXERCISE, reference: [], test, seed });
          if (isAsExpected(result)) continue;
          this.tests[test] = { kind: 'failed', seed };
          this.obstacle = { kind: 'failed', run: runReport(test, result) };
          return;
        }
        this.tests[test] = { kind: 'passed' };
      }
    } catch (error) {
      if (!isAboutCode(error)) throw error;
      this.obstacle = errorReport(error.message);
    }
  }

  report(): UnitReport {
    return { tests: this.tests, obstacle: this.obstacle };
  }
}
