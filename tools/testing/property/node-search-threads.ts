/**
 * Shares a search among threads. Each thread claims the next part that nobody has started, and the
 * test's thread yields all runs in the order of their parts. A seed therefore gives the same runs
 * with any number of threads. A helper reports only passes: the test's thread repeats any other
 * part itself, so that a failure or an error is the same as without helpers.
 */
import { availableParallelism } from 'node:os';
import { extname, resolve } from 'node:path';
import { setTimeout } from 'node:timers';
import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
} from 'node:worker_threads';
import { worldChoicesOf } from '../../../framework/definitions/define/world-choices.ts';
import { builtBundles, type BuiltBundles } from '../../../framework/nodejs/load/compiled-bundle.ts';
import { isDebugged } from '../../../framework/nodejs/load/is-debugged.ts';
import { partsOf } from '../code/node-code-under-test.ts';
import { loadedFileOf } from '../code/node-loader.ts';
import type { Search, SearchOptions, Trial } from './node-search.ts';
import type { SearchBudget } from './node-search-budget.ts';
import type { TestCall } from '../test-runner/node-test-runner.ts';
import { coverageProvider } from '../test-runner/node-vitest-files.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/** Each thread needs memory for whole runs, and the test runner may use the other cores. */
const DEFAULT_MAX_JOBS = 4;

/** The number of parts that the test's thread runs in advance while it waits for a helper. */
const MAX_AHEAD = 64;

const POLL_MS = 2;

/** The data that a helper is started with. */
export interface HelperData {
  readonly scenarioFile: string;
  readonly scenarioName: string;
  readonly implementationFile: string | undefined;
  readonly options: SearchOptions;
  readonly bundles: BuiltBundles;
  /** The digest of the search's first run, by which the helper checks that it has the same code. */
  readonly digest: string;
  /** Holds the number of the first part that no thread has claimed. */
  readonly unclaimed: Int32Array;
  readonly port: MessagePort;
}

/** A helper's result for one part. `trials` is undefined unless all runs have passed. */
export interface PartReport {
  readonly part: number;
  readonly trials: readonly Trial[] | undefined;
  readonly warnings: readonly string[];
}

/**
 * Yields the runs of a search forever.
 * @param jobs the number of threads, including the caller's
 * @param budget decides when further threads start, unless `jobs` is set
 */
export async function* trialsOf(
  search: Search,
  jobs: number | undefined,
  call: TestCall,
  budget: SearchBudget,
): AsyncGenerator<Trial, void, void> {
  const obstacle = whyAlone(search);
  if (obstacle !== undefined && (jobs ?? 1) > 1)
    warnOnce(`testProperty ignores "jobs", because ${obstacle}`);
  const count =
    obstacle === undefined ? (jobs ?? Math.min(DEFAULT_MAX_JOBS, availableParallelism())) : 1;
  const parts = new SharedParts(search, call);
  let digest: string | undefined;
  try {
    for (let part = 0; ;) {
      let hasFailed = false;
      for await (const trial of await parts.trialsOf(part)) {
        hasFailed ||= trial.failed !== undefined;
        digest ??= trial.result.digest;
        yield trial;
        if (!hasFailed && (jobs !== undefined || budget.needsHelp))
          parts.addHelpers(count - 1, digest);
      }
      part = hasFailed ? search.afterRoundOf(part) : part + 1;
    }
  } finally {
    await parts.close();
  }
}

/** Returns the reason why no other thread can run this search, if there is one. */
function whyAlone({ scenario, options }: Search): string | undefined {
  const { plans, repeat } = options;
  if (loadedFileOf(scenario) === undefined) return 'the scenario does not come from loadScenario';
  if (partsOf(options).some((part) => !loadedFileOf(part)))
    return 'the code under test does not come from loadImplementation';
  if (scenario.labInvariants !== undefined) return 'the test has added invariants';
  if (plans !== undefined) return 'the test generates the plans';
  if (repeat === false) return '"repeat: false" declares that runs have side effects';
  if (coverageProvider() === 'v8') return "Vitest measures only the coverage of the test's thread";
  if (extname(import.meta.url) !== '.js') return 'Faultlab runs from its TypeScript sources';
  return isDebugged() ? 'a debugger is attached' : undefined;
}

