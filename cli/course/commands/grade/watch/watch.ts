/** `grade --watch` for the labs in TypeScript, which shows one screen after each save. */
import pc from 'picocolors';
import type { Authorship } from '../../../../../tools/grade/authorship.ts';
import {
  CourseProgress,
  type BlockedStep,
  type Obstacle,
} from '../../../../../tools/grade/course-progress.ts';
import { countUnearned } from '../../../../../tools/grade/coverage.ts';
import type { GradedTest } from '../../../../../tools/grade/grading.ts';
import { courseSteps, runSteps } from '../../../../../tools/grade/course-steps.ts';
import { ExitCode } from '../../../../../framework/definitions/judge/exit-code.ts';
import { findStubs } from '../../../../../framework/loader/user-code/node-stubs.ts';
import { limitPrinting } from '../../../../../framework/loader/workers/node-thread.ts';
import { authorshipText, unearnedTexts } from '../../../../../tools/grade/report/authorship.ts';
import { courseTable } from '../../../../../tools/grade/report/course-table.ts';
import { wrap } from '../../../../../framework/report/text/run.ts';
import { packs } from '../../../../../scenarios/loaded-packs.ts';
import { unlessClosed } from '../../../../../framework/loader/workers/node-workers.ts';
import { TestRunner } from '../../../running/test-runner.ts';
import { explanationOf } from '../../../../../framework/report/store/node-explained-failure.ts';
import { smallerRun } from '../../../../../framework/report/store/node-smaller-run.ts';
import { identityOf } from '../../../../../framework/definitions/judge/result.ts';
import { hashedFolder } from '../../../../../framework/report/store/node-saved-failures.ts';
import { runFolder } from '../../../../../framework/report/store/node-output-folder.ts';
import { keptFolder } from '../../../../../tools/grade/class/kept.ts';
import { textWidth } from '../../../../../framework/report/text/node-width.ts';
import { watchRounds } from '../../../../watch/watch-rounds.ts';
import { planGrade } from '../../../../../tools/grade/solution/grade-plan.ts';
import {
  isAboutSolution,
  runOptionsOf,
  type GradeJob,
} from '../../../../../tools/grade/solution/job.ts';
import { testsOf } from '../../../../../tools/grade/solution/stages.ts';
import { lowerLayerAdvice } from '../../../../../tools/grade/solution/lower-layers.ts';
import { host } from '../host.ts';
import { finishedText, obstacleText } from './obstacle-text.ts';
import { readProgress, saveProgress } from './saved-progress.ts';
import { CourseScreen } from './screen.ts';
import { typeErrors } from './type-errors.ts';

/** Tests a solution after each save, until Ctrl-C. Returns the exit code of the last round. */
export async function watchCourse(job: GradeJob, interrupted: AbortSignal): Promise<number> {
  // The solution's own output would scroll the screen away. `view` and `run` show it.
  limitPrinting(0);
  const progress = new CourseProgress(readProgress(job.name));
  const screen = new CourseScreen();
  const round = (outdated: AbortSignal): Promise<number> =>
    new Round(job, progress, screen, outdated).run().catch(unlessClosed(ExitCode.interrupted));
  return await watchRounds([job.file], interrupted, round, screen);
}

/** Tests one version of the code. */
class Round {
  private readonly job: GradeJob;
  private readonly progress: CourseProgress;
  private readonly screen: CourseScreen;
  private readonly outdated: AbortSignal;
  private readonly runner: TestRunner;
  private authorship: readonly Authorship[] = [];
  private missing: readonly GradedTest[] = [];
  private shown: Obstacle | undefined;

  constructor(
    job: GradeJob,
    progress: CourseProgress,
    screen: CourseScreen,
    outdated: AbortSignal,
  ) {
    this.job = job;
    this.progress = progress;
    this.screen = screen;
    this.outdated = outdated;
    this.runner = new TestRunner(outdated);
  }

