/** Helps to tell whether a failure comes from the graded lab, or from one on which it runs. */
import { componentsIn, type Authorship } from '../authorship.ts';
import { gradedTests, type GradedTest } from '../grading.ts';
import {
  isAsExpected,
  type RunResult,
  type RunVerdict,
} from '../../../framework/definitions/judge/result.ts';
import { projectSolution } from '../../../framework/loader/user-code/node-project.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import type { TestHost } from '../run-test.ts';
import { runOptionsOf, type GradeJob } from './job.ts';

/** Returns the command that grades one part of a job's solution, or else all of the job's labs. */
export function gradeLine({ name, labs, reference = [] }: GradeJob, part?: string): string {
  const chosen = part ?? labs.join(',');
  return [
    'npx faultlab grade',
    ...(name === projectSolution() ? [] : [quoted(name)]),
    ...(chosen === '' ? [] : [`--lab ${chosen}`]),
    ...(reference.length === 0 ? [] : [`--reference ${reference.join(',')}`]),
  ].join(' ');
}

/** An inconclusive run is not a pass, but it proves no bug either. */
function hasFailed(result: RunVerdict): boolean {
  return !isAsExpected(result) && result.verdict !== 'unknown';
}

/**
 * Repeats a failed run with the reference implementation in the earlier labs, and tries the first
 * test of each of their parts. Returns sentences on the results, or none if the test runs no code
 * of the student from an earlier lab.
 */
export async function lowerLayerAdvice(
  runner: TestHost,
  job: GradeJob,
  authorship: readonly Authorship[],
  { test, result }: { readonly test: GradedTest; readonly result: RunResult },
): Promise<string[]> {
  const isUsers = (name: string): boolean =>
    authorship.some(({ component, author }) => component === name && author === 'user');
  const earlierLabs = packs.filter(({ lab = Infinity }) => lab < (test.lab ?? 0));
  const lower = componentsIn(packs, test).filter(
    (one) => isUsers(one.name) && earlierLabs.some(({ components }) => components?.includes(one)),
  );
  // A run that has hung would take just as long again.
  if (lower.length === 0 || !isUsers(test.component) || result.digest === '') return [];
  const names = lower.map(({ name }) => name);
  const run = async (using: GradeJob, which: GradedTest): Promise<RunResult | undefined> => {
    const runs = await runner.open(which.scenario, runOptionsOf(using, job.file, which));
    return (await runs.run({ from: { seed: result.seed }, isTraced: false }))?.result;
  };
  const swapped = { ...job, reference: [...(job.reference ?? []), ...names] };
  const again = await run(swapped, test);
  if (again === undefined) return [];
  const ours = `Faultlab's ${new Intl.ListFormat('en').format(names)}`;
  // A pass says nothing about the cause, because other code also changes the timing of the run.
  const advice = hasFailed(again)
    ? `Your lab ${test.lab} has a bug of its own: it fails this seed even if it runs on ${ours}.`
    : `To test lab ${test.lab} on ${ours}: ${gradeLine(swapped, test.part)}`;
  const labs = earlierLabs.map(({ lab }) => String(lab));
  const firstTests = gradedTests(
    packs,
    labs,
    lower.flatMap(({ layers }) => layers),
  )
    .filter((one) => names.includes(one.component))
    .filter((one, i, all) => all.findIndex(({ part }) => part === one.part) === i);
  const failing: GradedTest[] = [];
  for (const earlier of firstTests) {
    if (earlier.lab === failing.at(-1)?.lab) continue;
    const found = await run(job, earlier);
    if (found !== undefined && hasFailed(found)) failing.push(earlier);
  }
  return [
    ...failing.map(({ part, name }) => `Your lab ${part} fails ${name} with this seed.`),
    advice,
  ];
}
