/** Plans and runs the tests that `grade --watch` and the course page repeat after each save. */
import type { Pack } from '../../framework/pack/pack.ts';
import { type SeedRange } from '../../framework/definitions/define/seed-range.ts';
import { VERSION } from '../../framework/common/version.ts';
import { isAsExpected } from '../../framework/definitions/judge/result.ts';
import type { Stub } from '../../framework/loader/user-code/stubs.ts';
import { componentsIn } from './authorship.ts';
import {
  isObstacle,
  type CourseProgress,
  type CourseStep,
  type StepResult,
  type Task,
} from './course-progress.ts';
import { weighted, type GradedTest } from './grading.ts';
import { unwrittenPart } from '../../framework/definitions/judge/run-failure.ts';
import type { TestPlan, TestSelection } from './plan.ts';
import { GradeRunner, type Attempt, type Schedule } from './run-graded.ts';
import { onlySeed, type TestHost, type TestOptions } from './run-test.ts';
import { partByPart } from './test-order.ts';

/** The settings on which the result of a step depends. */
export interface CourseSettings extends Pick<TestSelection, 'reference'> {
  /** The seeds of an official test. */
  readonly range: SeedRange;
  readonly timeoutMs?: number | undefined;
}

/**
 * Returns the labs' tests in running order, each with the hashes of the files that it runs.
 * @param stubs the stubs that remain in the solution
 */
export function courseSteps(
  packs: readonly Pack[],
  { code, tests }: Pick<TestPlan, 'code' | 'tests'>,
  { range, timeoutMs, reference = [] }: CourseSettings,
  stubs: readonly Stub[],
): CourseStep[] {
  return partByPart(tests.filter(({ lab }) => lab !== undefined)).map((test) => {
    const own = componentsIn(packs, test).filter(({ name }) => !reference.includes(name));
    const sources = code.sources!.filter(({ layer }) =>
      own.some(({ layers }) => layers.includes(layer)),
    );
    const hashes = sources.map(({ layer, hash }) => [layer, hash]);
    const buildsOn = packs
      .filter(({ lab, components }) => lab !== test.lab && components?.some((c) => own.includes(c)))
      .map(({ lab }) => lab!);
    const stub = stubOfPart(
      test,
      stubs.filter(({ file }) => sources.some((one) => one.file === file)),
    );
    return { test, version: JSON.stringify([VERSION, range, timeoutMs, hashes]), buildsOn, stub };
  });
}

/** Returns the first stub of a test's own part. */
function stubOfPart(test: GradedTest, stubs: readonly Stub[]): Stub | undefined {
  // In a lab with one part, all stubs are reached by a test, and need not concern this one.
  return stubs.find(({ part }) => part === test.part && part !== String(test.lab));
}

/** The workers and the screen of {@link runSteps}. */
export interface StepRunner {
  /** Each host runs one task at a time. A single host is idle while `onResult` runs. */
  readonly hosts: readonly TestHost[];
  /** The seeds of an official test. */
  readonly range: SeedRange;
  /** The number of workers that share the seeds of one task. */
  readonly workers: number;
  /** Aborts when the code has changed. No result is recorded after that. */
  readonly outdated: { readonly aborted: boolean };
  optionsOf(test: GradedTest): TestOptions;
  /** Returns true for an error that is the student's to fix. It becomes the task's result. */
  readonly isAboutCode: (error: unknown) => error is Error;
  /** Called with a phrase for the oldest running task, such as `Running TestBasic4A`. */
  onStatus(status: string): void;
  /** Called after a task's result has been recorded. */
  onResult(task: Task): Promise<void> | void;
}

/** Runs the tasks that `progress` chooses, until none is left or the code has changed. */
export async function runSteps(
  packs: readonly Pack[],
  progress: CourseProgress,
  runner: StepRunner,
): Promise<void> {
  const { hosts, range, workers, outdated, isAboutCode } = runner;
  /** The tasks that have started, and whose results are not recorded yet. */
  const started: Task[] = [];
  const next = (): Task | undefined =>
    outdated.aborted ? undefined : progress.next(started.map(({ step }) => step));
  const showStatus = (): void => {
    const [{ step, isComplete }] = started as [Task];
    runner.onStatus(`Running ${step.test.name}${isComplete ? ' with all seeds' : ''}`);
  };
  function* tasks(): Generator<TestTask> {
    for (let task = next(); task !== undefined; task = next()) {
      if (started.push(task) === 1) showStatus();
      yield { ...task, test: task.step.test };
    }
  }
  const schedule: Omit<Schedule<TestTask>, 'tasks'> = {
    start: ({ test, isComplete, seed = range.prefix + range.first }) => ({
      ...(isComplete ? { range: weighted(range, test) } : onlySeed(seed)),
      options: runner.optionsOf(test),
      workers,
      endsAtFailure: true,
    }),
    // An obstacle changes which task comes next, and its explanation needs a host.
    end: (task, attempt) => hosts.length === 1 || isObstacle(resultOf(task, attempt)),
    isAboutCode,
    unrunAfter: ({ message }) => ({ kind: 'notCompiled', errors: message }),
  };
  const grader = new GradeRunner(packs);
  // `tasks()` may end while tests are still running, and their results can lead to further tasks.
  while (next() !== undefined) {
    for await (const { task, attempt } of grader.run(hosts, { ...schedule, tasks: tasks() })) {
      if (outdated.aborted) return;
      started.shift();
      progress.record(task.step, resultOf(task, attempt));
      if (started.length > 0) showStatus();
      await runner.onResult(task);
    }
  }
}

type TestTask = Task & { readonly test: GradedTest };

function resultOf({ test, isComplete }: TestTask, attempt: Attempt): StepResult {
  if (!('outcome' in attempt))
    return {
      kind: 'error',
      message: 'errors' in attempt ? attempt.errors : `${test.name} cannot run`,
    };
  const result = attempt.results.results.find((one) => !isAsExpected(one));
  if (result !== undefined) {
    const part = unwrittenPart(result);
    return part === undefined ? { kind: 'failed', result } : { kind: 'unwritten', part, result };
  }
  const { verdict, remark = verdict, unchecked } = attempt.outcome.tally;
  if (verdict === 'pass' || !isComplete)
    return { kind: isComplete ? 'passed' : 'sampled', unchecked };
  return { kind: 'error', message: `${test.name} is inconclusive: ${remark}` };
}