  async run(): Promise<number> {
    const { job, progress, screen, outdated } = this;
    const plan = await planGrade(host, job, outdated);
    this.authorship = plan.authorship ?? [];
    this.missing = plan.missing ?? [];
    const stubs = findStubs(plan.code.sources!.map(({ file }) => file));
    const tests = plan.stages.flatMap(testsOf);
    progress.update(courseSteps(packs, { code: plan.code, tests }, job, stubs));
    const checked = typeErrors(job.file, outdated).then((errors) => {
      if (!outdated.aborted) screen.show({ typeErrors: errors });
    });
    try {
      await this.showProgress();
      await runSteps(packs, progress, {
        hosts: [this.runner],
        range: job.range,
        workers: job.jobs ?? 1,
        outdated,
        optionsOf: (test) => runOptionsOf(job, job.file, test),
        isAboutCode: isAboutSolution,
        onStatus: (status) => screen.show({ status }),
        onResult: async ({ isComplete }) => {
          if (isComplete) saveProgress(job.name, progress.passedVersions());
          await this.showProgress();
        },
      });
      if (outdated.aborted) return ExitCode.interrupted;
    } finally {
      await Promise.all([this.runner.close(), checked]);
    }
    if (progress.current() !== undefined) return ExitCode.violation;
    screen.show(finishedText(job, progress.steps.length, this.missing.length));
    return ExitCode.asExpected;
  }

  private async showProgress(): Promise<void> {
    const { progress, screen, authorship } = this;
    const isAllOwn = authorship.every(({ author }) => author === 'user');
    const notes = [
      ...(isAllOwn ? [] : [authorshipText(authorship)]),
      ...unearnedTexts(countUnearned(this.missing)),
      ...progress.unchecked().map((text) => `not checked: ${text}`),
    ].flatMap((note) => wrap(note, ' ', textWidth()).map(pc.yellow));
    const fixed = progress.fixed();
    // An edit can change the timing of a seed without fixing the bug, so claim only the pass.
    if (fixed !== undefined)
      notes.push(pc.green(` ${fixed.test.name} now passes with seed ${fixed.seed}.`));
    screen.show({ table: [...courseTable(packs, progress), ...notes] });
    const current = progress.current();
    if (current?.obstacle === this.shown) return;
    this.shown = current?.obstacle;
    if (current === undefined) screen.show({ body: [], advice: [] });
    else await this.explain(current);
  }

  /** Shows an obstacle at once, and then adds what further runs reveal about it. */
  private async explain(blocked: BlockedStep): Promise<void> {
    const { job, screen, runner } = this;
    const { test, obstacle } = blocked;
    screen.show(obstacleText(job, blocked, textWidth()));
    if (obstacle.kind !== 'failed') return;
    screen.show({ status: 'Explaining the failure' });
    const runs = await runner.open(test.scenario, runOptionsOf(job, job.file, test));
    const usual = runFolder(runs.info.name, obstacle.result.seed, keptFolder(job.name));
    const folder = hashedFolder(usual, identityOf(obstacle.result));
    const shrinking = { interrupted: this.outdated };
    const smaller =
      job.shrinks === true ? await smallerRun(runs, obstacle, folder, shrinking) : undefined;
    const shrunk = typeof smaller === 'object' ? smaller : undefined;
    const { body, advice } = obstacleText(job, blocked, textWidth(), shrunk);
    const explanation = await explanationOf(runs, obstacle, {
      maxLines: screen.bodyLines - body.length - 1,
      smaller,
      // Only the smaller plan is saved.
      folder: shrunk && folder,
    });
    screen.show({
      body: [...body, '', ...explanation],
      advice,
      status: 'Checking the earlier labs',
    });
    const lower = await lowerLayerAdvice(runner, job, this.authorship, { test, ...obstacle });
    screen.show({ advice: [...lower.map(pc.yellow), ...advice] });
  }
}
