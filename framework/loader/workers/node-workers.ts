import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { startBundleLog } from '../../nodejs/load/bundle-log.ts';
import { overridesOf } from '../../harness/experiment/identity.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { shortenMiddle } from '../../common/shorten.ts';
import { Chunks } from './internal/chunks.ts';
import { inOrder } from './in-order.ts';
import type { Job, JobReport, Killed, FixtureInfo, FixtureSpec } from '../../harness/job/job.ts';
import { killedRun, type LastSeen } from './killed-run.ts';
import { rampUp } from './node-ramp.ts';
import { keepIdle, takeIdle } from './node-idle-threads.ts';
import type { Limits } from './node-limits.ts';
import { inOwnSources } from './node-own-sources.ts';
import { inProgramSources } from './internal/node-program-sources.ts';
import type { Order } from './node-protocol.ts';
import { Thread, WorkerError, WorkersClosed, type KilledReply, type Reply } from './node-thread.ts';
import { isPath, loadImplementation } from '../load/node-load-fixture.ts';
import type { CatalogueModule } from './node-worker.ts';
import type { CodeInfo } from '../user-code/code-info.ts';

export { WorkersClosed } from './node-thread.ts';

/** A number of workers. `auto` starts with one, and adds up to one per core during a long sweep. */
export type WorkerCount = number | 'auto';

/** The latest event of a run that has not finished. */
export interface RunProgress extends LastSeen {
  /** The time that an experiment asks for, in ms. Undefined if the run has none. */
  readonly plannedMs: number | undefined;
  /** Names the run's limit and its waiting clients. Empty if they are unknown. */
  readonly status: string;
}

export interface WorkersOptions extends Omit<Limits, 'onSlowRun'> {
  /** Receives the progress of a run that takes long. */
  readonly onSlowRun?: ((seed: string, progress: RunProgress) => void) | undefined;
  /** URL of the module that exports `catalogueFor`; see node-worker.ts. */
  readonly catalogue: URL;
  /** Closes the workers when it is aborted, even if they are busy. */
  readonly signal: AbortSignal;
  /** Number of workers. Default: 1. */
  readonly count?: WorkerCount | undefined;
}

/** Describes a list of seeds further. `Fixture` is the caller's description of another fixture. */
export interface SeedsOptions<Fixture = FixtureSpec> {
  /** The number of seeds. Without it, a pool of `auto` workers does not grow. */
  readonly count?: number;
  /** The `performance.now()` time at which the list ends early. */
  readonly untilMs?: number;
  /** Completes a result before it is yielded. `run` runs another fixture in the same worker. */
  readonly followUp?: (
    result: RunResult,
    run: (fixture: Fixture, seed: string) => Promise<RunResult>,
  ) => Promise<RunResult>;
}

interface OpenFixture {
  readonly spec: FixtureSpec;
  readonly info: FixtureInfo;
}

interface InterruptedRun extends OpenFixture, RunProgress {
  /** Undefined unless the run is one of a list of seeds. */
  readonly seed: string | undefined;
}

let pools = 0;

const MAX_STACK_LENGTH = 12_000;

/** The results of a chunk of seeds, up to the first seed that could not be run. */
interface SeedsDone {
  readonly results: readonly RunResult[];
  readonly error?: WorkerError;
}

/**
 * Runs jobs in worker threads, so that the main thread always reacts to Ctrl-C. If the code under
 * test hangs or runs out of memory, its worker is killed. That run is reported as a crash, and the
 * next run gets a new worker.
 *
 *     const workers = new Workers({ catalogue, signal, count: 4 });
 *     await workers.open({ scenario: 'kv/chaos', overrides: {} });
 *     for await (const result of workers.results(['1', '2', '3'])) ...
 *     await workers.close();
 */
export class Workers {
  /** The runs that were in progress when the signal was aborted. */
  interruptedRuns: readonly InterruptedRun[] = [];
  private readonly pool = pools++;
  private readonly options: WorkersOptions;
  private readonly threads: (Thread | undefined)[];
  /** The fixture of {@link open}. */
  private opened: OpenFixture | undefined;
  /** The fixture that each thread has opened last. */
  private readonly current: (OpenFixture | undefined)[] = [];
  private isClosed: boolean;
  /** Paths of all user code that these workers have loaded. */
  private readonly loaded = new Set<string>();
  private readonly abort = (): void => {
    this.interruptedRuns = this.threads.flatMap((thread, at) => {
      const fixture = this.current[at];
      if (thread?.isBusy !== true || fixture === undefined) return [];
      return { ...fixture, ...this.progressAt(at), seed: thread.runningSeed };
    });
    void this.close();
  };

