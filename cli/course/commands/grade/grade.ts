import { existsSync } from 'node:fs';
import { join } from 'node:path';
import pc from 'picocolors';
import { isGoCode } from '../../../../tools/go/wasm/node-loader.ts';
import { ownPacks, packs } from '../../../../scenarios/loaded-packs.ts';
import { layersOf, solutionExports } from '../../../../scenarios/solution-exports.ts';
import { DEFAULT_SEEDS } from '../../../../tools/grade/limits.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { gradesCsv } from '../../../../tools/grade/report/grade-csv.ts';
import {
  exitCodeOfGrades,
  unjudged,
  type Grade,
  type GradeRow,
} from '../../../../tools/grade/grade-rows.ts';
import { ExitCode } from '../../../../framework/definitions/judge/exit-code.ts';
import { writeFile } from '../../../../framework/common/node-write-file.ts';
import { limitPrinting } from '../../../../framework/loader/workers/node-thread.ts';
import { UsageError } from '../../../../framework/common/usage-error.ts';
import { gradeClass, type ClassJob } from './class/grade-class.ts';
import { listSubmissions } from './class/list-submissions.ts';
import { rejectSubmittedOutputs } from '../../options/submitted-outputs.ts';
import { findSolution, hasArchiveContent } from '../../../../tools/grade/class/submissions.ts';
import { keptFolder } from '../../../../tools/grade/class/kept.ts';
import { grade } from '../../../../tools/grade/solution/grade-file.ts';
import { host } from './host.ts';
import type { GradeJob } from '../../../../tools/grade/solution/job.ts';
import { chooseMode, type GradeMode, type ModeOptions } from '../../options/grade-mode.ts';
import {
  NO_STORED_FAILURE,
  type StoredFailure,
} from '../../../../tools/grade/solution/stored-failures.ts';
import { onInterrupt, printInterruption } from '../../../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../../../options/jobs.ts';
import { print } from '../../../terminal/output.ts';
import { textWidth } from '../../../../framework/report/text/node-width.ts';
import { parseBail, parseDuration, parseTimeout, seedRange } from '../../../options/seeds.ts';
import type { PackOptions } from '../../../options/fixture-options.ts';
import { projectSolution } from '../../../../framework/loader/user-code/node-project.ts';
import { watchRounds } from '../../../watch/watch-rounds.ts';
import { wantsScreen } from './watch/wants-screen.ts';
import { watchCourse } from './watch/watch.ts';
import { storedFailures, storeFailures } from '../../../../tools/grade/solution/last-failures.ts';
import { readManifest } from '../../../options/manifest.ts';
import { parseLabs } from '../../options/labs.ts';
import {
  gradescopeFile,
  parseReporters,
  printsText,
  type ReporterOptions,
} from '../../../options/reporters.ts';
import { classReporter } from '../../reporters/class.ts';
import { gradescopeReporter } from '../../reporters/gradescope.ts';
import { gradeJsonReporter } from '../../reporters/json.ts';
import { QuickReporter } from '../../reporters/quick.ts';
import { terminalReporter } from '../../reporters/table.ts';
import { asTests } from '../../reporters/tests.ts';
import { together, type Reporter } from '../../../reporters/reporter.ts';
import { withReporter } from '../../../reporters/with-reporter.ts';
import { rangeText } from '../../../../framework/definitions/define/seed-range.ts';
import { clean } from '../../../../framework/report/fold.ts';
import { typeErrorLines, typeErrors } from './watch/type-errors.ts';
import { destinationOf, existingEntry } from '../../../../framework/common/node-destination.ts';
import { checkReads } from '../../../../framework/common/node-outputs.ts';

export interface GradeOptions extends JobsOption, ModeOptions, PackOptions, ReporterOptions {
  readonly impl?: readonly string[];
  readonly lab?: readonly string[];
  readonly reference?: readonly string[];
  readonly tests?: string;
  readonly resume?: boolean;
  readonly watch?: boolean;
  readonly verbose?: boolean;
  readonly shrink?: boolean;
  readonly bail?: string | true;
  readonly timeout?: string;
}

