/** Saves and describes failed runs of the course's tests, for `test` and `grade`. */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { copyPath } from '../../../framework/common/node-copy.ts';
import { describeBlocked, explainOutcome, shortReason } from '../../go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS, OUTPUT_FILE } from '../../go/course/node-run-test.ts';
import type { SeedOutcome, UnfinishedRun } from '../../go/course/node-test-runner.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import { describeRace, raceKey } from '../../go/course/races.ts';
import { isStudentFrame } from '../../go/course/stacks.ts';
import { isTraceable, RunTracer, type TracedRun } from '../../go/course/trace/node-trace-run.ts';
import { describeViolation, mostSerious } from '../../go/course/trace/wrong-step.ts';
import { signatureOf } from '../../../framework/definitions/define/verdict.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import {
  fillRunFolder,
  pointTo,
  prepareFolder,
  runFolder,
} from '../../../framework/report/store/node-output-folder.ts';
import { failureFolder } from '../../../framework/report/store/node-saved-failures.ts';
import { adviceLines } from '../../../framework/report/text/run.ts';
import { describeThrown } from '../../../sim/index.ts';
import { diagnoseRaftStall } from '../../../scenarios/lab3-raft/diagnosis/stall.ts';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';
import {
  explainRecorded,
  plainLines,
} from '../../../framework/report/store/node-explained-failure.ts';
import { DETAIL_WIDTH, wrapDetail, wrapStack } from './detail-lines.ts';
import { FailureLog, type LoggedFailure } from './failure-log.ts';
import { saveTrace } from './saved-trace.ts';

/** The arguments of `faultlab test` that a failure depends on, apart from the test and the seed. */
export interface TestInvocation {
  readonly path: string;
  readonly tests?: string | undefined;
  readonly timeoutMs?: number;
  readonly isStress?: boolean | undefined;
  readonly isRaced?: boolean | undefined;
  /** False if `go vet` was turned off. */
  readonly isVetted?: boolean | undefined;
  /** The value of `--log`, with which a failure is repeated. Default: no log is saved. */
  readonly log?: string | true | undefined;
}

/** How many bytes are saved from each end of an output that is longer than twice this size. */
const SAVED_END_BYTES = 2 ** 25;

/** The tasks of lab 1 differ only in their numbers, and need this many lines to stay unfolded. */
const JOB_LINES = 80;

/** Returns true if a run failed or was inconclusive. */
export function isUnsuccessful({ status }: SeedOutcome): boolean {
  return status === 'failed' || status === 'inconclusive';
}

/** The file that identifies the run in a folder, so that no other run replaces it. */
const IDENTITY_FILE = 'run.txt';

function identityOf({ digest, status, reason }: SeedOutcome): string {
  return JSON.stringify([digest, status, reason]);
}

function identityIn(folder: string): string | undefined {
  const file = path.join(folder, IDENTITY_FILE);
  if (existsSync(file)) return readFileSync(file, 'utf8');
  // An output without an identity counts as another run.
  return existsSync(path.join(folder, OUTPUT_FILE)) ? '' : undefined;
}

/** Returns the folder in which a run's output is saved. */
function savedRunFolder(test: CourseTest, outcome: SeedOutcome, root?: string): string {
  const usual = runFolder(`test/${test.folder}/${test.name}`, outcome.seed, root);
  return failureFolder(usual, identityOf(outcome), identityIn);
}

/** Copies a run's output, and the visualizations that the tester wrote, to a permanent folder. */
function saveRun(source: string, test: CourseTest, outcome: SeedOutcome, target: string): void {
  orFileError(target, () => rmSync(target, { recursive: true, force: true }));
  prepareFolder(target);
  writeFileSync(path.join(target, IDENTITY_FILE), identityOf(outcome));
  saveOutput(path.join(source, OUTPUT_FILE), path.join(target, OUTPUT_FILE));
  const cwd = path.join(source, 'src', test.folder);
  for (const name of readdirSync(cwd).filter((file) => file.endsWith('.html'))) {
    copyPath(path.join(cwd, name), path.join(target, name));
  }
}

