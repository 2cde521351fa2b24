/** Tests the first exercise. Its tests add faults step by step, so that a failure has few. */
import { isAsExpected } from '../../../../framework/definitions/judge/result.ts';
import { EXERCISE, EXERCISE_TESTS } from '../../page-data.ts';
import type { ObstacleReport, TestState, UnitReport } from '../reports.ts';
import type { UnitGrader } from './lab-grader.ts';
import { errorReport, runReport } from './run-report.ts';
import { isAboutCode, type Solution } from './solution.ts';

export class ExerciseGrader implements UnitGrader {
  private obstacle: ObstacleReport | undefined;
  private tests: Record<string, TestState> = {};

  async load(): Promise<void> {
    this.obstacle = undefined;
    this.tests = {};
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
    const { obstacle, tests } = this;
    const passed = Object.values(tests).filter(({ kind }) => kind === 'passed').length;
    const count = EXERCISE_TESTS.length;
    const state = passed === count ? 'done' : passed > 0 ? 'passing' : 'untested';
    const part = { passed, tests: count, isSampled: false };
    const parts = { [EXERCISE]: { ...part, state: obstacle ? 'failing' : state } } as const;
    return { parts, tests, obstacle };
  }
}