const DEFAULT_COUNT = String(DEFAULT_SEEDS);

/** The maximum number of bytes of the graded code's own output that are shown. */
const MAX_PRINTED_BYTES = 100_000;

/** The number of kinds of failure that `--verbose` and `--json` explain. Otherwise it is one. */
const MAX_EXPLAINED = { one: 5, class: 2 } as const;

/** One execution of the command. With `--watch`, each change of a file starts another. */
interface Round {
  readonly options: GradeOptions;
  readonly interrupted: AbortSignal;
  /** The reporters that the options select. */
  readonly reporter: Reporter;
}

/** Grades one or more solutions, and returns the exit code. */
export async function gradeCommand(
  named: readonly string[],
  options: GradeOptions,
): Promise<number> {
  // Upload services remove extensions, so the name of a submission may not reveal an archive.
  const table = options.csv === undefined ? undefined : existingEntry(options.csv);
  if (table !== undefined && hasArchiveContent(table)) {
    throw new UsageError(
      `--csv: ${options.csv} is an archive, and would be replaced; put the name of the output ` +
        'directly after --csv',
    );
  }
  const project = named.length === 0 && options.impl === undefined ? projectSolution() : undefined;
  const files = project === undefined ? named : [project];
  const solutions = [...files, ...(options.impl ?? [])];
  // Gradescope's reporter writes its file as soon as it is created.
  if (gradescopeFile(options) !== undefined) rejectSubmittedOutputs(listSubmissions(solutions));
  const interrupted = onInterrupt();
  const round = (signal: AbortSignal, read: typeof storedFailures): Promise<number> => {
    const results = parseReporters(options).files.filter(({ format }) => format === 'gradescope');
    const writers = results.map(({ file }) => gradescopeReporter(file));
    return withReporter(options, signal, (selected) => {
      const reporter = together(selected, ...writers);
      return gradeOnce(files, { options, interrupted: signal, reporter }, read);
    });
  };
  if (options.watch !== true) return await round(interrupted, storedFailures);
  if (solutions.length !== 1 || !existsSync(solutions[0]!)) {
    throw new UsageError('--watch needs exactly one solution, as a file or folder that exists');
  }
  const labs = parseLabs(packs, options.lab ?? []);
  if (await wantsScreen(solutions[0]!, labs, options)) {
    const { seeds, count = seeds === undefined ? DEFAULT_COUNT : undefined, reference } = options;
    const jobs = options.jobs === undefined ? undefined : jobsFor(options, Infinity);
    const solution = { name: solutions[0]!, file: solutions[0]!, pack: undefined, labs, reference };
    const limits = { range: seedRange({ seeds, count }), timeoutMs: parseTimeout(options.timeout) };
    const job = { ...solution, ...limits, requiresLabs: labs.length > 0, jobs, maxExplained: 0 };
    return await watchCourse({ ...job, shrinks: options.shrink }, interrupted);
  }
  // As in `sweep`, `--only-failed` continues to repeat a failure after an edit has fixed it.
  const seen = new Map<string, StoredFailure>();
  const failuresSoFar: typeof storedFailures = (solution) => {
    for (const failure of storedFailures(solution)) seen.set(failure.name, failure);
    return [...seen.values()];
  };
  const read = options.onlyFailed === true ? failuresSoFar : storedFailures;
  return await watchRounds(solutions, interrupted, (ended) => round(ended, read));
}

