/** Describes the test at which a student's progress ends, and what to do next. */
import pc from 'picocolors';
import type { Hint } from '../../../../harness/define/pack.ts';
import type { BlockedStep } from '../../../../harness/grade/course-progress.ts';
import { placeIn } from '../../../../harness/grade/outcome.ts';
import { hintOn, type GradedTest } from '../../../../harness/grade/grading.ts';
import type { RunResult } from '../../../../harness/judge/result.ts';
import { exportsBelow } from '../../../../harness/user-code/node-source-folder.ts';
import { findStubs } from '../../../../harness/user-code/node-stubs.ts';
import { optionWords } from '../../../../report/repro.ts';
import { quoted } from '../../../../report/shell-word.ts';
import { clean, visible } from '../../../../report/text/fold.ts';
import { reasonLines, wrap } from '../../../../report/text/run.ts';
import { packs } from '../../../packs.ts';
import { handoutFor, labPart } from '../handout.ts';
import { runOptionsOf, type GradeJob } from '../job.ts';
import { gradeLine } from './lower-layers.ts';
import type { ScreenContent } from './screen.ts';

type Text = Pick<ScreenContent, 'body' | 'advice'>;

export function obstacleText(job: GradeJob, { test, obstacle }: BlockedStep, width: number): Text {
  switch (obstacle.kind) {
    case 'error':
      return {
        body: visible(obstacle.message)
          .split('\n')
          .flatMap((line) => (line.length > width ? wrap(line, '', width) : line)),
        advice: [],
      };
    case 'unwritten':
      return unwrittenText(job, test, obstacle.part, obstacle.result);
    case 'failed':
      return failureText(job, test, obstacle.result, width);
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

function unwrittenText(job: GradeJob, test: GradedTest, part: string, result: RunResult): Text {
  const place = placeIn(result.stack)?.replace(/:\d+$/, '');
  const code = place === undefined ? 'code that' : `the code at ${clean(place)}, which`;
  const { lab = Infinity, components = [] } =
    packs.find((pack) => pack.lab === Number(part[0])) ?? {};
  const reference = [...(job.reference ?? []), ...components.map(({ name }) => name)];
  const skip = `To skip lab ${lab}: ${gradeLine({ ...job, reference }, test.part)} --watch`;
  return {
    body: [
      pc.bold(`To do: lab ${clean(part)}  ${labPart(part)?.title ?? ''}`),
      `   ${test.name} needs ${code} is not written yet.`,
    ],
    advice: [...handoutLines(job, part), ...(lab < test.lab! ? [skip] : [])],
  };
}

function failureText(job: GradeJob, test: GradedTest, result: RunResult, width: number): Text {
  const { seed, check, verdict } = result;
  const word = verdict === 'unknown' ? pc.yellow('Inconclusive') : pc.red('FAIL');
  const hint = hintOn(packs, test.lab, check ?? verdict, result);
  const options = optionWords(runOptionsOf(job, job.file, test));
  const words = [test.isOfficial ? test.name : test.scenario, '--seed', seed, ...options];
  // A run that has hung has no trace to view.
  const command = result.digest === '' ? 'run' : 'view';
  return {
    body: [pc.bold(`${word}  ${test.name}  seed ${seed}`), ...reasonLines(result, width)],
    advice: [
      ...stubLines(job, test.part),
      ...(hint === undefined ? [] : wrap(`Rule: ${hint.guarantee}`, '', width)),
      ...handoutLines(job, test.part, hint),
      `Next: npx faultlab ${command} ${words.map(quoted).join(' ')}`,
    ],
  };
}

/** Points to the part's stubs. Some never throw, because the student has to add the calls too. */
function stubLines(job: GradeJob, part: string): string[] {
  const places = [...new Set(exportsBelow(job.file).map(({ file }) => file))].flatMap((file) => {
    const stub = findStubs([file]).find((one) => one.part === part);
    return stub === undefined ? [] : [`${clean(file)}:${stub.line}`];
  });
  return places.length === 0
    ? []
    : [pc.yellow(`To do: lab ${part} has unwritten code at ${places.join(', ')}.`)];
}

/** Names the part's handout, unless the solution's folder does not have it. */
function handoutLines({ file }: GradeJob, part: string, hint?: Hint): string[] {
  const handout = handoutFor(file, part, hint);
  return handout === undefined ? [] : [`Read: ${clean(handout)}`];
}