class SharedParts {
  private readonly search: Search;
  private readonly call: TestCall;
  private readonly unclaimed = new Int32Array(new SharedArrayBuffer(4));
  private readonly helpers: { readonly worker: Worker; readonly port: MessagePort }[] = [];
  /** The parts that were run before their turn. */
  private readonly ready = new Map<number, Omit<PartReport, 'part'>>();
  /** True once a helper has ended, because nobody may then report the part that it had claimed. */
  private hasLostHelper = false;

  constructor(search: Search, call: TestCall) {
    this.search = search;
    this.call = call;
  }

  /** Starts helpers until there are `count`. */
  addHelpers(count: number, digest: string): void {
    while (this.helpers.length < count) {
      const { port1: port, port2 } = new MessageChannel();
      const worker = new Worker(new URL('./node-search-helper.js', import.meta.url), {
        workerData: this.helperData(digest, port2),
        transferList: [port2],
        execArgv: [],
        // By default a thread reserves so much address space that it may exceed `ulimit -v`.
        resourceLimits: { codeRangeSizeMb: 64 },
      });
      worker.on('error', ({ message }: Error) =>
        warnOnce(`${this.search.scenario.name}: the search lost one of its threads: ${message}`),
      );
      worker.on('exit', () => (this.hasLostHelper = true));
      this.helpers.push({ worker, port });
    }
  }

  /** Returns the runs of a part. Call it with increasing numbers. */
  async trialsOf(part: number): Promise<Iterable<Trial> | AsyncIterable<Trial>> {
    while (!this.claim(part)) {
      this.receive();
      const report = this.ready.get(part);
      if (report === undefined && !this.hasLostHelper && !this.call.isStopped) {
        await this.workAhead(part);
        continue;
      }
      for (const known of this.ready.keys()) if (known <= part) this.ready.delete(known);
      if (report?.trials === undefined) break;
      for (const text of report.warnings) this.search.warn(text);
      return report.trials;
    }
    return this.search.trials(part);
  }

  async close(): Promise<void> {
    await Promise.all(this.helpers.map(({ worker }) => worker.terminate()));
    for (const { port } of this.helpers) port.close();
  }

  /** Claims a part, and skips those before it. Returns false if it has already been claimed. */
  private claim(part: number): boolean {
    for (;;) {
      const first = Atomics.load(this.unclaimed, 0);
      if (first > part) return false;
      if (Atomics.compareExchange(this.unclaimed, 0, first, part + 1) === first) return true;
    }
  }

  private receive(): void {
    for (const { port } of this.helpers) {
      for (let got; (got = receiveMessageOnPort(port));) {
        const report = got.message as PartReport;
        this.ready.set(report.part, report);
      }
    }
  }

  /** Runs a later part while a helper is busy with the one that is due. */
  private async workAhead(due: number): Promise<void> {
    if (Atomics.load(this.unclaimed, 0) > due + MAX_AHEAD)
      return await new Promise((wake) => setTimeout(wake, POLL_MS));
    const part = Atomics.add(this.unclaimed, 0, 1);
    // An error recurs when its part is due, unless the search ends before that.
    const trials = await this.search.allTrials(part).catch(() => undefined);
    this.ready.set(part, { trials, warnings: [] });
  }

  private helperData(digest: string, port: MessagePort): HelperData {
    const { scenario, options } = this.search;
    const { seed, autoFaults, isUnasked, params, faults, timeoutMs, repeat } = options;
    const [implementation] = partsOf(options);
    const plain = {
      seed,
      autoFaults,
      isUnasked,
      faults,
      timeoutMs,
      repeat,
      ...worldChoicesOf(options),
    };
    return {
      scenarioFile: resolve(loadedFileOf(scenario)!.name),
      scenarioName: scenario.name,
      implementationFile: implementation && resolve(loadedFileOf(implementation)!.name),
      options: { ...plain, ...(params && { params }) },
      bundles: builtBundles(),
      digest,
      unclaimed: this.unclaimed,
      port,
    };
  }
}
