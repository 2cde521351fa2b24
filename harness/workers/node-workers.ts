import { resolve } from 'node:path';
import type { RunResult } from '../judge/result.ts';
import { Chunks } from './chunks.ts';
import { inOrder } from './in-order.ts';
import type { CodeInfo, Job, JobReport, Killed, TargetInfo, TargetSpec } from '../run/job.ts';
import { killedRun } from './killed-run.ts';
import { keepIdle, takeIdle } from './node-idle-threads.ts';
import type { Limits } from './node-limits.ts';
import { inOwnSources } from './node-own-sources.ts';
import type { Order } from './node-protocol.ts';
import { Thread, WorkerError, WorkersClosed, type Reply } from './node-thread.ts';
import { isPath, loadImplementation } from '../run/node-target.ts';
import type { CatalogueModule } from './node-worker.ts';

export { WorkersClosed } from './node-thread.ts';

export interface WorkersOptions extends Limits {
  /** URL of the module that exports `catalogueFor`; see node-worker.ts. */
  readonly catalogue: URL;
  /** Closes the workers, whatever they do. */
  readonly signal: AbortSignal;
  /** How many there are. Default: 1. */
  readonly count?: number | undefined;
}

/** What came of some seeds, up to the first that cannot be run. */
interface SeedsDone {
  readonly results: readonly RunResult[];
  readonly error?: WorkerError;
}

/**
 * Runs jobs in worker threads, so that the main thread always answers Ctrl-C. Code under test that
 * loops for ever or fills the memory ends its worker: that run has its verdict, and the next one
 * finds a fresh worker.
 *
 *     const workers = new Workers({ catalogue, signal, count: 4 });
 *     await workers.open({ scenario: 'kv/chaos', overrides: {} });
 *     for await (const result of workers.results(['1', '2', '3'])) ...
 *     await workers.close();
 */
export class Workers {
  private readonly options: WorkersOptions;
  private readonly threads: (Thread | undefined)[];
  private opened: { readonly spec: TargetSpec; readonly info: TargetInfo } | undefined;
  private isClosed: boolean;
  /** Paths of all code that these workers have loaded, beside ours. */
  private readonly loaded = new Set<string>();
  private readonly abort = (): void => void this.close();

  constructor(options: WorkersOptions) {
    this.options = options;
    this.threads = Array.from({ length: options.count ?? 1 }, () => undefined);
    this.isClosed = options.signal.aborted;
    options.signal.addEventListener('abort', this.abort);
  }

  /**
   * Open a target in all workers. Another one may follow: a warm worker runs the official tests
   * three times as fast as a new one for each, which also takes time to start.
   * @throws WorkerError if it cannot be opened, which closes the workers; WorkersClosed
   */
  async open(spec: TargetSpec): Promise<TargetInfo> {
    for (const file of filesOf(spec)) this.loaded.add(resolve(file));
    const all = await Promise.allSettled(this.threads.map((_, at) => this.openAt(at, spec)));
    const [first] = all;
    const refused = all.find((one) => one.status === 'rejected');
    if (refused === undefined && first?.status === 'fulfilled') {
      this.opened = { spec, info: first.value };
      return first.value;
    }
    // Most are refused for a wrong name, and the threads are as good as before.
    await this.release();
    throw refused?.reason;
  }

  /**
   * Load code under test without a scenario, and see what it is.
   * @throws WorkerError if it cannot be loaded; WorkersClosed
   */
  async inspect(impl: string): Promise<CodeInfo> {
    this.loaded.add(resolve(impl));
    const answer = await this.load(0, { kind: 'inspect', impl }, impl);
    return expected(answer, 'inspected').code;
  }

  /**
   * Do one job, in the first worker. Undefined if the workers were closed.
   * @throws WorkerError if it cannot be done
   */
  async run(job: Job): Promise<JobReport | undefined> {
    const answer = await this.ask(0, { kind: 'run', job }).catch(undefinedIfClosed);
    if (answer === undefined) return undefined;
    if (answer.kind !== 'killed') {
      const { report } = expected(answer, 'done');
      return { ...report, result: withOwnSources(report.result) };
    }
    return await this.killed('plan' in job.from ? job.from.plan.seed : job.from.seed, answer);
  }

  /**
   * Run seeds for their results alone, in all workers. Results come in the order of the seeds;
   * undefined, as the last one, if the workers were closed.
   * @throws WorkerError in the place of a seed that cannot be run
   */
  async *results(seeds: Iterable<string>): AsyncGenerator<RunResult | undefined, void, void> {
    const chunks = new Chunks(seeds);
    const work = async (at: number, chunk: readonly string[]): Promise<SeedsDone | undefined> => {
      const startedAt = performance.now();
      const done = await this.runSeeds(at, chunk).catch(undefinedIfClosed);
      chunks.took(performance.now() - startedAt, chunk.length);
      return done;
    };
    for await (const done of inOrder([...this.threads.keys()], chunks, work)) {
      if (done === undefined) return yield undefined;
      yield* done.results;
      if (done.error !== undefined) throw done.error;
    }
  }