async function gradeOnce(
  files: readonly string[],
  round: Round,
  readFailures: typeof storedFailures,
): Promise<number> {
  const { options, interrupted } = round;
  const { seeds, count = seeds === undefined ? DEFAULT_COUNT : undefined } = options;
  const { pack, reference, tests, json = false, verbose = false } = options;
  const patterns = [...files, ...(options.impl ?? [])];
  const labs = parseLabs(packs, options.lab ?? ownPacks().map(({ name }) => name));
  const layers = layersOf(packs, labs);
  if (patterns.length === 0) {
    // If the project's package.json is damaged, report that instead.
    if (existsSync('package.json')) readManifest('.');
    const exports = pack === undefined ? '' : ` that exports one of ${layers.join(', ')}`;
    throw new UsageError(`grade: name a file${exports}: faultlab grade my-raft.ts`);
  }
  // Without --lab, a folder or an archive may also contain a solution of any system.
  const marks = solutionExports(packs, labs);
  const extraMs = options.duration === undefined ? undefined : parseDuration(options.duration);
  const timeoutMs = parseTimeout(options.timeout);
  const names = listSubmissions(patterns);
  const isPublished = checkGradescope(options, names);
  if (names.length > 1) rejectSubmittedOutputs(names);
  if (names.length > 1 && options.lab === undefined) {
    throw new UsageError(
      `grade: ${names.length} solutions need --lab, so that all get the same tests; for ` +
        'example, add --lab 3, or --lab 2 --lab 3A',
    );
  }
  const jobs = options.jobs === undefined ? undefined : jobsFor(options, Infinity);
  const name = names[0]!;
  // A scored grade reports a solution that cannot be found in that solution's own row.
  const mayBeQuick = names.length === 1 && !isPublished && chooseMode(options, true) === 'quick';
  const file = mayBeQuick ? await findSolution(name, marks) : undefined;
  const mode = chooseMode(options, file !== undefined && isGoCode(file));
  const rerun = rerunOf(names, mode, options, readFailures);
  const common = {
    pack,
    reference,
    labs,
    tests,
    jobs,
    timeoutMs,
    shrinks: options.shrink,
    ...rerun,
  };
  if (mode === 'quick') {
    const range = seedRange({ count: '1' });
    const job = { ...common, name, file: file!, range, isQuick: true, maxExplained: 0 };
    const reporter = together(reporterFor(round, new QuickReporter(), false), storing(job));
    const result = await grade(host, job, interrupted, reporter);
    reporter.onGradeEnd(result);
    return result.exitCode;
  }
  const maxExplained =
    json || verbose || isPublished ? MAX_EXPLAINED[names.length > 1 ? 'class' : 'one'] : 1;
  const requiresLabs = options.lab !== undefined && options.onlyFailed !== true;
  const range = seedRange({ seeds, count });
  const job = { ...common, range, requiresLabs, extraMs, maxExplained };
  return await gradeScored({ names, layers: marks, job }, round);
}

async function gradeScored(
  { names, layers, job }: Pick<ClassJob, 'names' | 'layers' | 'job'>,
  round: Round,
): Promise<number> {
  const { options, interrupted } = round;
  const { csv, resume: isResumed = false } = options;
  limitPrinting(MAX_PRINTED_BYTES);
  const isClass = names.length > 1;
  const isText = printsText(options);
  const reporter = reporterFor(round, isClass ? classReporter(names) : terminalReporter(), true);
  const isIsolated = isClass || gradescopeFile(options) !== undefined;
  const isAdvised = isText && !isIsolated && !isGoCode(names[0]!);
  if (isAdvised)
    typeErrorLines(await typeErrors(names[0]!, interrupted), textWidth()).forEach(print);
  const pending = gradeClass(
    {
      names,
      layers,
      job: { ...job, isAdvised },
      isResumed,
      isIsolated,
    },
    interrupted,
    isClass ? reporter : together(reporter, storing(job)),
  );
  const grades = await collectGrades(pending, names, csv, rangeText(job.range));
  // An interrupt after the last test loses no result, and so does not change the exit code.
  const exitCode = grades.length < names.length ? ExitCode.interrupted : exitCodeOfGrades(grades);
  if (!isText) return exitCode;
  if (isClass) printClassEnding(grades, exitCode === ExitCode.interrupted);
  return exitCode;
}

