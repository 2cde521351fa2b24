/** Describes the test at which a student's progress ends, and what to do next. */
import pc from 'picocolors';
import type { Hint } from '../../../../../framework/pack/pack.ts';
import type { BlockedStep } from '../../../../../tools/grade/course-progress.ts';
import { hintToShow, type GradedTest } from '../../../../../tools/grade/grading.ts';
import type { RunResult } from '../../../../../framework/definitions/judge/result.ts';
import { toDoText } from '../../../../../tools/grade/report/to-do.ts';
import { optionWords } from '../../../../../framework/report/repro.ts';
import { quoted } from '../../../../../framework/report/shell-word.ts';
import { clean, visible } from '../../../../../framework/report/fold.ts';
import type { SmallerRun } from '../../../../../framework/report/store/node-smaller-run.ts';
import { reasonLines, ruleLines, wrap } from '../../../../../framework/report/text/run.ts';
import { packs } from '../../../../../scenarios/loaded-packs.ts';
import { handoutFor, labPart } from '../../../../../tools/grade/solution/handout.ts';
import { runOptionsOf, type GradeJob } from '../../../../../tools/grade/solution/job.ts';
import { gradeLine } from '../../../../../tools/grade/solution/lower-layers.ts';
import type { ScreenContent } from './screen.ts';

type Text = Pick<ScreenContent, 'body' | 'advice'>;

/** @param smaller the run to describe instead of the one that has failed */
export function obstacleText(
  job: GradeJob,
  step: BlockedStep,
  width: number,
  smaller?: SmallerRun,
): Text {
  const { test, obstacle } = step;
  switch (obstacle.kind) {
    case 'error':
      return {
        body: visible(obstacle.message)
          .split('\n')
          .flatMap((line) => (line.length > width ? wrap(line, '', width) : line)),
        advice: [],
      };
    case 'unwritten':
      return unwrittenText(job, step, obstacle.part, obstacle.result);
    case 'failed':
      return failureText(
        job,
        test,
        smaller?.report.result ?? obstacle.result,
        width,
        smaller?.file,
      );
  }
}

/**
 * Returns the text for a solution that has passed all tests that ran.
 * @param missing the number of selected tests for which the solution has no code
 */
export function finishedText(job: GradeJob, tests: number, missing: number): Text {
  const summary =
    missing === 0
      ? pc.green(`All ${tests} tests pass.`)
      : pc.yellow(`${tests} of ${tests + missing} tests pass. The rest have no code to grade.`);
  return {
    body: [pc.bold(summary)],
    advice: [`Next: ${gradeLine(job)}  ${pc.dim('# the full report and the score')}`],
  };
}

function unwrittenText(job: GradeJob, step: BlockedStep, part: string, result: RunResult): Text {
  const { test } = step;
  const { lab = Infinity, components = [] } =
    packs.find((pack) => pack.lab === Number(part[0])) ?? {};
  const reference = [...(job.reference ?? []), ...components.map(({ name }) => name)];
  const skip = `To skip lab ${lab}: ${gradeLine({ ...job, reference }, test.part)} --watch`;
  return {
    body: [
      pc.bold(`To do: lab ${clean(part)}  ${labPart(part)?.title ?? ''}`),
      `   ${clean(toDoText(step, result))}`,
    ],
    advice: [...handoutLines(job, part), ...(lab < test.lab! ? [skip] : [])],
  };
}

function failureText(
  job: GradeJob,
  test: GradedTest,
  result: RunResult,
  width: number,
  planFile: string | undefined,
): Text {
  const { seed, verdict } = result;
  const word = verdict === 'unknown' ? pc.yellow('Inconclusive') : pc.red('FAIL');
  const hint = hintToShow(packs, result, test.part);
  const options = optionWords(runOptionsOf(job, job.file, test));
  const name = test.isOfficial ? test.name : test.scenario;
  const words = planFile === undefined ? [name, '--seed', seed, ...options] : [planFile];
  // A run that has hung has no trace to view.
  const command = result.digest === '' ? 'run' : 'view';
  // The timeline that follows has the operations of the story.
  const reason = [...reasonLines({ ...result, story: undefined }, width), ...ruleLines(result)];
  return {
    body: [pc.bold(`${word}  ${test.name}  seed ${seed}`), ...reason],
    advice: [
      // The reason cites the broken rule if it is known. A hint is shared by several checks.
      ...(hint === undefined || result.rule !== undefined
        ? []
        : wrap(`Must hold: ${hint.guarantee}`, '', width)),
      ...handoutLines(job, test.part, result.rule ?? hint),
      `Next: npx faultlab ${command} ${words.map(quoted).join(' ')}`,
    ],
  };
}

/** Names the handout of a part, and that of the part which states the broken rule. */
function handoutLines({ file }: GradeJob, part: string, rule?: Pick<Hint, 'part'>): string[] {
  const [own, ofRule] = [handoutFor(file, part), handoutFor(file, part, rule)];
  return [
    ...(own === undefined ? [] : [`Read: ${clean(own)}`]),
    ...(ofRule === undefined || ofRule === own ? [] : [`The rule is from ${clean(ofRule)}`]),
  ];
}