  /** End all workers at once, whatever they do. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.options.signal.removeEventListener('abort', this.abort);
    await Promise.all(this.threads.map(async (thread) => await thread?.kill()));
  }

  /**
   * End, and keep idle threads for the next workers of this process: {@link endIdleThreads}.
   */
  async release(): Promise<void> {
    for (const [at, thread] of this.threads.entries()) {
      if (thread === undefined || thread.isDead || thread.isBusy) continue;
      keepIdle(thread, this.code());
      this.threads[at] = undefined;
    }
    await this.close();
  }

  /**
   * All of the seeds in one go. If one of them takes the worker down or cannot be run, it is found
   * by running them again, one at a time.
   */
  private async runSeeds(at: number, seeds: readonly string[]): Promise<SeedsDone> {
    const [seed = ''] = seeds;
    try {
      const answer = await this.ask(at, { kind: 'seeds', seeds });
      if (answer.kind !== 'killed') {
        return { results: expected(answer, 'results').results.map(withOwnSources) };
      }
      if (seeds.length === 1) return { results: [(await this.killed(seed, answer)).result] };
    } catch (error) {
      if (!(error instanceof WorkerError)) throw error;
      if (seeds.length === 1) return { results: [], error };
    }
    const results: RunResult[] = [];
    for (const one of seeds) {
      const done = await this.runSeeds(at, [one]);
      results.push(...done.results);
      if (done.error !== undefined) return { results, error: done.error };
    }
    return { results };
  }

  private async openAt(at: number, spec: TargetSpec): Promise<TargetInfo> {
    return expected(await this.load(at, { kind: 'open', spec }, usersOf(spec)), 'opened').info;
  }

  /** Code that takes its worker down while it is loaded cannot be used. */
  private async load(at: number, order: Order, impl: string | undefined): Promise<Reply> {
    const answer = await this.ask(at, order);
    if (answer.kind !== 'killed') return answer;
    // A loader of another language may have tried the code out. It does so once.
    if (order.kind === 'open' && impl !== undefined && !/\.[cm]?[jt]s$/i.test(impl)) {
      const again = await this.ask(at, order);
      if (again.kind !== 'killed') return again;
    }
    const { message, stack = '' } = answer.finding;
    const place = /\bat .*?(bundle-\S+:\d+:\d+)/.exec(stack)?.[1];
    const where = place === undefined ? '' : `\n    at ${await this.inSources(place, impl)}`;
    const whose = impl === undefined ? '' : `${impl}: `;
    throw new WorkerError({ name: 'UserCodeError', message: `${whose}${message}${where}` });
  }

  private async ask(at: number, order: Order): Promise<Reply> {
    if (this.isClosed) throw new WorkersClosed();
    const thread = this.threads[at];
    if (thread?.isDead === false) return await thread.ask(order, this.options);
    const { catalogue } = this.options;
    const fresh = takeIdle(this.code(), catalogue.href) ?? new Thread(catalogue);
    this.threads[at] = fresh;
    const isRun = order.kind === 'run' || order.kind === 'seeds';
    if (isRun && this.opened !== undefined) await this.openAt(at, this.opened.spec);
    return await fresh.ask(order, this.options);
  }

  /** Tells the code that these workers have loaded from all other. */
  private code(): string {
    return [this.options.catalogue.href, ...this.loaded].join('\n');
  }

  /** The report of a run that took its worker down. */
  private async killed(seed: string, { finding, ...killed }: Killed): Promise<JobReport> {
    const { spec, info } = this.opened!;
    const stack = finding.stack && (await this.inSources(finding.stack, usersOf(spec)));
    return killedRun(info, seed, { ...killed, finding: { ...finding, stack } });
  }

  /** A stack in the sources of code under test: the worker that knew them is gone. */
  private async inSources(stack: string, impl: string | undefined): Promise<string> {
    const own = inOwnSources(stack);
    if (impl === undefined) return own;
    try {
      const { catalogueFor } = (await import(this.options.catalogue.href)) as CatalogueModule;
      const { userModules, loaders } = await catalogueFor();
      return (await loadImplementation(impl, userModules, loaders)).mapStack(own);
    } catch {
      // The file is not what it was: the stack is told as it is.
      return own;
    }
  }
}

function expected<Kind extends Reply['kind']>(
  answer: Reply,
  kind: Kind,
): Extract<Reply, { kind: Kind }> {
  if (answer.kind !== kind) throw new Error(`unexpected answer "${answer.kind}"`);
  return answer as Extract<Reply, { kind: Kind }>;
}

/**
 * With the frames of this package in its sources. Here, since a worker may end with each run, and
 * to read the map takes long.
 */
function withOwnSources(result: RunResult): RunResult {
  return result.stack === undefined ? result : { ...result, stack: inOwnSources(result.stack) };
}

function undefinedIfClosed(error: unknown): undefined {
  if (!(error instanceof WorkersClosed)) throw error;
}

/** The file of the user's that is at fault if code does not come back, as far as can be told. */
function usersOf({ impl, packs = [] }: TargetSpec): string | undefined {
  return impl ?? packs[0];
}

/** All files of the user's that a target consists of. */
function filesOf({ scenario, impl, packs = [] }: TargetSpec): readonly string[] {
  return [...packs, ...(isPath(scenario) ? [scenario] : []), ...(impl === undefined ? [] : [impl])];
}