  constructor(options: WorkersOptions) {
    startBundleLog();
    this.options = options;
    const { count = 1 } = options;
    this.threads = Array.from(
      { length: count === 'auto' ? availableParallelism() : count },
      () => undefined,
    );
    this.isClosed = options.signal.aborted;
    options.signal.addEventListener('abort', this.abort);
  }

  /**
   * Opens a fixture in all workers. It may be called again for another fixture, because a warm
   * worker runs the official tests three times as fast as a new one.
   * @throws WorkerError if the fixture cannot be opened, which also closes the workers
   * @throws WorkersClosed
   */
  async open(spec: FixtureSpec): Promise<FixtureInfo> {
    for (const file of filesOf(spec)) this.loaded.add(resolve(file));
    const active = this.threads.slice(0, this.activeCount());
    const all = await Promise.allSettled(active.map((_, at) => this.openAt(at, spec, false)));
    const [first] = all;
    const refused = all.find((one) => one.status === 'rejected');
    if (refused === undefined && first?.status === 'fulfilled') {
      this.opened = { spec, info: first.value };
      return first.value;
    }
    // Opening usually fails because of a misspelled name, which leaves the threads intact. Release
    // them for reuse instead of terminating them.
    await this.release();
    throw refused?.reason;
  }

  /**
   * Loads the code under test without a scenario, and describes it.
   * @throws WorkerError if it cannot be loaded
   * @throws WorkersClosed
   */
  async inspect(impl: string, layers: readonly string[]): Promise<CodeInfo> {
    this.loaded.add(resolve(impl));
    const answer = await this.load(0, { kind: 'inspect', impl, layers }, impl);
    return expected(answer, 'inspected').code;
  }

  /**
   * Calls the function `handleCall` of the catalogue module in the first worker.
   * @param impl the user's file that most likely is at fault if the worker dies
   * @throws WorkerError if the function throws, or the code under test kills the worker
   * @throws WorkersClosed
   */
  async call(input: unknown, impl: string | undefined): Promise<unknown> {
    return expected(await this.load(0, { kind: 'call', input }, impl), 'returned').output;
  }

  /**
   * Runs one job in the first worker. Returns undefined if the workers were closed.
   * @throws WorkerError if the job cannot be run
   */
  async run(job: Job): Promise<JobReport | undefined> {
    const answer = await this.askFixture(0, this.opened!.spec, { kind: 'run', job }).catch(
      undefinedIfClosed,
    );
    if (answer === undefined) return undefined;
    if (answer.kind !== 'killed') {
      const { report } = expected(answer, 'done');
      return { ...report, result: shortened(withOwnSources(report.result)) };
    }
    return await this.killed(0, 'plan' in job.from ? job.from.plan.seed : job.from.seed, answer);
  }

  /**
   * Runs seeds in all workers and yields their results in seed order. If the workers are closed,
   * yields undefined and ends.
   * @param mayBeLast returns true for a result after which the caller may stop. No further seed
   *   starts until the caller has handled that result
   * @throws WorkerError when it reaches a seed that could not be run
   */
  async *results(
    seeds: Iterable<string>,
    mayBeLast: (result: RunResult) => boolean = () => false,
    { count = 0, untilMs = Infinity, followUp }: SeedsOptions = {},
  ): AsyncGenerator<RunResult | undefined, void, void> {
    const chunks = new Chunks(seeds);
    const progress = { done: 0, waiting: count };
    const work = async (at: number, chunk: readonly string[]): Promise<SeedsDone | undefined> => {
      const startedAt = performance.now();
      progress.waiting -= chunk.length;
      const done = await this.runChunk(at, chunk, followUp).catch(undefinedIfClosed);
      progress.done += chunk.length;
      chunks.took(performance.now() - startedAt, chunk.length);
      return done;
    };
    const pausesAt = (done: SeedsDone | undefined): boolean =>
      done?.results.some(mayBeLast) === true;
    const ramp = rampUp([...this.threads.keys()], this.activeCount(), () => ({
      ...progress,
      maxMs: untilMs - performance.now(),
    }));
    try {
      for await (const done of inOrder(ramp.workers, chunks, work, pausesAt)) {
        if (done === undefined) return yield undefined;
        yield* done.results;
        if (done.error !== undefined) throw done.error;
      }
    } finally {
      ramp.stop();
    }
  }

  /**
   * Runs one seed of another fixture in the first worker.
   * @throws WorkerError if the seed cannot be run
   * @throws WorkersClosed
   */
  runOther(spec: FixtureSpec, seed: string): Promise<RunResult> {
    return this.runSeed(0, spec, seed);
  }