/** Copies a test's output. Of a flood, only the start and the end are saved. */
function saveOutput(source: string, target: string): void {
  const omitted = statSync(source).size - 2 * SAVED_END_BYTES;
  if (omitted <= 0) return copyPath(source, target);
  const descriptor = openSync(source, 'r');
  const [start, end] = [0, SAVED_END_BYTES + omitted].map((position) => {
    const bytes = Buffer.alloc(SAVED_END_BYTES);
    readSync(descriptor, bytes, 0, bytes.length, position);
    return bytes;
  });
  closeSync(descriptor);
  const gap = Buffer.from(`\n[Faultlab has left out ${omitted} bytes here.]\n`);
  writeFileSync(target, Buffer.concat([start!, gap, end!]));
}

/** Returns the command that repeats one run. */
export function repeatCommand(from: TestInvocation, test: CourseTest, seed: string): string {
  return testCommandLine(from, [
    `--lab ${test.folder} --run '^${test.name}$' --seed ${quoted(seed)}`,
  ]);
}

/** Names a run that Ctrl-C has ended, and the command that explains or repeats it. */
export function unfinishedText(from: TestInvocation, run: UnfinishedRun): string {
  const message = `Interrupted while seed ${run.seed} of ${run.test.name} was still running.`;
  return `${message}\n${adviceOn(from, run)}`;
}

function adviceOn(from: TestInvocation, { test, seed, shortTimeoutMs }: UnfinishedRun): string {
  if (shortTimeoutMs === undefined) return `Repeat: ${repeatCommand(from, test, seed)}`;
  const command = repeatCommand({ ...from, timeoutMs: shortTimeoutMs }, test, seed);
  return `Stop it early and explain it: ${command}`;
}

/** Returns a command with the same settings, and with options that select tests and seeds. */
export function testCommandLine(from: TestInvocation, selection: readonly string[]): string {
  const { tests, timeoutMs = DEFAULT_TIMEOUT_MS } = from;
  return [
    `npx faultlab test ${quoted(from.path)}`,
    ...selection,
    ...(from.isStress === true ? ['--stress'] : []),
    ...(from.isRaced === true ? ['--race'] : []),
    ...(from.isVetted === false ? ['--no-vet'] : []),
    ...(tests === undefined ? [] : [`--tests ${quoted(tests)}`]),
    ...(timeoutMs === DEFAULT_TIMEOUT_MS ? [] : [`--timeout ${timeoutMs}ms`]),
  ].join(' ');
}

/** Returns the run that a report explains: the failed one, or the one that failed with pacing. */
export function failedRun(outcome: SeedOutcome): SeedOutcome | undefined {
  if (isUnsuccessful(outcome)) return outcome;
  return outcome.pacedFailure && { ...outcome.pacedFailure, seed: outcome.seed };
}

/** The sentence that follows the reason of a timeout whose seed passes with unpaced clients. */
export const ONLY_IF_PACED: string =
  'The seed passes when the clients run at their real speed instead of pausing, so "go test" ' +
  'may fail only in some runs, or in none.';

/** Returns a string that is equal for failures with the same message at the same place. */
function kindOf({ folder }: CourseTest, outcome: SeedOutcome): string {
  const places = [outcome.stack, outcome.blocked[0]?.stack ?? []].map((stack) =>
    stack.find(isStudentFrame),
  );
  return JSON.stringify([signatureOf({ check: folder, message: shortReason(outcome) }), places]);
}

