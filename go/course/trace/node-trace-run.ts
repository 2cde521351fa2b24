/** Repeats a failed run of the course's tests with the tracer. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Pack } from '../../../harness/define/pack.ts';
import { withDiagnosis } from '../../../harness/record/diagnosis.ts';
import { largestGroups } from '../../../harness/group-by.ts';
import { UserCodeError } from '../../../harness/user-code/user-code-error.ts';
import { findToolchain } from '../../build/node-toolchain.ts';
import { NO_CODE, type RecordedCode } from '../../record/code-tables.ts';
import { inferFields } from '../../wasm/node-program.ts';
import type { WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import { readConfig } from '../../wasm/raft-fields/node-config.ts';
import { withoutFields, type Inference } from '../../wasm/raft-fields/node-infer-fields.ts';
import { isScriptFile } from '../course-packages.ts';
import { stuckHolders } from '../explain.ts';
import { buildTests, type BuildResult, type Variant } from '../node-build-tests.ts';
import { OUTPUT_FILE, runTest, type RunSettings } from '../node-run-test.ts';
import { makeWorkFolder } from '../node-test-runner.ts';
import type { CourseTest, TestSuite } from '../node-test-suite.ts';
import { isStalled, type TestOutcome } from '../test-output.ts';
import {
  endingOf,
  hasTooMuchCode,
  windowAround,
  withCodeUntil,
  type CodeWindow,
} from './code-window.ts';
import { convertTrace, type ConvertedTrace } from './convert-trace.ts';
import { crashFacts, isCrash } from './crash-facts.ts';
import type { FailureFacts } from './facts.ts';
import { failureFacts } from './failure-facts.ts';
import { describeLastRpcs, LAST_RPCS_NS } from './last-rpcs.ts';
import { parseRawTrace, type RawRecord, type RawTrace } from './raw-trace.ts';
import { describeRejected } from './rejected.ts';
import { shardCountIn } from './shards.ts';
import { fieldsInTrace } from './traced-fields.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';

/** The trace of a run. */
export interface TracedRun extends ConvertedTrace {
  /** True if the trace ends before the run does, or is only an outline of it. */
  readonly isTruncated: boolean;
  readonly facts: FailureFacts;
  /** Sentences that say what the trace or its checks leave out. */
  readonly remarks: readonly string[];
  /** The same in fewer words, for the terminal. */
  readonly briefRemarks: readonly string[];
}

const UNCHECKED = "Not all of Raft's invariants could be checked. The viewer says why.";

const OLD_STATE = 'if a Raft holds its lock, its state is shown as of its last Unlock';

/** The output of a traced run is not read if it is larger than this. V8's limit is 512 MB. */
const MAX_OUTPUT_BYTES = 400 * 2 ** 20;

/** The hooks run at every unlock, so a busy loop around a mutex can slow them without bound. */
const MAX_TRACING_S = 120;

/** A trace covers this many ms of a stall. */
const TRACED_STALL_MS = 10_000;

/** If a run is too long for a trace, the code of this many ms before a panic is recorded. */
const BEFORE_CRASH_MS = 50;

const ONLY_OUTLINE = 'The run is too long, so the trace has no messages and no state.';

class TracingTimeout extends UserCodeError {}

interface TracingSettings extends RunSettings {
  readonly variant: Variant;
  readonly window: CodeWindow;
  /** If set, only the RPCs from this time on are recorded. */
  readonly rpcsFromNs?: number;
  /** True to record only the servers, the faults, the output and the code. */
  readonly isOutlined?: boolean;
}

type RawRun = RawTrace & { readonly outcome: TestOutcome; readonly code: RecordedCode };

