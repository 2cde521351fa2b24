import { packs } from '../../scenarios/catalogue.ts';
import { Registry } from '../../harness/define/registry.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import { seedCount, type SeedRange } from '../../harness/define/seed-range.ts';
import { inOrder } from '../../harness/workers/in-order.ts';
import { labsAndParts, ofLab, suiteOf, type SuiteTest } from '../../harness/grade/suite.ts';
import {
  besideStricter,
  mayPassCourseRules,
  suiteRow,
  summariseSuite,
  type SuiteRow,
} from '../../report/grade/suite-rows.ts';
import { summarise } from '../../report/sweep/tally.ts';
import { SuiteTable } from '../../report/text/suite.ts';
import { UsageError } from '../terminal/errors.ts';
import { onInterrupt } from '../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../options/jobs.ts';
import { pageWidth, print, printJson, StatusLine } from '../terminal/output.ts';
import type { Progress, Reporter } from '../reporters/reporter.ts';
import { seedRange } from '../options/seeds.ts';
import { Runs } from '../runs.ts';
import { unlessClosed } from './grade/job.ts';
import { sweep, wholeRange } from './sweep/sweep-runs.ts';
import type { CodeOptions } from '../options/target-options.ts';

export interface SuiteCommandOptions extends CodeOptions, JobsOption {
  readonly lab?: string;
  readonly seeds?: string;
  readonly count?: string;
  readonly set?: readonly string[];
  readonly json?: boolean;
}

/** A pool of workers that runs tests one at a time. Several lanes can run in parallel. */
interface Lane {
  runs: Runs | undefined;
}

/**
 * Implements `faultlab suite`. Runs the course's tests in their official order and prints one row
 * per test, next to the course's own measurements.
 */
export async function suiteCommand(options: SuiteCommandOptions): Promise<number> {
  const { seeds, count = seeds === undefined ? '1' : undefined, json = false, set } = options;
  const tests = chosenTests(options);
  const range = seedRange({ seeds, count });
  // With many seeds, the workers split one test's seeds. With few, they run several tests at once.
  const jobs = jobsFor(options, seedCount(range));
  const workers = jobsFor(options, seedCount(range) * tests.length);
  const lanes = Array.from({ length: Math.floor(workers / jobs) }, (): Lane => {
    return { runs: undefined };
  });
  warnOfIdleSpecimen(options, tests);
  const interrupted = onInterrupt();
  const startedMs = performance.now();
  const names = tests.map(({ test }) => test);
  const table = new SuiteTable({ tests: names, range, set, width: pageWidth() });
  const rows: SuiteRow[] = [];
  const status = new StatusLine();
  const told = (result: RunResult, { done }: Progress): void => {
    const failed = rows.filter(({ verdict }) => verdict !== 'pass').length;
    const where = `test ${rows.length + 1} of ${tests.length}, ${failed} failed`;
    status.show(`${where}  ${result.scenario}  ${done} seeds`);
  };
  const work = (lane: Lane, test: SuiteTest): Promise<SuiteRow | undefined> =>
    rowOf(lane, test, { options, range, jobs, told }, interrupted).catch(unlessClosed(undefined));
  try {
    for await (const row of inOrder(lanes, tests, work)) {
      if (row === undefined) continue;
      rows.push(row);
      status.clear();
      if (json) printJson(row);
      else print(table.add(row));
    }
  } finally {
    status.clear();
    for (const { runs } of lanes) await runs?.close();
  }
  const summary = summariseSuite(rows, performance.now() - startedMs, interrupted.aborted);
  if (json) printJson({ summary });
  else print(table.end(summary));
  return summary.exitCode;
}

/** The settings that all tests of a suite share. */
interface SuiteJob {
  readonly options: SuiteCommandOptions;
  readonly range: SeedRange;
  /** Number of workers that share the seeds of one test. */
  readonly jobs: number;
  /** Called with each result, to update the status line. */
  told(result: RunResult, progress: Progress): void;
}

/**
 * Runs one test and returns its row. Returns undefined if an interrupt left it without a result.
 * @throws WorkersClosed if the interrupt came before the test started
 */
async function rowOf(
  lane: Lane,
  test: SuiteTest,
  { options: { impl, specimen, set }, range, jobs, told }: SuiteJob,
  interrupted: AbortSignal,
): Promise<SuiteRow | undefined> {
  const runs = await Runs.next(lane.runs, test.test, { impl, specimen, set }, interrupted, jobs);
  lane.runs = runs;
  const results: RunResult[] = [];
  const reporter: Reporter = {
    result(result, progress) {
      results.push(result);
      told(result, progress);
    },
  };
  const { summary, header } = await sweep(runs, wholeRange(range), interrupted, reporter);
  if (summary.seeds === 0) return undefined;
  const byAll = suiteRow(test, summary, results);
  if (!mayPassCourseRules(byAll) || set?.includes('rules=course') === true) return byAll;
  const ofCourse = await byCourse(runs, results, interrupted);
  if (ofCourse === undefined) return undefined;
  const { scenario, probes, atLeast } = header;
  const again = summarise(scenario, ofCourse, probes, false, atLeast);
  return besideStricter(suiteRow(test, again, ofCourse), byAll);
}

/**
 * Reruns the failed seeds with `rules=course`, and returns `results` with their new outcomes.
 * Returns undefined if interrupted.
 */
async function byCourse(
  runs: Runs,
  results: readonly RunResult[],
  interrupted: AbortSignal,
): Promise<readonly RunResult[] | undefined> {
  const { options, scenario } = runs;
  const set = [...(options.set ?? []), 'rules=course'];
  const again = await Runs.next(runs, scenario, { ...options, set }, interrupted);
  const broken = results.filter(mayPassCourseRules);
  const judged = new Map<string, RunResult>();
  for await (const result of again.results(broken.map(({ seed }) => seed))) {
    if (result === undefined) return undefined;
    judged.set(result.seed, result);
  }
  return results.map((result) => {
    const ofCourse = judged.get(result.seed) ?? result;
    return ofCourse.signature === result.signature ? result : ofCourse;
  });
}

/** Warns if the selected known bug is not used by any selected test, so a pass means nothing. */
function warnOfIdleSpecimen(
  { specimen: id }: SuiteCommandOptions,
  tests: readonly SuiteTest[],
): void {
  if (id === undefined) return;
  const { lab, scenarios } = new Registry(packs).specimen(id);
  if (tests.some((test) => test.lab === lab)) return;
  process.stderr.write(`${id} takes no part in these tests; it shows in ${scenarios.join(', ')}\n`);
}

/** Returns the tests selected by `--lab`, or else those of the known bug's lab, or else all. */
function chosenTests({ lab, impl, specimen }: SuiteCommandOptions): readonly SuiteTest[] {
  const all = suiteOf(packs);
  const there = labsAndParts(all).join(', ');
  if (impl !== undefined && lab === undefined) {
    throw new UsageError(`--impl: say whose tests it is to pass, with --lab; there are ${there}`);
  }
  const chosen = lab ?? (specimen === undefined ? undefined : labOf(specimen));
  const tests = chosen === undefined ? all : ofLab(all, chosen);
  if (tests.length > 0) return tests;
  throw new UsageError(`--lab: no official tests of lab ${chosen}; there are ${there}`);
}

function labOf(specimen: string): string {
  const { id, lab, scenarios } = new Registry(packs).specimen(specimen);
  if (lab !== undefined) return String(lab);
  throw new UsageError(`--specimen: ${id} is of no lab; it shows in ${scenarios.join(', ')}`);
}
