import { TestRunner } from '../../running/test-runner.ts';
import { inspectCode } from '../../../runs.ts';
import type { GradeHost } from '../../../../tools/grade/solution/job.ts';

/** Runs a grade in the same workers as the other commands. */
export const host: GradeHost = {
  newRunner: (interrupted) => new TestRunner(interrupted),
  inspectCode,
};
