import { availableParallelism, loadavg } from 'node:os';
import { isGoCode } from '../../../go/node-loader.ts';
import { packs } from '../../packs.ts';
import { gradedTests, labsOf, layersOf, type GradedTest } from '../../../harness/grade/grading.ts';
import { isAsExpected, type RunResult } from '../../../harness/judge/result.ts';
import { seedCount, seedsIn, type SeedRange } from '../../../harness/define/seed-range.ts';
import { FailureKinds } from '../../../report/grade/failure-kinds.ts';
import { gradeOf, gradeRow, unloadable } from '../../../report/grade/grade-rows.ts';
import type { Grade, GradeRow } from '../../../report/grade/grade-rows.ts';
import { summarise } from '../../../report/sweep/tally.ts';
import { WorkersClosed } from '../../../harness/workers/node-workers.ts';
import type { CodeInfo } from '../../../harness/run/job.ts';
import { isUsage, UsageError } from '../../terminal/errors.ts';
import type { GradeJob, GradeListener, LastRun } from './job.ts';
import { unlessClosed } from './job.ts';
import { forGo } from './for-go.ts';
import { keepKinds } from './failure-kinds.ts';
import { oddities } from './oddities.ts';
import { inspectCode, Runs } from '../../runs.ts';
import { takeWhile } from '../../take-while.ts';

/** A test whose first seeds all fail like this is not run with the others: it fails anyway. */
const ENOUGH_FAILURES = 3;

/** A run that fails after so many events costs as much as one that hangs. */
const COSTLY_EVENTS = 5_000_000;

/** After so many costly runs nothing more is begun. */
const MOST_COSTLY = 2;

