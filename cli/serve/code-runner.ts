/** Runs a user's code for a page, in a worker thread that is replaced after each edit. */
import { limitPrinting } from '../../framework/loader/workers/node-thread.ts';
import { WorkersClosed, type Workers } from '../../framework/loader/workers/node-workers.ts';
import type { LocalRequest, WorkerReply } from '../../framework/report/live/protocol.ts';
import { describeThrown } from '../../sim/index.ts';
import { newWorkers } from '../runs.ts';
import { FileWatch } from '../watch/file-watch.ts';
import type { PlayCall, Survey } from './play-worker.ts';
import type { PlayedCode } from './played-code.ts';
import { watchedPaths } from '../watch/watch-rounds.ts';

/** The build puts this module next to the command. */
const PLAY_WORKER = new URL('./play-worker.js', import.meta.url);

/** The maximum output of the user's code that reaches the terminal, in bytes. */
const MAX_PRINTED_BYTES = 100_000;

export class CodeRunner {
  /** The number of edits so far. */
  version = 0;
  private readonly code: PlayedCode;
  private readonly interrupted: AbortSignal;
  private readonly closed = new AbortController();
  private readonly edits = new EventTarget();
  private workers: Promise<Workers>;
  /** A worker that has loaded Faultlab but none of the user's code. It takes over after an edit. */
  private spare: Promise<Workers> | undefined = undefined;
  /** Resolves when the worker is free. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(code: PlayedCode, interrupted: AbortSignal) {
    this.code = code;
    this.interrupted = AbortSignal.any([interrupted, this.closed.signal]);
    this.workers = this.warmWorkers();
    limitPrinting(MAX_PRINTED_BYTES);
  }

  /** The path of the main file or folder. */
  get name(): string {
    const { impl, scenarioFile, packs = [], invariants = [] } = this.code;
    return impl ?? scenarioFile ?? packs[0] ?? invariants[0] ?? '';
  }

  /**
   * Loads the code, and starts to watch its files.
   * @param wanted the name of the system or scenario to open first
   * @throws WorkerError if the code cannot be loaded, or does not fit the system
   */
  async start(wanted: string | undefined): Promise<Survey> {
    const { impl, scenarioFile, packs = [], invariants = [] } = this.code;
    // Watch first, so that an edit during a slow build is not missed.
    void this.watch(
      new FileWatch(watchedPaths([impl, scenarioFile, ...packs, ...invariants]), this.interrupted),
    );
    return (await this.call({ kind: 'survey', code: this.code, wanted })) as Survey;
  }

  /** @param cancelled stops the run, even if the user's code does not return */
  async handle(request: LocalRequest, cancelled: AbortSignal): Promise<WorkerReply> {
    try {
      const call: PlayCall = { ...request, kind: 'request', code: this.code };
      return (await this.call(call, cancelled)) as WorkerReply;
    } catch (error) {
      const { name, message } = describeThrown(error);
      return { kind: 'error', message, isInCode: name === 'UserCodeError' || name === 'PackError' };
    } finally {
      this.spare ??= this.warmWorkers();
    }
  }

  /** Resolves to the version of the code, as soon as it differs from `known`. */
  async versionAfter(known: number, cancelled: AbortSignal): Promise<number> {
    if (this.version === known) {
      await new Promise((resolve) =>
        this.edits.addEventListener('edit', resolve, { once: true, signal: cancelled }),
      );
    }
    return this.version;
  }

  close(): void {
    this.closed.abort();
  }

  private call(call: PlayCall, cancelled?: AbortSignal): Promise<unknown> {
    const result = this.queue.then(async () => {
      const stop = (): void => this.replaceWorkers();
      cancelled?.addEventListener('abort', stop);
      try {
        return await this.callLatest(call, cancelled);
      } finally {
        cancelled?.removeEventListener('abort', stop);
      }
    });
    this.queue = result.catch(() => {});
    return result;
  }

  /** Calls the worker, and starts again if an edit has replaced it in the meantime. */
  private async callLatest(call: PlayCall, cancelled: AbortSignal | undefined): Promise<unknown> {
    for (;;) {
      if (this.interrupted.aborted || cancelled?.aborted === true) throw new WorkersClosed();
      const workers = await this.workers;
      try {
        return await workers.call(call, this.name);
      } catch (error) {
        if (!(error instanceof WorkersClosed)) throw error;
      }
    }
  }

  private async watch(files: FileWatch): Promise<void> {
    for (;;) {
      await files.change();
      if (this.interrupted.aborted) return;
      this.replaceWorkers();
      this.version++;
      this.edits.dispatchEvent(new Event('edit'));
    }
  }

  private replaceWorkers(): void {
    void this.workers.then((workers) => workers.close());
    this.workers = this.spare ?? this.warmWorkers();
    this.spare = undefined;
  }

  private async warmWorkers(): Promise<Workers> {
    const workers = newWorkers(this.interrupted, 1, PLAY_WORKER);
    // If this fails, the next call fails in the same way and reports it.
    await workers.call({ kind: 'warm up' } satisfies PlayCall, undefined).catch(() => {});
    return workers;
  }
}