/** Traces runs of one solution. The caller must close it. */
export class RunTracer {
  /** Replaces the usual limit on the number of records in a trace. */
  maxRecords: number | undefined;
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
    const isLong = untraced !== undefined && isStalled(untraced);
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
    const ending = endingOf(untraced?.virtualMs);
    const repeat = (variant: Variant, window: CodeWindow): Promise<RawRun | undefined> =>
      this.run({ ...settings, variant, window }, untraced, interrupted);
    let run = await repeat('record', ending).catch(asUserCodeError);
    if (run instanceof TracingTimeout) throw run;
    const problems =
      run instanceof UserCodeError ? [`the code was not recorded, because ${run.message}`] : [];
    if (run instanceof UserCodeError) run = await repeat('trace', ending);
    const isTimedCrash = untraced?.virtualMs !== undefined && isCrash(untraced);
    if (run?.isTruncated === true && problems.length === 0 && isTimedCrash) {
      run.records.length = 0;
      return await this.traceCrash(settings, untraced, interrupted);
    }
    if (run !== undefined && hasTooMuchCode(run.records)) {
      const failureNs = await this.timeOfFailure(settings, run, interrupted);
      const window = windowAround(run.records, ending, failureNs);
      if (window !== undefined) {
        // Free the first run's records before those of the second are read.
        run.records.length = 0;
        run = await repeat('record', window);
      }
      run &&= { ...run, records: withCodeUntil(run.records, failureNs) };
    }
    const traced = run && (await this.interpret(settings, run, problems, interrupted));
    return interrupted.aborted ? undefined : traced;
  }

  /** Records the code that has led to a panic or an exit, in a run that is too long for a trace. */
  private async traceCrash(
    settings: RunSettings,
    crashed: TestOutcome,
    interrupted: AbortSignal,
  ): Promise<TracedRun | undefined> {
    const window = { ...endingOf(), fromNs: (crashed.virtualMs! - BEFORE_CRASH_MS) * 1e6 };
    const outlined = { ...settings, variant: 'record', window, isOutlined: true } as const;
    const run = await this.run(outlined, crashed, interrupted);
    if (run === undefined) return undefined;
    const traced = await this.interpretOutline(run, interrupted);
    const facts = crashFacts(traced, run) ?? traced.facts;
    const remarks = [ONLY_OUTLINE, ...traced.remarks];
    const recording = { ...traced.recording, starts: facts.starts };
    return { ...traced, facts, recording, remarks, briefRemarks: remarks };
  }

  /**
   * Repeats a run, and records only its servers, faults and output. This also works for the runs
   * that {@link isTraceable} rejects. Returns undefined if it was interrupted.
   * @param failureMs the time of the failure, at which the outline gets a last event
   * @throws UserCodeError whose message is a clause that says why there is no outline
   */
  async outline(
    settings: RunSettings,
    failureMs: number | undefined,
    interrupted: AbortSignal,
  ): Promise<{ readonly traced: TracedRun; readonly outcome: TestOutcome } | undefined> {
    const outlined = {
      ...settings,
      variant: 'trace',
      window: endingOf(),
      isOutlined: true,
    } as const;
    const run = await this.run(outlined, undefined, interrupted);
    if (run === undefined) return undefined;
    const traced = await this.interpretOutline(run, interrupted);
    const { trace } = traced;
    const last = trace.length === 0 ? { event: 0, timeUs: 0 } : trace.at(trace.length - 1);
    const timeUs = Math.max(last.timeUs, run.isTruncated ? 0 : (failureMs ?? 0) * 1000);
    const event = last.event + 1;
    trace.record({ event, cause: event, timeUs, node: 'tester', kind: 'wake', label: 'end' });
    return { traced, outcome: run.outcome };
  }

  private async interpretOutline(run: RawRun, interrupted: AbortSignal): Promise<TracedRun> {
    const { suite, watch } = this;
    const context = { module: suite.module.name, fields: undefined, watch, code: run.code };
    const converted = await convertTrace(run.records, context, interrupted);
    const remarks = run.isTruncated ? [describeTruncation(converted)] : [];
    const facts = { findings: [], related: [] };
    return { ...converted, facts, isTruncated: true, remarks, briefRemarks: remarks };
  }

  /**
   * Repeats a run that has no complete trace, records only its last RPCs, and describes them.
   * Returns no lines if that fails too.
   */
  async lastRpcs(
    settings: RunSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<string[]> {
    const rpcsFromNs = Math.max(0, (untraced?.virtualMs ?? 0) * 1e6 - LAST_RPCS_NS);
    const light = { ...settings, variant: 'trace', window: endingOf(), rpcsFromNs } as const;
    const run = await this.run(light, untraced, interrupted).catch(asUserCodeError);
    if (run === undefined || run instanceof UserCodeError || run.isTruncated) return [];
    const fromNs = rpcsFromNs || (run.records.at(-1)?.ns ?? 0) - LAST_RPCS_NS;
    return describeLastRpcs(run.records.filter(({ ns }) => ns >= fromNs));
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
      ? await this.fieldsFor(settings.test, records)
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
    const isRaftTest = settings.test.folder.startsWith('raft');
    const context = { outcome, diagnoseStall, isRaftTest, shardCount, isTruncated };
    const facts = failureFacts(converted, context);
    const rejected = describeRejected(records, outcome.reason ?? '', suite.module.name);
    const isLocked = hasRaft && stuckHolders(outcome).length > 0;
    const truncation = isTruncated && !interrupted.aborted ? [describeTruncation(converted)] : [];
    return {
      ...converted,
      recording: withDiagnosis(
        {
          ...recording,
          problems: [...problems, ...(isLocked ? [OLD_STATE] : []), ...(recording.problems ?? [])],
          findings: rejected === undefined ? facts.findings : [`${rejected}.`],
          related: facts.related,
          starts: facts.starts,
          hasLowerLayer: hasRaft && !isRaftTest,
        },
        facts.diagnosis,
      ),
      facts,
      isTruncated,
      remarks: [...(note === undefined ? [] : [note]), ...truncation],
      briefRemarks: [...(note === undefined ? [] : [UNCHECKED]), ...truncation],
    };
  }

  close(): void {
    if (this.workFolder !== undefined) rmSync(this.workFolder, { recursive: true, force: true });
  }

  private async run(
    { variant, window, rpcsFromNs, isOutlined, ...settings }: TracingSettings,
    untraced: TestOutcome | undefined,
    interrupted: AbortSignal,
  ): Promise<RawRun | undefined> {
    const built = await this.build(settings.test, variant, interrupted);
    if (interrupted.aborted) return undefined;
    if ('compileErrors' in built) {
      throw new UserCodeError(
        `Faultlab's hooks do not compile: ${built.compileErrors.split('\n')[0]}`,
      );
    }
    const folder = mkdtempSync(path.join(this.workFolder!, 'run-'));
    const variables = {
      FAULTLAB_CODE_FROM_NS: String(window.fromNs),
      FAULTLAB_CODE_UNTIL_NS: String(window.untilNs),
      FAULTLAB_RPCS_FROM_NS: String(rpcsFromNs ?? ''),
      FAULTLAB_OUTLINE: isOutlined === true ? '1' : '',
    };
    const run = { ...settings, ...built, suite: this.suite, folder, variables };
    const deadline = AbortSignal.timeout(MAX_TRACING_S * 1000);
    const outcome = await runTest(run, AbortSignal.any([interrupted, deadline]));
    if (outcome === undefined && deadline.aborted) {
      throw new TracingTimeout(
        `repeating the run with Faultlab's hooks took over ${MAX_TRACING_S} s`,
      );
    }
    if (outcome === undefined) return undefined;
    if (untraced !== undefined && outcome.digest !== untraced.digest) {
      throw new UserCodeError("the run was different when it was repeated with Faultlab's hooks");
    }
    const output = path.join(folder, OUTPUT_FILE);
    if (statSync(output).size > MAX_OUTPUT_BYTES) throw new UserCodeError('the run is too long');
    const raw = parseRawTrace(readFileSync(output), outcome, this.maxRecords);
    rmSync(folder, { recursive: true });
    return { ...raw, outcome, code: built.code ?? NO_CODE };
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
  private async fieldsFor(test: CourseTest, records: readonly RawRecord[]): Promise<Inference> {
    // Without the snapshot's fields, a compacted log would look like one that has lost entries.
    const isReadable = (fields: RaftFields | undefined): boolean =>
      fields !== undefined && (fields.snapshot !== undefined || !hasSnapshots(test, records));
    const tried = await this.inferFields();
    if (isReadable(tried.fields) && tried.fields!.isValidAfterRestart)
      return { fields: tried.fields };
    const traced = tried.isFinal === true ? undefined : fieldsInTrace(records);
    if (isReadable(traced)) return { fields: traced };
    return isReadable(tried.fields) ? tried : { note: tried.note };
  }

  /** Finds the meaning of Raft's fields as the scenarios do, in trial runs in the simulator. */
  private async inferFields(): Promise<Inference> {
    const { module } = this.suite;
    const config = readConfig(module);
    this.inference ??= await inferFields(module, config, this.watch).catch((error: unknown) => {
      if (!(error instanceof UserCodeError)) throw error;
      return withoutFields(`the simulator cannot run this Raft (${error.message.split('\n')[0]})`);
    });
    return this.inference;
  }
}

function asUserCodeError(error: unknown): UserCodeError {
  if (error instanceof UserCodeError) return error;
  throw error;
}

/** Says where a trace ends, and names the RPC that has filled it. */
function describeTruncation({ trace, rpcs }: ConvertedTrace): string {
  const seconds = (trace.at(trace.length - 1).timeUs / 1e6).toFixed(3);
  const [most = []] = largestGroups(rpcs, ({ caller, method }) => `${caller.node} ${method}`);
  const [rpc] = most;
  const flood = rpc && ` By then ${rpc.caller.node} had sent ${rpc.method} ${most.length} times.`;
  return `The run is too long, so the trace already ends at ${seconds} s.${flood ?? ''}`;
}

/** Returns true if a server may have compacted its log, even without saving the snapshot. */
function hasSnapshots({ name }: CourseTest, records: readonly RawRecord[]): boolean {
  return (
    name.includes('Snapshot') ||
    records.some((record) => record.kind === 'save' && (record.snapshot?.size ?? 0) > 0)
  );
}

/** Returns false for the runs that are not traced. */
export function isTraceable(
  { lab, name }: CourseTest,
  { status, stop, races }: TestOutcome,
): boolean {
  // Lab 1 does not use labrpc. The tracer's own memory would change the result of a memory test.
  const hasTrace = lab !== 1 && !name.startsWith('TestMem');
  return hasTrace && status === 'failed' && stop !== 'loop' && races === undefined;
}