/** Returns true if the grade is for Gradescope, after checking that it will have one score. */
function checkGradescope(options: GradeOptions, names: readonly string[]): boolean {
  if (gradescopeFile(options) === undefined) return false;
  const { quick, bail, onlyFailed, resume } = options;
  if (names.length === 1 && (quick ?? bail ?? onlyFailed ?? resume) === undefined) return true;
  throw new UsageError(
    '--reporter gradescope needs exactly one solution, and cannot be combined with --quick, ' +
      '--bail, --only-failed or --resume',
  );
}

/** @param text prints the grade, unless the options select another way to print it */
function reporterFor({ options, reporter }: Round, text: Reporter, isScored: boolean): Reporter {
  // Once a grade is planned, the solution has been loaded, so its files are known.
  const guard: Reporter = { onPlan: () => checkReads() };
  const json = parseReporters(options).printer === 'json' ? gradeJsonReporter() : {};
  return together(guard, printsText(options) ? text : json, reporter, asTests(reporter, isScored), {
    onUnfinished: printInterruption,
  });
}

function printClassEnding(grades: readonly Grade[], isInterrupted: boolean): void {
  const saved = grades.find(({ notJudged }) => notJudged === undefined);
  if (saved !== undefined) {
    const file = clean(join(keptFolder(saved.file), 'report.txt'));
    print(pc.dim(`Each graded solution has a report for its student, such as ${file}`));
  }
  if (isInterrupted) print(pc.yellow('Interrupted. Add --resume to the command to continue.'));
}

/** Returns the part of a job that `--bail`, `--only-failed` and the last failures determine. */
function rerunOf(
  names: readonly string[],
  mode: GradeMode,
  options: GradeOptions,
  readFailures: typeof storedFailures,
): Pick<GradeJob, 'bail' | 'repeated' | 'earlier'> {
  const { onlyFailed = false, json = false } = options;
  const bail = parseBail(options.bail);
  if (names.length > 1 || options.csv !== undefined) {
    if (!onlyFailed && bail === undefined) return {};
    throw new UsageError(
      `${onlyFailed ? '--only-failed' : '--bail'} gives no score, so it needs one solution and ` +
        'cannot be combined with --csv',
    );
  }
  const stored = readFailures(names[0]!);
  if (onlyFailed && mode === 'scored' && stored.length === 0)
    throw new UserCodeError(NO_STORED_FAILURE);
  // Scripts that read the JSON get the tests in the course's order, and so does a table of scores.
  const isReordered = !json && (mode === 'quick' || bail !== undefined || options.watch === true);
  const earlier = isReordered ? stored.filter(({ isUnrun }) => isUnrun !== true) : [];
  return { bail, repeated: onlyFailed ? stored : [], earlier };
}

/** Returns a reporter that stores the failures of one solution. */
function storing(settings: ClassJob['job']): Reporter {
  const rows: GradeRow[] = [];
  return {
    onRow: (row) => void rows.push(row),
    onGradeEnd(result) {
      if (rows.length > 0) storeFailures(settings, result, rows);
    },
  };
}

/** Rewrites the CSV file after each grade, so that it is complete even after an interrupt. */
async function collectGrades(
  grades: AsyncIterable<Grade>,
  names: readonly string[],
  csv: string | undefined,
  seeds: string,
): Promise<Grade[]> {
  const done: Grade[] = [];
  const write = (): void => {
    if (csv === undefined) return;
    const rest = names.slice(done.length).map((name) => unjudged(name, 'not started'));
    // Without a byte order mark, spreadsheets do not read the file as UTF-8.
    writeFile(csv, ['\uFEFF', gradesCsv([...done, ...rest], seeds)]);
  };
  // A pipe or a terminal would show every version of the table, so it gets only the last one.
  const isRewritten = csv !== undefined && destinationOf(csv).kind === 'entry';
  for await (const grade of grades) {
    done.push(grade);
    if (isRewritten) write();
  }
  if (!isRewritten) write();
  return done;
}
