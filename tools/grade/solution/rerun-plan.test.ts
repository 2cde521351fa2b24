import { expect, test } from 'vitest';
import type { GradedTest } from '../grading.ts';
import type { GradeJob } from './job.ts';
import { withStoredFailures } from './rerun-plan.ts';
import { testsOf, type GradePlan, type Stage } from './stages.ts';

function stageOf(isOfficial: boolean, ...names: string[]): Stage {
  const tests = names.map((name) => ({ name, lab: Number(name[0]), isOfficial }) as GradedTest);
  return { file: 'labs', tests };
}

test('a quick grade starts with the lab that has failed, and ends with the scenarios', () => {
  const stages: readonly Stage[] = [
    stageOf(true, '1a'),
    stageOf(true, '3a', '5a', '5b'),
    stageOf(false, '3x', '4x', '4y'),
  ];
  const earlier: GradeJob['earlier'] = ['5b', '4y'].map((name) => ({ name, seed: '1' }));
  const plan = withStoredFailures({ stages } as GradePlan, { isQuick: true, earlier } as GradeJob);
  const names = plan.stages.flatMap(testsOf).map(({ name }) => name);
  expect(names.join(' ')).toBe('5b 5a 3a 1a 4y 4x 3x');
});
