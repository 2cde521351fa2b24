/** One version of the student's files, in which the grader opens its tests. */
import { parseSettings } from '../../../../framework/definitions/define/params.ts';
import { Registry } from '../../../../framework/pack/registry.ts';
import type { GradedTest } from '../../../grade/grading.ts';
import { solutionExports } from '../../../../scenarios/solution-exports.ts';
import type { OpenTest, TestHost, TestOptions } from '../../../grade/run-test.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import type { Job, JobReport, FixtureSpec } from '../../../../framework/harness/job/job.ts';
import { wantedLayers } from '../../../../framework/loader/user-code/bind-fixture.ts';
import type { Bundle } from '../../../../framework/loader/user-code/compile.ts';
import {
  entryOfFolder,
  inspectFolder,
  withLoadedExports,
  type InspectFile,
  type SourceFolder,
} from '../../../../framework/loader/user-code/layer-files.ts';
import { stubsIn, type Stub } from '../../../../framework/loader/user-code/stubs.ts';
import { packs, testsOf } from '../../packs.ts';
import { EXERCISE, EXERCISE_SCENARIO, EXERCISE_TESTS, type Files } from '../../page-data.ts';
import type { CodeFrame, Moment, RunDetails, RunInputs, UnfinishedOutput } from '../reports.ts';
import type { FixtureCode } from '../runner/load.ts';
import type { Bundler } from './bundler.ts';
import type { RunnerPool } from './runner-pool.ts';
import { UnfinishedRuns } from './unfinished-runs.ts';
import type { CodeInfo } from '../../../../framework/loader/user-code/code-info.ts';

const registry = new Registry(packs);

const inspected = new WeakMap<Bundle, CodeInfo>();

/** Returns true if an error is the student's to fix. It may have come from another worker. */
export function isAboutCode(error: unknown): error is Error {
  return error instanceof Error && error.name === 'UserCodeError';
}

export function optionsOf(
  { set, schedule, faults }: GradedTest,
  reference: readonly string[],
): TestOptions {
  return { reference, set, schedule, faults };
}

/** The inputs of a run of a solution's files. */
type OwnRun = Omit<RunInputs, 'files'>;

export class Solution implements TestHost {
  /** The number of runs that can be in progress at the same time. */
  readonly parallelism: number;
  /** Aborts when a newer version is tested. */
  readonly signal: AbortSignal;
  private readonly pool: RunnerPool;
  private readonly files: Files;
  private readonly bundler: Bundler;
  private readonly unfinished: UnfinishedRuns;
  private folder: Promise<SourceFolder> | undefined;

  constructor(
    files: Files,
    bundler: Bundler,
    pool: RunnerPool,
    signal: AbortSignal,
    onOutput: (output: UnfinishedOutput | undefined) => void,
  ) {
    this.unfinished = new UnfinishedRuns((output) => void (signal.aborted || onOutput(output)));
    this.files = files;
    this.bundler = bundler;
    this.pool = pool;
    this.parallelism = pool.size;
    this.signal = signal;
  }

  stubs(): Stub[] {
    return Object.entries(this.files).flatMap(([file, text]) => stubsIn(file, text));
  }

  /** Describes the files that export the layers of some labs. */
  async inspect(labs: readonly string[]): Promise<CodeInfo> {
    return await inspectFolder(
      await this.readFolder(),
      solutionExports(packs, labs),
      this.describe,
    );
  }

  /** Returns what a worker needs to run a lab's scenario, or that of the first exercise. */
  async codeFor(scenario: string, options: TestOptions): Promise<FixtureCode> {
    const { reference, set = [], schedule, faults } = options;
    const overrides = { params: parseSettings(set), schedule };
    const spec: FixtureSpec = { scenario, reference, overrides, hasAutoFaults: faults === 'auto' };
    if (scenario === EXERCISE_SCENARIO)
      return { spec, bundle: await this.bundler.bundle(this.files, { file: scenario }) };
    const layers = wantedLayers(registry, registry.scenario(scenario), reference);
    const entry = entryOfFolder(
      await withLoadedExports(await this.readFolder(), layers, this.describe),
      layers,
    );
    return { spec: { ...spec, impl: '.' }, bundle: await this.bundler.bundle(this.files, entry) };
  }