  /** Terminates all workers immediately, even if they are busy. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.options.signal.removeEventListener('abort', this.abort);
    await Promise.all(this.threads.map(async (thread) => await thread?.kill()));
  }

  /**
   * Closes the pool, but keeps its idle threads for reuse until {@link endIdleThreads} is called.
   */
  async release(): Promise<void> {
    for (const [at, thread] of this.threads.entries()) {
      if (thread === undefined || thread.isDead || thread.isBusy) continue;
      keepIdle(thread, this.files());
      this.threads[at] = undefined;
    }
    await this.close();
  }

  /** Returns the number of workers that take part in a job from its start. */
  private activeCount(): number {
    return this.options.count === 'auto' ? Math.max(1, this.current.length) : this.threads.length;
  }

  private async runChunk(
    at: number,
    seeds: readonly string[],
    followUp: SeedsOptions['followUp'],
  ): Promise<SeedsDone> {
    const done = await this.runSeeds(at, this.opened!.spec, seeds);
    if (followUp === undefined) return done;
    const run = (spec: FixtureSpec, seed: string): Promise<RunResult> =>
      this.runSeed(at, spec, seed);
    const results: RunResult[] = [];
    for (const result of done.results) results.push(await followUp(result, run));
    return { ...done, results };
  }

  private async runSeed(at: number, spec: FixtureSpec, seed: string): Promise<RunResult> {
    const { results, error } = await this.runSeeds(at, spec, [seed]);
    if (error !== undefined) throw error;
    return results[0]!;
  }

  /**
   * Runs a chunk of seeds in one request. If a seed kills the worker or cannot be run, the seeds
   * are rerun one at a time to find it. The failure counts even if it does not repeat.
   */
  private async runSeeds(
    at: number,
    spec: FixtureSpec,
    seeds: readonly string[],
  ): Promise<SeedsDone> {
    const [seed = ''] = seeds;
    let failure: KilledReply | WorkerError;
    try {
      const answer = await this.askFixture(at, spec, { kind: 'seeds', seeds });
      if (answer.kind !== 'killed') {
        return { results: expected(answer, 'results').results.map(withOwnSources).map(shortened) };
      }
      if (seeds.length === 1) return { results: [(await this.killed(at, seed, answer)).result] };
      failure = answer;
    } catch (error) {
      if (!(error instanceof WorkerError)) throw error;
      if (seeds.length === 1) return { results: [], error };
      failure = error;
    }
    const results: RunResult[] = [];
    for (const one of seeds) {
      const done = await this.runSeeds(at, spec, [one]);
      results.push(...done.results);
      if (done.error !== undefined) return { results, error: done.error };
    }
    if (failure instanceof WorkerError) return { results: [], error: failure };
    if (results.some(({ digest }) => digest === '')) return { results };
    const index = seeds.indexOf(failure.seed ?? seed);
    return { results: results.with(index, await this.killedOnce(at, results[index]!, failure)) };
  }

  /** Returns the result of a seed that has killed its worker, but has not done so in a new one. */
  private async killedOnce(at: number, again: RunResult, killed: Killed): Promise<RunResult> {
    const { check, message } = killed.finding;
    const note = 'This did not happen again in a new worker. Look for state that outlives a run.';
    // The memory may have been that of earlier runs, for which this seed is not to blame.
    if (check === 'out of memory')
      return { ...again, warnings: [...(again.warnings ?? []), `${message}. ${note}`] };
    return { ...(await this.killed(at, again.seed, killed)).result, note };
  }

  private async openAt(at: number, spec: FixtureSpec, isKept: boolean): Promise<FixtureInfo> {
    const order: Order = { kind: 'open', spec, pool: this.pool, isKept };
    const { info } = expected(await this.load(at, order, suspectFileOf(spec)), 'opened');
    this.current[at] = { spec, info };
    return info;
  }

  /** Sends a request for a fixture, which the worker first opens if necessary. */
  private async askFixture(at: number, spec: FixtureSpec, order: Order): Promise<Reply> {
    const isOpen = this.threads[at]?.isDead === false && this.current[at]?.spec === spec;
    if (!isOpen) await this.openAt(at, spec, true);
    return await this.ask(at, order);
  }

  /** Sends a request that loads user code. Throws if that code kills the worker. */
  private async load(at: number, order: Order, impl: string | undefined): Promise<Reply> {
    const answer = await this.ask(at, order);
    if (answer.kind !== 'killed') return answer;
    // The loader for Go first inspects the code in a trial run, which may have killed the worker.
    // The loader does not repeat that trial, so a second attempt can succeed.
    const isOpening =
      order.kind === 'open' || (order.kind === 'call' && answer.finding.event === 0);
    if (isOpening && impl !== undefined && !/\.[cm]?[jt]s$/i.test(impl)) {
      const again = await this.ask(at, order);
      if (again.kind !== 'killed') return again;
    }
    const { message, stack = '' } = answer.finding;
    const place = /\bat .*?(bundle-\S+:\d+:\d+)/.exec(stack)?.[1];
    const files = order.kind === 'open' ? filesOf(order.spec) : [impl ?? []].flat();
    const where = place === undefined ? '' : `\n    at ${await this.inSources(place, files)}`;
    const prefix = impl === undefined ? '' : `${impl}: `;
    throw new WorkerError({ name: 'UserCodeError', message: `${prefix}${message}${where}` });
  }

