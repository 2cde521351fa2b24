/** Adds a short pass with Go's race detector to a grade. */
import { whyNoRaceDetector } from '../../go/build/node-toolchain.ts';
import type { CourseStage, GradePlan } from '../solution/stages.ts';

/** The course's tests that are short, and that run most of a lab's code concurrently. */
const RACE_TESTS = new RegExp(
  '^Test(Wc|PutConcurrentReliable|Concurrent2|ManyClientsReliable|ReElection.A|FailAgree.B|' +
    'Persist1.C|SnapshotInstall.D|Concurrent[34][AB]|SnapshotRPC.[BC]|Multi|JoinLeave(5B)?|' +
    'JoinLeaveBasic5A)$',
);

/** Adds the race stage to the plan of one copy of the labs, or a note on why it has none. */
export async function withRaceStage(plan: GradePlan): Promise<GradePlan> {
  const course = plan.stages.find((stage): stage is CourseStage => 'suite' in stage);
  const tests = course?.tests.filter(({ name }) => RACE_TESTS.test(name)) ?? [];
  const labs = new Set(plan.stages.flatMap((stage) => stage.tests.map(({ lab }) => lab)));
  const unchecked = [...labs].filter((lab) => !tests.some((test) => test.lab === lab));
  const notes = [...plan.notes];
  if (unchecked.length > 0) {
    notes.push(
      `Not run: the check for data races in lab ${unchecked.join(', ')}. It needs certain tests ` +
        "from the course's _test.go files, and this grade runs none of them.",
    );
  }
  if (course === undefined || tests.length === 0) return { ...plan, notes };
  const problem = await whyNoRaceDetector();
  if (problem !== undefined) {
    return { ...plan, notes: [...plan.notes, `Not run: the check for data races. ${problem}.`] };
  }
  const stage: CourseStage = { ...course, tests, isRaced: true };
  return {
    ...plan,
    notes,
    stages: plan.stages.toSpliced(plan.stages.indexOf(course) + 1, 0, stage),
  };
}
