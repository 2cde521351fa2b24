/** Repeats a failed run of the course's tests with the tracer. */
import { mkdtempDisposableSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Trace } from '../../../../sim/index.ts';
import type { Pack } from '../../../../framework/pack/pack.ts';
import { withDiagnosis } from '../../../../framework/definitions/recording/diagnosis.ts';
import type { Recording } from '../../../../framework/definitions/recording/recording.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { findToolchain } from '../../build/node-toolchain.ts';
import { NO_CODE, type RecordedCode } from '../../record/code-tables.ts';
import { inferFields } from '../../wasm/node-program.ts';
import type { WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import { readConfig } from '../../wasm/raft-fields/node-config.ts';
import { withoutFields, type Inference } from '../../wasm/raft-fields/node-infer-fields.ts';
import { isScriptFile } from '../../build/course-packages.ts';
import { stuckHolders } from '../explain.ts';
import { buildTests, type BuildResult, type Variant } from '../node-build-tests.ts';
import { OUTPUT_FILE, runTest, type RunSettings } from '../node-run-test.ts';
import { makeWorkFolder } from '../node-test-runner.ts';
import type { CourseTest, TestSuite } from '../node-test-suite.ts';
import { isStalled, type TestOutcome } from '../test-output.ts';
import {
  endingOf,
  fittingEndNs,
  floodUntilLimit,
  hasTooMuchCode,
  windowAround,
  withCodeUntil,
  type CodeQuestion,
  type CodeWindow,
} from './code-window.ts';
import { convertTrace, type ConvertedTrace } from './convert-trace.ts';
import type { FailureFacts } from './facts.ts';
import { failureFacts, isMissedDeadline } from './failure-facts.ts';
import { readOutline, type Outline } from './node-outline.ts';
import { describeOmissions } from './omissions.ts';
import { parseRawTrace, type RawRecord, type RawTrace } from './raw-trace.ts';
import { describeRejected } from './rejected.ts';
import { secondRecording, type Repeat } from './second-recording.ts';
import { shardCountIn } from './shards.ts';
import { waitingGoroutines } from './waiting-goroutines.ts';
import { fieldsInTrace } from './traced-fields.ts';
import { allowsSnapshots, type RaftFields } from '../../wasm/raft-fields/raft-fields.ts';

/** The settings and the digest of a run. */
export interface KnownRun extends RunSettings {
  readonly digest?: string | undefined;
}

/** The trace of a run. */
export interface TracedRun extends ConvertedTrace {
  /** The run that was traced. That of a stall ends earlier than the test did. */
  readonly run: KnownRun;
  /** True if the trace ends before the run does. */
  readonly isTruncated: boolean;
  readonly facts: FailureFacts;
  /** The goroutines that wait at the end of a stall. Undefined for other failures. */
  readonly waiting?: TestOutcome['blocked'] | undefined;
  /** Sentences that say what the trace or its checks leave out. */
  readonly remarks: readonly string[];
  /** The same in fewer words, for the terminal. */
  readonly briefRemarks: readonly string[];
}

const UNCHECKED = "Not all of Raft's invariants could be checked. The viewer says why.";

const OLD_STATE = 'if a Raft holds its lock, its state is shown as of its last Unlock';

/** The output of a traced run is not read if it is larger than this. V8's limit is 512 MB. */
const MAX_OUTPUT_BYTES = 400 * 2 ** 20;

/** The budget for the details at the start of a run. See ../tracer/budget.go. */
const TRACE_BYTES = 32 * 2 ** 20;

/** The budget for the code at a run's start. A service's wrong value is followed further back. */
const CODE_BYTES = { usual: 2 * 2 ** 20, wrongValue: 12 * 2 ** 20 };

/** If the end of a run does not fit into the trace, a shorter end is tried at most this often. */
const MAX_RETRIES = 2;

/** Tracing is given up once a process of a repeated run has used this many ms of CPU time. */
const MAX_CPU_MS = 60_000;

/** A trace covers this many ms of a stall. */
const TRACED_STALL_MS = 10_000;

/** A log ends once the output of its run has this size. */
const LOG_BYTES = 600e6;

const FEWER_PRINTS = 'The trace has only some of the printed lines. --log saves all of them.';

class CpuLimitError extends UserCodeError {}

interface TracingSettings extends KnownRun {
  readonly variant: Variant;
  readonly window: CodeWindow;
  /** The budget for the window's code, if the start of the run is not to be recorded too. */
  readonly windowBytes?: number;
  /** The time at which a gap in the trace ends. Default: some seconds before the failure. */
  readonly endFromNs?: number | undefined;
}

interface RawRun extends RawTrace {
  readonly outcome: TestOutcome;
  readonly code: RecordedCode;
  readonly endFromNs: number;
  /** True if the run is not worth repeating for another part of its code. Default: false. */
  readonly isFinal?: boolean;
}

/** Traces runs of one solution. The caller must close it. */
export class RunTracer {
  /** Tests lower this budget. */
  traceBytes: number = TRACE_BYTES;
  /** Tests lower these budgets. */
  codeBytes: typeof CODE_BYTES = CODE_BYTES;
  /** Tests lower this limit. */
  maxCpuMs: number = MAX_CPU_MS;
  /** Tests lower this limit. */
  logBytes: number = LOG_BYTES;
  private readonly suite: TestSuite;
  private readonly diagnoseStall: Pack['diagnoseStall'];
  private readonly watch: WatchInvariants;
  private readonly builds = new Map<string, BuildResult>();
  private workFolder: string | undefined;
  private inference: Inference | undefined;

  constructor(suite: TestSuite, watch: WatchInvariants, diagnoseStall?: Pack['diagnoseStall']) {
    this.diagnoseStall = diagnoseStall;
    this.suite = suite;
    this.watch = watch;
  }

  /**
   * Runs a test again with the tracer. Returns undefined if it was interrupted.
   * @param untraced the outcome of the same run without the tracer, if it is known
   * @throws UserCodeError whose message is a clause that says why there is no trace
   */
  async trace(
    settings: RunSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<TracedRun | undefined> {
    // A test of lab 1 only waits even while the job makes progress.
    const isLong = untraced !== undefined && isStalled(untraced) && settings.test.lab !== 1;
    const shortened = isLong ? await this.untilStall(settings, untraced, interrupted) : undefined;
    if (shortened === undefined) return await this.traceAll(settings, untraced, interrupted);
    const traced = await this.traceAll(shortened.settings, shortened.outcome, interrupted);
    const [since, end] = [untraced!.waitingFromMs!, shortened.settings.timeoutMs].map((ms) =>
      (ms / 1000).toFixed(3),
    );
    const remark = `The test only waits from ${since} s on, so the trace ends at ${end} s.`;
    return (
      traced && {
        ...traced,
        remarks: [...traced.remarks, remark],
        briefRemarks: [...traced.briefRemarks, remark],
      }
    );
  }

  /**
   * Repeats a stalled run without the tracer, and stops it soon after the stall has started. The
   * rest would take most of the time and memory of a trace. Returns undefined if the test then
   * waits in another place than at the end.
   */
  private async untilStall(
    settings: RunSettings,
    stalled: TestOutcome,
    interrupted: AbortSignal,
  ): Promise<{ settings: RunSettings; outcome: TestOutcome } | undefined> {
    const { waitingFromMs, stack } = stalled;
    const shorter = { ...settings, timeoutMs: waitingFromMs! + TRACED_STALL_MS };
    const built = await this.build(settings.test, 'plain', interrupted);
    if (interrupted.aborted || 'compileErrors' in built) return undefined;
    const folder = mkdtempSync(path.join(this.workFolder!, 'run-'));
    const outcome = await runTest({ ...shorter, ...built, suite: this.suite, folder }, interrupted);
    const placeOf = (frames: TestOutcome['stack']): string =>
      JSON.stringify(frames.filter(({ file }) => isScriptFile(file)));
    const isSame =
      outcome !== undefined &&
      outcome.waitingFromMs === waitingFromMs &&
      placeOf(outcome.stack) === placeOf(stack);
    return isSame ? { settings: shorter, outcome } : undefined;
  }

  private async traceAll(
    settings: RunSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<TracedRun | undefined> {
    const ending = endingOf(untraced);
    const repeat = (
      variant: Variant,
      window: CodeWindow,
      endFromNs?: number,
    ): Promise<RawRun | undefined> =>
      this.runToEnd({ ...settings, variant, window, endFromNs }, untraced, interrupted);
    // The workers of lab 1 run millions of statements, and no check points at one of them.
    const first = settings.test.lab === 1 ? 'trace' : 'record';
    let run = await repeat(first, ending).catch(asUserCodeError);
    if (run instanceof CpuLimitError) throw run;
    const problems =
      run instanceof UserCodeError ? [`the code was not recorded, because ${run.message}`] : [];
    if (run instanceof UserCodeError) run = await repeat('trace', ending);
    const isCut = run !== undefined && run.isFinal !== true && hasTooMuchCode(run.records);
    if (run !== undefined && isCut) {
      const failureNs = await this.timeOfFailure(settings, run, interrupted);
      const window = windowAround(run.records, ending, failureNs);
      if (window !== undefined) {
        // Free the first run's records before those of the second are read.
        run.records.length = 0;
        run = await repeat('record', window, run.endFromNs);
      }
      run &&= { ...run, records: withCodeUntil(run.records, failureNs) };
    }
    const traced = run && (await this.interpret(settings, run, problems, interrupted));
    if (interrupted.aborted || traced === undefined) return undefined;
    const cutAfter = isCut ? traced.recording.events.at(-1)?.event : undefined;
    return { ...traced, completeUntil: traced.completeUntil ?? cutAfter };
  }

  /** Repeats a traced run for a question. See {@link secondRecording}. */
  recordAgain(
    known: KnownRun,
    saved: Trace,
    question: CodeQuestion,
    interrupted: AbortSignal,
  ): Promise<Recording | undefined> {
    const repeat: Repeat = async (window, windowBytes) => {
      const settings = { ...known, window, windowBytes, endFromNs: window.fromNs };
      const run = await this.run({ ...settings, variant: 'record' }, undefined, interrupted);
      return run && { ...run, module: this.suite.module.name, watch: this.watch };
    };
    return secondRecording(repeat, saved, question, interrupted);
  }

  /**
   * Repeats a run, and records only its servers, faults and output. This also works for the runs
   * that {@link isTraceable} rejects. Returns undefined if it was interrupted.
   * @param use reads the outline, whose file is deleted afterwards
   * @throws UserCodeError whose message is a clause that says why there is no outline
   */
  async outline<T>(
    settings: RunSettings,
    interrupted: AbortSignal,
    use: (outline: Outline, outcome: TestOutcome) => T,
  ): Promise<T | undefined> {
    const { suite, watch } = this;
    const built = await this.buildWithHooks(settings.test, 'trace', interrupted);
    if (built === undefined) return undefined;
    using temporary = mkdtempDisposableSync(path.join(this.workFolder!, 'run-'));
    const folder = temporary.path;
    const variables = {
      FAULTLAB_LOG_BYTES: String(this.logBytes),
      FAULTLAB_MAX_CPU_MS: String(this.maxCpuMs),
    };
    const run = { ...settings, ...built, suite, folder, variables, isTraced: true };
    const outcome = await runTest(run, interrupted);
    if (outcome === undefined) return undefined;
    const context = { module: suite.module.name, fields: undefined, watch, code: NO_CODE };
    return use(await readOutline(path.join(folder, OUTPUT_FILE), context), outcome);
  }

  /** The trace alone says when a run went wrong, which is where its code is needed. */
  private async timeOfFailure(
    settings: RunSettings,
    run: RawRun,
    interrupted: AbortSignal,
  ): Promise<number> {
    const bare = { ...run, records: withCodeUntil(run.records, -Infinity) };
    const { trace, facts } = await this.interpret(settings, bare, [], interrupted);
    const [failing] = trace.of(facts.event ?? -1);
    return failing === undefined ? run.records.at(-1)!.ns : failing.timeUs * 1000;
  }

  private async interpret(
    settings: RunSettings,
    { records, isTruncated, outcome, code }: RawRun,
    problems: readonly string[],
    interrupted: AbortSignal,
  ): Promise<TracedRun> {
    const { suite, watch, diagnoseStall } = this;
    const hasRaft = records.some(({ kind }) => kind === 'fields');
    const { fields, note } = hasRaft
      ? await this.fieldsFor(settings.test, records, outcome)
      : ({} as Inference);
    const shardcfg = suite.files.get('shardkv1/shardcfg/shardcfg.go');
    const shardCount =
      shardcfg === undefined ? undefined : shardCountIn(readFileSync(shardcfg, 'utf8'));
    const converted = await convertTrace(
      records,
      { module: suite.module.name, fields, watch, code },
      interrupted,
    );
    const { recording } = converted;
    const isRaftTest = isOfRaft(settings.test);
    const context = { outcome, diagnoseStall, isRaftTest, shardCount, isTruncated };
    const facts = failureFacts(converted, context);
    if (facts.isUnrecognized === true) addTesterEvent(converted, outcome);
    const rejected = describeRejected(records, outcome.reason ?? '', suite.module.name);
    const isLocked = hasRaft && stuckHolders(outcome).length > 0;
    // The report of a stall or of Raft needs only the code that was recorded for it.
    const limits = isRaftTest || facts.class === 'liveness' ? [] : (recording.problems ?? []);
    const truncation = interrupted.aborted ? [] : describeOmissions(converted, isTruncated);
    if (records.some(({ kind }) => kind === 'print-limit')) truncation.unshift(FEWER_PRINTS);
    return {
      ...converted,
      recording: withDiagnosis(
        {
          ...recording,
          problems: [...problems, ...(isLocked ? [OLD_STATE] : []), ...limits],
          findings: rejected === undefined ? facts.findings : [`${rejected}.`],
          related: facts.related,
          starts: facts.starts,
          messages: facts.messages,
          hasLowerLayer: hasRaft && !isRaftTest,
        },
        facts.diagnosis,
      ),
      run: { ...settings, digest: outcome.digest },
      facts,
      waiting:
        facts.class === 'liveness' ? waitingGoroutines(outcome.blocked, converted) : undefined,
      isTruncated,
      remarks: [...(note === undefined ? [] : [note]), ...truncation],
      briefRemarks: [...(note === undefined ? [] : [UNCHECKED]), ...truncation],
    };
  }

  close(): void {
    if (this.workFolder !== undefined) rmSync(this.workFolder, { recursive: true, force: true });
  }

  /** Repeats a run until its end fits into the trace, or the retries are used up. */
  private async runToEnd(
    settings: TracingSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<RawRun | undefined> {
    const endMs = untraced?.virtualMs;
    if (endMs === undefined) return await this.run(settings, untraced, interrupted);
    let { endFromNs = endingOf(untraced).fromNs, window } = settings;
    for (let retries = 0; ; retries++) {
      const run = await this.run({ ...settings, window, endFromNs }, untraced, interrupted);
      // A flood is costly to repeat, and any of its last rounds explains a stall.
      const isStall = run !== undefined && isMissedDeadline(run.outcome);
      const records = isStall ? floodUntilLimit(run.records, endMs * 1e6) : undefined;
      if (records !== undefined) return { ...run!, records, isTruncated: false, isFinal: true };
      if (run?.isTruncated !== true || retries === MAX_RETRIES) return run;
      // This also frees the records before those of the next run are read.
      endFromNs = endMs * 1e6 - fittingEndNs(run.records.splice(0), endFromNs);
      window = { ...window, fromNs: endFromNs };
    }
  }

  private async run(
    { variant, window, windowBytes, endFromNs = Infinity, ...settings }: TracingSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<RawRun | undefined> {
    const built = await this.buildWithHooks(settings.test, variant, interrupted);
    if (built === undefined) return undefined;
    const folder = mkdtempSync(path.join(this.workFolder!, 'run-'));
    const isStall = untraced !== undefined && isMissedDeadline(untraced);
    const codeBytes = this.codeBytes[isOfRaft(settings.test) || isStall ? 'usual' : 'wrongValue'];
    const variables = {
      FAULTLAB_START_BYTES: String(windowBytes === undefined ? codeBytes : 0),
      FAULTLAB_WINDOW_BYTES: String(windowBytes ?? 2 * codeBytes),
      FAULTLAB_CODE_FROM_NS: String(window.fromNs),
      FAULTLAB_CODE_UNTIL_NS: String(window.untilNs),
      FAULTLAB_END_FROM_NS: String(Math.min(endFromNs, Number.MAX_SAFE_INTEGER)),
      // A leader's process writes about half of the records.
      FAULTLAB_TRACE_BYTES: String(this.traceBytes / (built.programs === undefined ? 1 : 2)),
      FAULTLAB_MAX_CPU_MS: String(this.maxCpuMs),
    };
    const run = { ...settings, ...built, suite: this.suite, folder, variables, isTraced: true };
    const outcome = await runTest(run, interrupted);
    if (outcome === undefined) return undefined;
    if (outcome.isOverCpuLimit === true) {
      throw new CpuLimitError(
        `repeating the run with Faultlab's hooks took over ${this.maxCpuMs / 1000} s of CPU time`,
      );
    }
    if (outcome.digest !== ((untraced ?? settings).digest ?? outcome.digest)) {
      throw new UserCodeError("the run was different when it was repeated with Faultlab's hooks");
    }
    const output = path.join(folder, OUTPUT_FILE);
    if (statSync(output).size > MAX_OUTPUT_BYTES) throw new UserCodeError('the run is too long');
    const raw = parseRawTrace(readFileSync(output), outcome, endFromNs);
    rmSync(folder, { recursive: true });
    // A gap may have swallowed the message of the failure.
    const merged = { ...outcome, ...untraced, blocked: outcome.blocked };
    return { ...raw, endFromNs, outcome: merged, code: built.code ?? NO_CODE };
  }

  /** Returns undefined if the build was interrupted. */
  private async buildWithHooks(
    test: CourseTest,
    variant: Variant,
    interrupted: AbortSignal,
  ): Promise<Exclude<BuildResult, { compileErrors: string }> | undefined> {
    const built = await this.build(test, variant, interrupted);
    if (interrupted.aborted) return undefined;
    if (!('compileErrors' in built)) return built;
    throw new UserCodeError(
      `Faultlab's hooks do not compile: ${built.compileErrors.split('\n')[0]}`,
    );
  }

  private async build(
    test: CourseTest,
    variant: Variant,
    interrupted: AbortSignal,
  ): Promise<BuildResult> {
    const { suite, builds } = this;
    const key = `${test.folder} ${variant}`;
    if (!builds.has(key)) {
      const workFolder = (this.workFolder ??= await makeWorkFolder());
      const toolchain = await findToolchain(suite.module.root);
      const options = { suite, test, toolchain, workFolder, variant, isVetted: false };
      builds.set(key, await buildTests(options, interrupted));
    }
    return builds.get(key)!;
  }

  /** Returns the meaning of Raft's fields in one run, or a note that says why it is unknown. */
  private async fieldsFor(
    test: CourseTest,
    records: readonly RawRecord[],
    { busyLoop }: TestOutcome,
  ): Promise<Inference> {
    // Without the snapshot's fields, a compacted log would look like one that has lost entries.
    const isReadable = (fields: RaftFields | undefined): boolean =>
      fields !== undefined && (allowsSnapshots(fields) || !hasSnapshots(test, records));
    const isWasteful = busyLoop !== undefined || records.some(({ kind }) => kind === 'gap');
    const tried = await this.inferFields(isWasteful);
    if (isReadable(tried.fields) && tried.fields!.isValidAfterRestart)
      return { fields: tried.fields };
    const traced = tried.isFinal === true ? undefined : fieldsInTrace(records);
    if (isReadable(traced)) return { fields: traced };
    return isReadable(tried.fields) ? tried : { note: tried.note };
  }

  /** Finds the meaning of Raft's fields as the scenarios do, in trial runs in the simulator. */
  private async inferFields(isWasteful: boolean): Promise<Inference> {
    const { module } = this.suite;
    const config = readConfig(module);
    // The trials of wasteful code take minutes, so they run only to validate the user's own names.
    if (isWasteful && config.file === undefined)
      return withoutFields('this Raft uses too much CPU time for the trials that find its fields');
    this.inference ??= await inferFields(module, config, this.watch).catch((error: unknown) => {
      if (!(error instanceof UserCodeError)) throw error;
      return withoutFields(`the simulator cannot run this Raft (${error.message.split('\n')[0]})`);
    });
    return this.inference;
  }
}

/** Ends a trace with an event of the tester, because a failure is placed at the last event. */
function addTesterEvent({ trace }: ConvertedTrace, { virtualMs = 0 }: TestOutcome): void {
  const last = trace.length === 0 ? { event: 0, timeUs: 0 } : trace.at(trace.length - 1);
  const [event, timeUs] = [last.event + 1, Math.max(last.timeUs, virtualMs * 1000)];
  trace.record({ event, cause: event, timeUs, node: 'tester', kind: 'wake', label: 'end' });
}

function isOfRaft({ folder }: CourseTest): boolean {
  return folder.startsWith('raft');
}

function asUserCodeError(error: unknown): UserCodeError {
  if (error instanceof UserCodeError) return error;
  throw error;
}

/** Returns true if a server may have compacted its log, even without saving the snapshot. */
function hasSnapshots({ name }: CourseTest, records: readonly RawRecord[]): boolean {
  return (
    name.includes('Snapshot') ||
    records.some((record) => record.kind === 'save' && (record.snapshot?.size ?? 0) > 0)
  );
}

/** Returns false for the runs that are not traced. */
export function isTraceable({ name }: CourseTest, { status, stop, races }: TestOutcome): boolean {
  // The tracer's own memory would change the result of a memory test. The report of an endless loop
  // or of endless goroutines already names their line.
  const hasTrace = !name.startsWith('TestMem') && stop !== 'loop' && stop !== 'goroutines';
  return hasTrace && status === 'failed' && races === undefined;
}