/** Saves each test's first failure, and explains each kind once. The caller must close it. */
export class FailureRecorder {
  private readonly suite: TestSuite;
  private readonly invocation: TestInvocation;
  private readonly root: string | undefined;
  private readonly output: string | undefined;
  private readonly tracer: RunTracer;
  /** Undefined unless `--log` was given. */
  private readonly log: FailureLog | undefined;
  private readonly details = new Map<CourseTest, string[]>();
  /** The test that has first failed in each way. */
  private readonly explained = new Map<string, CourseTest>();
  /** The tests whose details are those of a seed that failed only with pacing. */
  private readonly onlyPaced = new Set<CourseTest>();
  private readonly reportedRaces = new Set<string>();

  /**
   * @param root the folder below which runs are saved. Default: `.faultlab`
   * @param output the folder that has the link `latest`. Default: `.faultlab`
   */
  constructor(suite: TestSuite, invocation: TestInvocation, root?: string, output?: string) {
    this.suite = suite;
    this.invocation = invocation;
    this.root = root;
    this.output = output;
    const tracerOf = (one: TestSuite): RunTracer =>
      new RunTracer(one, watchRaft, diagnoseRaftStall);
    this.tracer = tracerOf(suite);
    const { log } = invocation;
    this.log = log === undefined ? undefined : new FailureLog(suite, log, tracerOf);
  }

  /** Returns true for a test's first failure. A seed that really fails replaces a paced one. */
  isFirst(test: CourseTest, run: SeedOutcome): boolean {
    return !this.details.has(test) || (this.onlyPaced.has(test) && isUnsuccessful(run));
  }

  /**
   * @param source the run's temporary folder
   * @param onKnown receives the first of the details at once, because the others need a build
   */
  async record(
    test: CourseTest,
    run: SeedOutcome,
    source: string,
    signal: AbortSignal,
    onKnown?: (lines: readonly string[]) => void,
  ): Promise<void> {
    const outcome = failedRun(run);
    if (outcome === undefined) return;
    const isFirst = this.isFirst(test, run);
    if (isUnsuccessful(run)) this.onlyPaced.delete(test);
    else if (isFirst) this.onlyPaced.add(test);
    const races = (outcome.races ?? []).filter((race) => !this.reportedRaces.has(raceKey(race)));
    if (!isFirst && races.length === 0) return;
    for (const race of races) this.reportedRaces.add(raceKey(race));
    const folder = savedRunFolder(test, outcome, this.root);
    const isSaved = fillRunFolder(
      folder,
      () => saveRun(source, test, outcome, folder),
      this.output,
    );
    const others = races.map(describeRace).filter((line) => !isFirst || line !== outcome.reason);
    const output = `Output: ${isSaved ? path.join(folder, OUTPUT_FILE) : 'could not be saved'}`;
    if (!isFirst) {
      this.details
        .get(test)!
        .push(...others.map((line) => `seed ${outcome.seed}: ${line}`), output);
      return;
    }
    const kind = kindOf(test, outcome);
    const earlier = this.explained.get(kind);
    if (earlier !== undefined && earlier !== test && races.length === 0) {
      this.details.set(test, [
        `Fails like ${earlier.name}. Repeat this test alone to have it explained.`,
        output,
      ]);
      return;
    }
    this.explained.set(kind, test);
    // Even without a trace, `view` must not open an older failure instead.
    if (isSaved) pointTo(folder, this.output);
    const known = explainOutcome(outcome).flatMap(wrapStack);
    onKnown?.(known);
    const traced = await this.explain(test, outcome, folder, signal);
    this.details.set(test, [...known, ...traced, ...others, output]);
  }

  /** Returns the lines that follow the reason of a test's first failure. */
  detailsOf(test: CourseTest): string[] {
    return this.details.get(test) ?? [];
  }

  close(): void {
    this.tracer.close();
    this.log?.close();
  }

