/** Repeats a failed run of the course's tests with the tracer. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../../../harness/user-code/user-code-error.ts';
import { findToolchain } from '../../build/node-toolchain.ts';
import { inferFields } from '../../wasm/node-program.ts';
import type { WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import { readConfig } from '../../wasm/raft-fields/node-config.ts';
import { withoutFields, type Inference } from '../../wasm/raft-fields/node-infer-fields.ts';
import { buildTests, type BuildResult } from '../node-build-tests.ts';
import { OUTPUT_FILE, runTest, type RunSettings } from '../node-run-test.ts';
import { makeWorkFolder } from '../node-test-runner.ts';
import type { CourseTest, TestSuite } from '../node-test-suite.ts';
import type { TestOutcome } from '../test-output.ts';
import { convertTrace, type ConvertedTrace } from './convert-trace.ts';
import { explainHistory, type HistoryFinding } from './history.ts';
import { parseRawTrace, type RawRecord } from './raw-trace.ts';
import { describeRejected } from './rejected.ts';
import { explainService } from './service/explain-service.ts';
import { shardCountIn } from './service/shards.ts';

/** The trace of a run. */
export interface TracedRun extends ConvertedTrace {
  /** True if Raft's invariants were checked on the whole run. */
  readonly isChecked: boolean;
  /** The line that names the RPC or the applied message that has ended the run, if one has. */
  readonly rejected: string | undefined;
  /** Why the history is not linearizable, if that is why the test has failed. */
  readonly finding: HistoryFinding | undefined;
  /** The lines that lead from the failure to the student's code, apart from Raft's invariants. */
  readonly facts: readonly string[];
  /** Sentences that say what the trace or its checks leave out. */
  readonly remarks: readonly string[];
}

/** The output of a traced run is not read if it is larger than this. V8's limit is 512 MB. */
const MAX_OUTPUT_BYTES = 400 * 2 ** 20;

/** Matches the failures of the checks that the tester makes once all of its clients have ended. */
const WRONG_HISTORY = /not linearizable|Wrong number of puts|puts on server/;

const NO_SERVICE_HOOKS =
  "The trace lacks your clerks' returns and the lines that chose each Err, because Faultlab's " +
  'hooks for them do not fit your types. This is not a bug in your code.';

/** Traces runs of one solution. The caller must close it. */
export class RunTracer {
  private readonly suite: TestSuite;
  private readonly watch: WatchInvariants;
  private readonly builds = new Map<string, BuildResult>();
  private workFolder: string | undefined;
  private inference: Inference | undefined;

  constructor(suite: TestSuite, watch: WatchInvariants) {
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
    const { suite, watch } = this;
    const built = await this.build(settings.test, interrupted);
    if (interrupted.aborted) return undefined;
    if ('compileErrors' in built) {
      throw new UserCodeError(`the tracer does not compile: ${built.compileErrors.split('\n')[0]}`);
    }
    const folder = mkdtempSync(path.join(this.workFolder!, 'run-'));
    const outcome = await runTest({ ...settings, ...built, suite, folder }, interrupted);
    if (outcome === undefined) return undefined;
    if (untraced !== undefined && outcome.digest !== untraced.digest) {
      throw new UserCodeError('the run was different when it was repeated with the tracer');
    }
    const output = path.join(folder, OUTPUT_FILE);
    if (statSync(output).size > MAX_OUTPUT_BYTES) throw new UserCodeError('the run is too long');
    const { records, isTruncated } = parseRawTrace(readFileSync(output, 'utf8'));
    rmSync(folder, { recursive: true });
    const hasRaft = records.some(({ kind }) => kind === 'fields');
    const { fields: inferred, note } = hasRaft ? await this.inferFields() : ({} as Inference);
    // Without the snapshot's fields, a compacted log would look like one that has lost entries.
    const isReadable = inferred?.snapshot !== undefined || !hasSnapshots(settings.test, records);
    const fields = isReadable ? inferred : undefined;
    const shardcfg = suite.files.get('shardkv1/shardcfg/shardcfg.go');
    const shardCount =
      shardcfg === undefined ? undefined : shardCountIn(readFileSync(shardcfg, 'utf8'));
    const context = { module: suite.module.name, fields, watch, shardCount };
    const converted = convertTrace(records, context);
    // A truncated trace may lack the put that explains a get, so its history is not checked.
    const isRejected = !isTruncated && WRONG_HISTORY.test(outcome.reason ?? '');
    const { operations, service } = converted;
    const finding = isRejected ? explainHistory(operations, service) : undefined;
    return {
      ...converted,
      finding,
      facts: [
        ...(finding?.lines ?? explainService(service, outcome, isTruncated)),
        ...(built.lacksServiceHooks === true ? [NO_SERVICE_HOOKS] : []),
      ],
      isChecked: fields !== undefined && note === undefined && !isTruncated,
      rejected: describeRejected(records, outcome.reason ?? '', suite.module.name),
      remarks: [
        ...(note === undefined ? [] : [note]),
        ...(isTruncated ? ['The run is too long, so the trace ends before the failure.'] : []),
      ],
    };
  }

  close(): void {
    if (this.workFolder !== undefined) rmSync(this.workFolder, { recursive: true, force: true });
  }

  private async build(test: CourseTest, interrupted: AbortSignal): Promise<BuildResult> {
    const { suite, builds } = this;
    if (!builds.has(test.folder)) {
      const workFolder = (this.workFolder ??= await makeWorkFolder());
      const toolchain = await findToolchain(suite.module.root);
      const options = { suite, test, toolchain, workFolder, isVetted: false };
      builds.set(test.folder, await buildTests({ ...options, variant: 'trace' }, interrupted));
    }
    return builds.get(test.folder)!;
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
  { status, reason = '' }: TestOutcome,
): boolean {
  // Lab 1 does not use labrpc. The tracer's own memory would change the result of a memory test.
  const hasTrace = lab !== 1 && !name.startsWith('TestMem');
  return hasTrace && status === 'failed' && !/^(data race|endless loop)/.test(reason);
}
