import { labPacks } from '../../../scenarios/labs.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { seedCount } from '../../../framework/definitions/define/seed-range.ts';
import type { KnownBug } from '../../../framework/definitions/define/known-bug.ts';
import { inOrder } from '../../../framework/loader/workers/in-order.ts';
import { labsAndParts, ofLab, suiteOf, type SuiteTest } from '../../../scenarios/suite.ts';
import {
  besideStricter,
  suiteRow,
  summariseSuite,
  type SuiteRow,
} from '../../../tools/grade/suite-rows.ts';
import { SuiteTable } from '../../../tools/grade/report/suite.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../../options/jobs.ts';
import { print, printJson } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import { seedRange, parseBail } from '../../options/seeds.ts';
import { TestRunner } from '../running/test-runner.ts';
import type { TestResults } from '../../../tools/grade/run-test.ts';
import type { CodeOptions } from '../../options/fixture-options.ts';
import { hasLab } from '../../../scenarios/node-project-lab.ts';
import { defaultSolution } from '../../options/project-code.ts';
import { courseLayers } from '../../../scenarios/lab-components.ts';
import { unlessClosed } from '../../../framework/loader/workers/node-workers.ts';
import { parseLabs } from '../options/labs.ts';
import { printsText, type ReporterOptions } from '../../options/reporters.ts';
import type { Reporter } from '../../reporters/reporter.ts';
import { withReporter } from '../../reporters/with-reporter.ts';
import { suiteCases } from '../../../tools/grade/report/test-cases.ts';
import { Bail } from '../../../framework/harness/sweep/bail.ts';
import { counted } from '../../../framework/report/text/words.ts';

export interface SuiteCommandOptions extends CodeOptions, JobsOption, ReporterOptions {
  readonly lab?: readonly string[] | undefined;
  readonly seeds?: string;
  readonly count?: string;
  readonly set?: readonly string[];
  readonly bail?: string | true;
}

/**
 * Implements `faultlab suite`. Runs the course's tests in their official order and prints one row
 * per test, next to the course's own measurements.
 */
export async function suiteCommand(options: SuiteCommandOptions): Promise<number> {
  const interrupted = onInterrupt();
  return await withReporter(options, interrupted, (reporter) =>
    runSuite(options, interrupted, reporter),
  );
}

async function runSuite(
  options: SuiteCommandOptions,
  interrupted: AbortSignal,
  reporter: Reporter,
): Promise<number> {
  const isText = printsText(options);
  const bail = new Bail(parseBail(options.bail));
  const { seeds, count = seeds === undefined ? '1' : undefined, json = false } = options;
  const { impl, isReference, project, reference, bug: id, set } = options;
  const bug = id === undefined ? undefined : await knownBug(id);
  const tests = chosenTests({ ...options, lab: options.lab ?? (await projectLabs(options)) }, bug);
  const range = seedRange({ seeds, count });
  // With many seeds, the workers split one test's seeds. With few, they run several tests at once.
  const jobs = jobsFor(options, seedCount(range));
  const workers = jobsFor(options, seedCount(range) * tests.length);
  if (bug !== undefined) warnOfUnusedBug(bug, tests);
  const runnerCount = Math.floor(workers / jobs);
  const runners = Array.from({ length: runnerCount }, () => new TestRunner(interrupted));
  const startedMs = performance.now();
  const names = tests.map(({ test }) => test);
  const table = new SuiteTable({ tests: names, range, set, width: pageWidth() });
  const rows: SuiteRow[] = [];
  const status = new ProgressLine();
  const runTest = (runner: TestRunner, test: SuiteTest): Promise<SuiteRow | undefined> =>
    runner
      .run({
        scenario: test.test,
        options: { impl, isReference, project, reference, bug: id, set },
        range,
        workers: jobs,
        isOfficial: true,
        isSaved: true,
        onResult({ scenario }, _options, done) {
          const failed = rows.filter(({ verdict }) => verdict !== 'pass').length;
          const position = `test ${rows.length + 1} of ${tests.length}, ${failed} failed`;
          status.show(`${position}  ${scenario}  ${counted(done, 'seed')}`);
        },
      })
      .then((results) => rowOf(test, results), unlessClosed(undefined));
  const mayBeLast = (row: SuiteRow | undefined): boolean =>
    row !== undefined && bail.mayStopAt(row.exitCode);
  try {
    for await (const row of inOrder(runners, tests, runTest, mayBeLast)) {
      if (row === undefined) continue;
      rows.push(row);
      reporter.onTests?.(suiteCases(row));
      if (json) printJson(row);
      if (isText) print(table.add(row));
      if (bail.add(row.exitCode).isReached) break;
    }
  } finally {
    status.stop();
    for (const runner of runners) await runner.close();
  }
  const summary = summariseSuite(rows, performance.now() - startedMs, interrupted.aborted);
  if (json) printJson({ summary });
  if (isText) print(table.end(summary));
  if (!interrupted.aborted && rows.length < tests.length)
    process.stderr.write(`${tests.length - rows.length} not run because of --bail\n`);
  return summary.exitCode;
}

/** Returns the row of a test, or undefined if an interrupt left the test without a verdict. */
function rowOf(test: SuiteTest, { results, summary, stricter }: TestResults): SuiteRow | undefined {
  if (results.length < (stricter?.results.length ?? 1)) return undefined;
  const row = suiteRow(test, summary, results);
  if (stricter === undefined) return row;
  return besideStricter(row, suiteRow(test, stricter.summary, stricter.results));
}

/** Warns if the selected known bug is not used by any selected test, so a pass means nothing. */
function warnOfUnusedBug({ id, lab, scenarios }: KnownBug, tests: readonly SuiteTest[]): void {
  if (tests.some((test) => test.lab === lab)) return;
  const list = scenarios.join(', ');
  process.stderr.write(`Note: bug ${id} does not affect these tests. It is caught by ${list}\n`);
}

/** Returns the labs that the project has. Undefined if the command tests no project's code. */
async function projectLabs(options: CodeOptions): Promise<string[] | undefined> {
  const solution = defaultSolution(options);
  if (solution === undefined) return undefined;
  const labs: string[] = [];
  for (const lab of new Set(suiteOf(labPacks).map((test) => test.lab)))
    if (await hasLab(solution, { lab, layers: courseLayers })) labs.push(String(lab));
  return labs.length === 0 ? undefined : labs;
}

/** Returns the tests selected by `--lab`, or else those of the known bug's lab, or else all. */
function chosenTests({ lab, impl }: SuiteCommandOptions, bug?: KnownBug): readonly SuiteTest[] {
  const all = suiteOf(labPacks);
  const there = labsAndParts(all).join(', ');
  if (impl !== undefined && lab === undefined) {
    throw new UsageError(`--impl needs --lab to select the tests; choose one of ${there}`);
  }
  const names = lab ?? (bug && [labOf(bug)]);
  if (names === undefined) return all;
  const chosen = parseLabs(labPacks, names).flatMap((name) => ofLab(all, name));
  return all.filter((test) => chosen.includes(test));
}

/** Looks up a bug among all systems. They are loaded only here, because the suite needs none. */
async function knownBug(id: string): Promise<KnownBug> {
  const { packs } = await import('../../../scenarios/catalogue.ts');
  return new Registry(packs).bug(id);
}

function labOf({ id, lab, scenarios }: KnownBug): string {
  if (lab !== undefined) return String(lab);
  const list = scenarios.join(', ');
  throw new UsageError(`--bug: ${id} is not a bug in a lab; use "faultlab sweep" with ${list}`);
}
