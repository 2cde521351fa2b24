/** Runs tests in worker threads, for `suite` and `grade`. */
import {
  plannedRange,
  repeatLeniently,
  runTest,
  type SeedResults,
  type TestHost,
  type TestResults,
  type TestSpec,
} from '../../../tools/grade/run-test.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';
import { Runs } from '../../runs.ts';
import { sweep, wholeRange } from '../../running/sweep-runs.ts';

/** A test whose runs can also be saved. */
interface SavedTestSpec extends TestSpec {
  readonly options: FixtureOptions;
  /** True to save the runs and their failures as `sweep` does. All seeds then run. */
  readonly isSaved?: boolean;
}

/** Runs tests one after another in the same workers. */
export class TestRunner implements TestHost {
  private readonly interrupted: AbortSignal;
  private runs: Runs | undefined;

  constructor(interrupted: AbortSignal) {
    this.interrupted = interrupted;
  }

  /**
   * Runs a test as {@link runTest} does.
   * @throws the same errors as {@link open}
   */
  async run(test: SavedTestSpec): Promise<TestResults> {
    if (test.isSaved !== true) return await runTest(this, test);
    const runs = await this.open(test.scenario, test.options, test.workers);
    return await repeatLeniently(this, test, await this.sweep(runs, test));
  }

  /**
   * Opens a scenario in this runner's workers. The result is valid until the next call.
   * @throws WorkerError if the scenario or the code cannot be loaded
   * @throws WorkersClosed if interrupted
   */
  async open(scenario: string, options: FixtureOptions, workers?: number): Promise<Runs> {
    const previous = this.runs;
    // Workers close themselves if they cannot open a scenario. The next test then needs new ones.
    this.runs = undefined;
    this.runs = await Runs.next(previous, scenario, options, this.interrupted, workers).catch(
      async (error: unknown) => {
        await previous?.close();
        throw error;
      },
    );
    return this.runs;
  }

  /** False if the last scenario could not be opened. */
  get isOpen(): boolean {
    return this.runs !== undefined;
  }

  async close(): Promise<void> {
    await this.runs?.close();
  }

  private async sweep(runs: Runs, test: TestSpec): Promise<SeedResults> {
    const { options } = runs;
    const results: RunResult[] = [];
    const job = { ...wholeRange(test.range), isOneOfMany: true };
    const { summary, header } = await sweep(runs, job, this.interrupted, {
      onRun: (result) => test.onResult(result, options, results.push(result)),
    });
    return { options, range: plannedRange(runs, test), results, summary, bounds: header };
  }
}