  private async ask(at: number, order: Order): Promise<Reply> {
    if (this.isClosed) throw new WorkersClosed();
    const thread = this.threads[at];
    const limits: Limits = {
      ...this.options,
      onSlowRun: ({ seed }) => this.options.onSlowRun?.(seed, this.progressAt(at)),
    };
    if (thread?.isDead === false) return await thread.ask(order, limits);
    const fresh = takeIdle(this.files()) ?? new Thread(this.options.catalogue);
    this.threads[at] = fresh;
    this.current[at] = undefined;
    return await fresh.ask(order, limits);
  }

  private progressAt(at: number): RunProgress {
    const { plan, watchdog } = this.threads[at]!;
    // A saved plan names its own experiment.
    const overrides = plan?.experiment
      ? overridesOf(plan.experiment)
      : this.current[at]?.spec.overrides;
    const plannedMs = overrides?.experiment?.timeMs;
    return { ...watchdog.lastSeen(), plannedMs, status: watchdog.status };
  }

  /** Returns the catalogue and the user's files that these workers have loaded. */
  private files(): string[] {
    return [this.options.catalogue.href, ...this.loaded];
  }

  /** Builds the report of a run that killed its worker. */
  private async killed(
    at: number,
    seed: string,
    { finding, ...killed }: Killed,
  ): Promise<JobReport> {
    const { spec, info } = this.current[at]!;
    const stack =
      finding.stack && (await this.inSources(finding.stack, filesOf(spec), info.layers));
    return killedRun(info, seed, { ...killed, finding: { ...finding, stack } });
  }

  /** Maps a stack to the user's sources by loading the code again, because its worker is gone. */
  private async inSources(
    stack: string,
    files: readonly string[],
    layers = this.opened?.info.layers,
  ): Promise<string> {
    let mapped = await inProgramSources(inOwnSources(stack));
    for (const file of files) {
      try {
        const { catalogueFor } = (await import(this.options.catalogue.href)) as CatalogueModule;
        const { userModules, loaders } = await catalogueFor();
        mapped = (await loadImplementation(file, userModules, loaders, layers)).mapStack(mapped);
      } catch {
        // The file no longer loads, so its frames stay unmapped.
      }
    }
    return mapped;
  }
}

function expected<Kind extends Reply['kind']>(
  answer: Reply,
  kind: Kind,
): Extract<Reply, { kind: Kind }> {
  if (answer.kind !== kind) throw new Error(`unexpected reply "${answer.kind}" from a worker`);
  return answer as Extract<Reply, { kind: Kind }>;
}

/**
 * Maps Faultlab's frames in a result's stack to its sources. The main thread does this, because
 * reading the source map is slow and a worker may die after every run.
 */
function withOwnSources(result: RunResult): RunResult {
  const { stack, note } = result;
  const mapped = stack === undefined ? result : { ...result, stack: inOwnSources(stack) };
  return note?.includes('.js:') === true ? { ...mapped, note: inOwnSources(note) } : mapped;
}

/** Limits the strings of a failure, in which the code under test may put any amount of data. */
function shortened(result: RunResult): RunResult {
  const { reason, stack, note, story } = result;
  if (reason === undefined) return result;
  return {
    ...result,
    reason: shortenMiddle(reason),
    ...(stack !== undefined && { stack: shortenMiddle(stack, MAX_STACK_LENGTH) }),
    ...(note !== undefined && { note: shortenMiddle(note) }),
    ...(story && { story: story.map((line) => ({ ...line, text: shortenMiddle(line.text) })) }),
  };
}

function undefinedIfClosed(error: unknown): undefined {
  if (!(error instanceof WorkersClosed)) throw error;
}

/** Returns the user's file that most likely caused a hang. */
function suspectFileOf({ impl, packs = [], invariants = [] }: FixtureSpec): string | undefined {
  return impl ?? packs[0] ?? invariants[0];
}

/** Returns all user files that a fixture consists of. */
function filesOf({ scenario, impl, packs = [], invariants = [] }: FixtureSpec): readonly string[] {
  return [
    ...packs,
    ...invariants,
    ...(isPath(scenario) ? [scenario] : []),
    ...(impl === undefined ? [] : [impl]),
  ];
}

/** Creates an error handler that returns `fallback` after an interrupt, and rethrows otherwise. */
export function unlessClosed<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof WorkersClosed) return fallback;
    throw error;
  };
}