  /** Returns the explanation of a failure, and its log or the command that shows it. */
  private async explain(
    test: CourseTest,
    outcome: SeedOutcome,
    folder: string,
    signal: AbortSignal,
  ): Promise<string[]> {
    const { invocation, log } = this;
    const { timeoutMs = DEFAULT_TIMEOUT_MS, isStress = false } = invocation;
    const { seed, shortTimeoutMs } = outcome;
    const settings = { test, seed, timeoutMs, isStress };
    const isRaced = outcome.races !== undefined;
    const repro = repeatCommand({ ...invocation, isRaced }, test, seed);
    const failure = { test, outcome, reason: shortReason(outcome), repro };
    const logLines = async (traced?: LoggedFailure['traced'], rule?: string): Promise<string[]> => {
      if (log !== undefined)
        return await log.save({ settings, outcome, folder, traced, rule }, signal);
      return [`Your log: ${repro} --log`];
    };
    // Of endless goroutines, only the first are known.
    const blocked = (all = outcome.blocked): string[] =>
      describeBlocked(outcome.stop === 'goroutines' ? [] : all).flatMap(wrapStack);
    const advice =
      shortTimeoutMs === undefined ? [] : [adviceOn(invocation, { test, seed, shortTimeoutMs })];
    if (!isTraceable(test, outcome)) return [...blocked(), ...advice, ...(await logLines())];
    let traced;
    try {
      traced = await this.tracer.trace(settings, outcome, signal);
    } catch (error) {
      // The verdict stands, even if Faultlab fails to explain it.
      const prefix = isUsage(error) ? '' : 'internal error: ';
      const note = `No trace: ${prefix}${describeThrown(error).message}`;
      return [...blocked(), ...wrapDetail(note), ...(await logLines())];
    }
    if (traced === undefined) return [];
    const { isSaved, ...run } = saveTrace(folder, {
      ...failure,
      module: this.suite.module,
      tests: invocation.tests,
      traced,
    });
    const files = traced.recording.files.map((file) => ({
      ...file,
      path: this.shortPath(file.path),
    }));
    // The tester says only that time ran out, so what is stuck follows its message directly.
    const { findings = [] } = traced.recording;
    const stuck = run.result.class === 'liveness' ? findings : [];
    const recording = { ...traced.recording, files, findings: findings.slice(stuck.length) };
    const maxLines = test.lab === 1 ? JOB_LINES : undefined;
    const options = { maxLines, width: DETAIL_WIDTH + 3 };
    const omitsOutput = log !== undefined;
    const { lines, event, isPart } = explainRecorded({ ...run, recording, omitsOutput }, options);
    const replay = `npx faultlab replay ${quoted(folder)}`;
    return [
      ...stuck.flatMap(wrapDetail),
      ...plainLines(adviceLines(run.result, options.width)),
      ...plainLines(lines),
      ...blocked(traced.waiting),
      ...invariantNotes(traced).flatMap(wrapDetail),
      ...(await logLines(run, traced.facts.broken?.rule)),
      ...(isSaved && event !== undefined ? [`Show an event: ${replay} --event ${event}`] : []),
      ...(isSaved && isPart === true ? [`All lines: ${replay} --more`] : []),
      ...(isSaved ? [`View: npx faultlab view ${quoted(folder)}`] : []),
    ];
  }

  /** Names a file outside the working directory as the stacks do, relative to the labs. */
  private shortPath(file: string): string {
    const isOutside = file.startsWith('..') || path.isAbsolute(file);
    const inLabs = path.relative(this.suite.module.root, file);
    return isOutside && inLabs.length < file.length ? inLabs : file;
  }
}

/** Says what the check of Raft's invariants has found, apart from the failure's explanation. */
function invariantNotes(traced: TracedRun): readonly string[] {
  const { violations, facts, briefRemarks, module } = traced;
  if (facts.broken !== undefined)
    return ['Debug: repeat the test with --debug --stop-at wrong-step', ...briefRemarks];
  const other = mostSerious(violations);
  if (other === undefined) return briefRemarks;
  const fact = `Broken rule on ${other.node}, "${other.rule}": ${describeViolation(other, module)}`;
  return [fact, ...briefRemarks];
}