  async open(scenario: string, options: TestOptions): Promise<OpenTest> {
    const { pool, signal } = this;
    const code = await this.codeFor(scenario, options);
    const info = await pool.use(signal, (runner) => runner.call('open', code));
    const run = (job: Job): Promise<JobReport> => this.run(code, job);
    return { options, info, run, results: (seeds) => this.results(run, seeds) };
  }

  async runOnce(run: OwnRun): Promise<JobReport> {
    const { plan, seed } = run;
    return await this.run(await this.codeOf(run), {
      from: plan ? { plan } : { seed },
      isTraced: false,
    });
  }

  /**
   * Repeats a run with its code recorded.
   * @param shrinks true to shrink a failure first
   */
  async explain(run: OwnRun, result: RunResult, shrinks: boolean = false): Promise<RunDetails> {
    const [code, known] = [await this.codeOf(run), { result, plan: run.plan }];
    return await this.pool.use(
      this.signal,
      (runner) => runner.call('explain', code, known, shrinks),
      { isPinned: true },
    );
  }

  async frameAt(run: OwnRun, result: RunResult, at: Moment): Promise<CodeFrame | undefined> {
    const [code, known] = [await this.codeOf(run), { result, plan: run.plan }];
    return await this.pool.use(this.signal, (one) => one.call('frameAt', code, known, at), {
      isPinned: true,
    });
  }

  /** Returns the files that a run loads. */
  async filesOf(run: OwnRun): Promise<Files> {
    return this.bundler.filesOf((await this.codeOf(run)).bundle);
  }

  private async codeOf({ unit, reference, test: name, plan }: OwnRun): Promise<FixtureCode> {
    // A plan has all settings of its test, which another version of Faultlab may have named.
    if (plan !== undefined)
      return await this.codeFor(unit === EXERCISE ? EXERCISE_SCENARIO : plan.scenario, {
        reference,
      });
    if (unit !== EXERCISE) {
      const test = testsOf(unit).find((one) => one.name === name)!;
      return await this.codeFor(test.scenario, optionsOf(test, reference));
    }
    const { faults } = EXERCISE_TESTS.find((one) => one.name === name)!;
    if (faults === 'auto') return await this.codeFor(EXERCISE_SCENARIO, { faults });
    const { spec, bundle } = await this.codeFor(EXERCISE_SCENARIO, {});
    return { spec: { ...spec, overrides: { faults } }, bundle };
  }

  private run(code: FixtureCode, job: Job): Promise<JobReport> {
    const { seed } = 'plan' in job.from ? job.from.plan : job.from;
    return this.unfinished.follow(
      { scenario: code.spec.scenario, seed, bundle: code.bundle },
      (onEvent) =>
        this.pool.use(this.signal, (runner) => runner.call('run', code, job), { onEvent }),
    );
  }

  /** Yields the results in the order of the seeds, and runs later seeds in idle workers. */
  private async *results(
    run: (job: Job) => Promise<JobReport>,
    seeds: Iterable<string>,
  ): AsyncGenerator<RunResult, void, void> {
    const pending: Promise<JobReport>[] = [];
    for (const seed of seeds) {
      const report = run({ from: { seed }, isTraced: false });
      // The caller may stop before it asks for this result.
      report.catch(() => {});
      pending.push(report);
      const isFull = this.pool.idle === 0 || pending.length >= this.pool.size;
      if (isFull) yield (await pending.shift()!).result;
    }
    for (const report of pending) yield (await report).result;
  }

  private readFolder(): Promise<SourceFolder> {
    return (this.folder ??= this.bundler.folderOf(this.files));
  }

  private readonly describe: InspectFile = (file) =>
    this.inspectFile(file).catch((error: unknown) => {
      if (isAboutCode(error)) return error.message;
      throw error;
    });

  private async inspectFile(file: string): Promise<CodeInfo> {
    const bundle = await this.bundler.bundle(this.files, { file });
    const info =
      inspected.get(bundle) ??
      (await this.pool.use(this.signal, (runner) => runner.call('inspect', bundle, file)));
    inspected.set(bundle, info);
    return info;
  }
}
