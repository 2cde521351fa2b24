import type { ErrorReply, WorkerReply, WorkerRequest } from './protocol.ts';

/** The wall-clock time limit for one simulation, in ms. A run that exceeds it is stopped. */
const TIMEOUT_MS = 30_000;

interface Pending {
  readonly request: WorkerRequest;
  readonly settle: (reply: WorkerReply | undefined) => void;
}

/**
 * Sends requests to the web worker that simulates one system, one request at a time. If several
 * runs are requested while the worker is busy, only the newest is computed. Requests of other kinds
 * wait until no run is pending.
 */
export class Runner {
  private readonly load: () => Promise<readonly string[]>;
  private url: string | undefined = undefined;
  private worker: Worker | undefined = undefined;
  private current: Pending | undefined = undefined;
  private nextRun: Pending | undefined = undefined;
  private readonly queue: Pending[] = [];
  private timer = 0;

  /** @param load returns the parts of the worker's source code; called on the first request */
  constructor(load: () => Promise<readonly string[]>) {
    this.load = load;
  }

  /** Queues a request for the worker. Resolves to undefined if it is superseded or cancelled. */
  request<K extends WorkerRequest['kind']>(
    request: WorkerRequest & { readonly kind: K },
  ): Promise<Extract<WorkerReply, { kind: K }> | ErrorReply | undefined> {
    return new Promise((resolve) => {
      const pending: Pending = { request, settle: resolve as Pending['settle'] };
      if (request.kind === 'run') {
        this.nextRun?.settle(undefined);
        this.nextRun = pending;
      } else {
        this.queue.push(pending);
      }
      this.sendNext();
    });
  }

  /** Rejects the pending request for a run with `message`, even if the worker has started it. */
  abortRun(message: string): void {
    const waiting = this.nextRun;
    this.nextRun = undefined;
    waiting?.settle({ kind: 'error', message });
    if (this.current?.request.kind === 'run') this.terminate(message);
  }

  /** Cancels all requests and frees the worker. */
  close(): void {
    const all = [this.current, this.nextRun, ...this.queue.splice(0)];
    this.current = this.nextRun = undefined;
    this.terminate('');
    if (this.url !== undefined) URL.revokeObjectURL(this.url);
    this.url = undefined;
    for (const pending of all) pending?.settle(undefined);
  }

  /** Ends the worker and fails its current request. The next request starts a new worker. */
  private terminate(message: string): void {
    this.worker?.terminate();
    this.worker = undefined;
    this.finish({ kind: 'error', message });
  }

  private finish(reply: WorkerReply): void {
    const { current } = this;
    clearTimeout(this.timer);
    this.current = undefined;
    current?.settle(reply);
    this.sendNext();
  }

  private sendNext(): void {
    if (this.current !== undefined) return;
    const pending = this.nextRun ?? this.queue.shift();
    if (pending === undefined) return;
    if (pending === this.nextRun) this.nextRun = undefined;
    this.current = pending;
    void this.send(pending);
  }

  private async send(pending: Pending): Promise<void> {
    try {
      this.url ??= URL.createObjectURL(
        new Blob([...(await this.load())], { type: 'text/javascript' }),
      );
    } catch (error) {
      return this.terminate(`The simulator could not be loaded: ${(error as Error).message}.`);
    }
    // The request may have been cancelled while the code was loading.
    if (this.current !== pending) return;
    this.worker ??= this.start(this.url);
    this.timer = window.setTimeout(() => {
      this.terminate(`This run took more than ${TIMEOUT_MS / 1000} s and was stopped.`);
    }, TIMEOUT_MS);
    this.worker.postMessage(pending.request);
  }

  private start(url: string): Worker {
    const worker = new Worker(url);
    worker.addEventListener('message', ({ data }: MessageEvent<WorkerReply>) => this.finish(data));
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      this.terminate(`The simulator crashed: ${event.message || 'no reason was given'}.`);
    });
    return worker;
  }
}
