/** Formats the progress through the course, with one line per lab. */
import pc from 'picocolors';
import type { Pack } from '../../../framework/pack/pack.ts';
import type { CourseProgress, CourseStep, PartProgress } from '../course-progress.ts';

export function courseTable(packs: readonly Pack[], progress: CourseProgress): string[] {
  const labs = packs.filter(({ lab }) => progress.steps.some(({ test }) => test.lab === lab));
  const titleWidth = Math.max(...labs.map(({ title }) => title.length));
  const lines = labs.map(({ lab, title }) => {
    const steps = progress.steps.filter(({ test }) => test.lab === lab);
    return ` Lab ${lab}  ${title.padEnd(titleWidth)}  ${labStatus(progress, steps)}`;
  });
  const isSampled = progress.steps.some((step) => progress.resultOf(step)?.kind === 'sampled');
  return isSampled ? [...lines, pc.dim(' * Some of these tests have run only one seed.')] : lines;
}

function labStatus(progress: CourseProgress, steps: readonly CourseStep[]): string {
  const { test: first } = steps[0]!;
  const blocked = progress.blocked().find(({ test }) => test.lab === first.lab);
  if (blocked?.test.loadError !== undefined && blocked.test === first)
    return pc.red('cannot be loaded');
  if (blocked?.test === first && blocked.obstacle.kind === 'unwritten')
    return partStatus(progress.progressIn(first.part));
  if (steps.every((step) => progress.resultOf(step) === undefined)) {
    const failing = progress
      .blocked()
      .find(
        ({ test, obstacle }) =>
          obstacle.kind === 'failed' && steps[0]!.buildsOn.includes(test.lab!),
      );
    return pc.dim(failing === undefined ? 'not run' : `waits for lab ${failing.test.lab}`);
  }
  const parts = [...new Set(steps.map(({ test }) => test.part))];
  const statuses = parts.map((part) => {
    const status = partStatus(progress.progressIn(part));
    return part === String(first.lab) ? status : `${part} ${status}`;
  });
  return statuses.join('   ');
}

function partStatus({ state, needs = '', passed, tests, isSampled }: PartProgress): string {
  const share = `${passed}/${tests}${isSampled ? '*' : ''}`;
  switch (state) {
    case 'blocked':
      return pc.dim(`needs ${/\d$/.test(needs) ? 'lab ' : ''}${needs}`);
    case 'unwritten':
      return passed === 0 ? pc.dim('to do') : pc.yellow(`${share} to do`);
    case 'failing':
      return pc.red(`${share} FAIL`);
    case 'undecided':
      return pc.yellow(`${share} no verdict`);
    case 'untested':
      return pc.dim('-');
    case 'passing':
      return share;
    case 'borrowed':
      return pc.yellow('not all yours');
    case 'done':
      return pc.green('done');
  }
}