/** Grade one file. What cannot be loaded has a grade, too. */
export async function grade(
  job: GradeJob,
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<Grade> {
  const startedMs = performance.now();
  const { file, name } = job;
  let code: CodeInfo | undefined;
  let tested: Tested = { rows: [], kinds: new FailureKinds(), last: undefined };
  try {
    code = await inspectCode(file, interrupted);
    const tests = chosenTests(job, code);
    listener.begin?.(tests, code);
    tested = await runTests(job, tests, interrupted, listener);
  } catch (error) {
    if (error instanceof WorkersClosed) return ended([], { kinds: [], remarks: [] });
    if (error instanceof Error && isUsage(error)) return unloadable(name, error.message);
    throw error;
  }
  const { rows, kinds, last } = tested;
  if (!interrupted.aborted) listener.doing?.('does a seed come to the same again?');
  const odd = await oddities(job, code, last, interrupted).catch(unlessClosed([]));
  const kept = await keepKinds(kinds.sorted(), job, interrupted, listener);
  return ended(rows, { kinds: kept, remarks: odd.map(({ text }) => text) }, odd);

  function ended(
    done: readonly GradeRow[],
    parts: Pick<Grade, 'kinds' | 'remarks'>,
    found: readonly { readonly isNondeterministic: boolean }[] = [],
  ): Grade {
    return gradeOf({
      file: name,
      code: code?.hash,
      about: code?.about,
      rows: done,
      ...parts,
      runs: done.reduce((sum, { ran }) => sum + ran, 0),
      elapsedMs: Math.round(performance.now() - startedMs),
      isInterrupted: interrupted.aborted,
      isNondeterministic: found.some(({ isNondeterministic }) => isNondeterministic),
    });
  }
}

/** @throws UsageError if there is nothing to grade it by */
function chosenTests({ file, labs }: GradeJob, { exported }: CodeInfo): readonly GradedTest[] {
  const own = labs.length > 0 ? labs : labsOf(packs, exported);
  const all = gradedTests(packs, own, exported);
  const tests = isGoCode(file) ? forGo(all, exported) : all;
  if (tests.length > 0) return tests;
  const whose = labs.length === 0 ? 'the labs' : labs.map(titled).join(', ');
  const known = layersOf(packs, labs).join(', ');
  throw new UsageError(
    exported.length === 0
      ? `${file} exports nothing; the tests of ${whose} are of ${known}`
      : `${file} exports ${exported.join(', ')}; the tests of ${whose} are of ${known}`,
  );
}

/** `lab 3A`; a system is called by its name. */
function titled(lab: string): string {
  return /^\d/.test(lab) ? `lab ${lab}` : lab;
}

interface Tested {
  readonly rows: readonly GradeRow[];
  readonly kinds: FailureKinds;
  readonly last: LastRun | undefined;
}

async function runTests(
  job: GradeJob,
  tests: readonly GradedTest[],
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<Tested> {
  const rows: GradeRow[] = [];
  const kinds = new FailureKinds();
  let last: LastRun | undefined;
  let runs: Runs | undefined;
  let costly = 0;
  const runSeeds = async (test: GradedTest, at: number): Promise<RunResult[]> => {
    const results: RunResult[] = [];
    const { set, schedule } = test;
    const options = { impl: job.file, set, schedule, pack: job.pack };
    runs = await Runs.next(runs, test.scenario, options, interrupted, job.jobs);
    const range = seedsOf(job.range, runs.info.once ? 0 : test.weight);
    const isToGoOn = (): boolean => costly < MOST_COSTLY && !isDecided(results);
    for await (const result of runs.results(takeWhile(seedsIn(range), isToGoOn))) {
      if (result === undefined) break;
      results.push(result);
      listener.result?.(test, at, results.length);
      if (isCostly(result)) costly++;
      else if (result.digest !== '') last = { test, result };
      if (!isToGoOn()) break;
    }
    return results;
  };
  const runTest = async (test: GradedTest, at: number): Promise<GradeRow> => {
    const before = costly;
    let results = await runSeeds(test, at);
    if (isMachineBusy() && results.some(({ digest }) => digest === '')) {
      // It may have been the machine: only code that is killed again has failed.
      costly = before;
      results = await runSeeds(test, at);
    }
    for (const result of results) kinds.add(test, result);
    const { name, once, probes } = runs!.info;
    const range = seedsOf(job.range, once ? 0 : test.weight);
    const summary = summarise(name, results, probes, false);
    return gradeRow(job.name, test, seedCount(range), { results, summary });
  };
  try {
    for (const [at, test] of tests.entries()) {
      let row = await runTest(test, at);
      // A test that bears the name of the course's fails only where that would.
      if (test.isOfficial && row.failures.some(({ verdict }) => verdict === 'violation')) {
        const ofCourse = { ...test, set: [...test.set, 'rules=course'] };
        row = { ...(await runTest(ofCourse, at)), set: test.set, stricter: row };
      }
      // Of a test that was cut off nothing is said, unless it has failed.
      if (interrupted.aborted && row.failed.length === 0) break;
      rows.push(row);
      listener.row?.(row);
    }
  } catch (error) {
    if (!(error instanceof WorkersClosed)) throw error;
  } finally {
    await runs?.close();
  }
  return { rows, kinds, last };
}

function isMachineBusy(): boolean {
  return loadavg()[0]! > availableParallelism();
}

/** @param weight 0 = one seed is enough */
function seedsOf({ prefix, first, last }: SeedRange, weight: number): SeedRange {
  return { prefix, first, last: first + (last - first + 1) * weight - (weight === 0 ? 0 : 1) };
}

function isDecided(results: readonly RunResult[]): boolean {
  const first = results.slice(0, ENOUGH_FAILURES);
  const isHopeless = first.length === ENOUGH_FAILURES && !first.some(isAsExpected);
  return isHopeless || results.some(isCostly);
}

/** It hung, took its worker down, or made events without end. */
function isCostly(result: RunResult): boolean {
  return !isAsExpected(result) && (result.digest === '' || result.events > COSTLY_EVENTS);
}
