import type {
  ErrorReply,
  WorkerReply,
  WorkerRequest,
} from '../../../framework/report/live/protocol.ts';
import type { Channel } from './channels.ts';

interface Pending {
  readonly request: WorkerRequest;
  readonly settle: (reply: WorkerReply | undefined) => void;
}

/**
 * Sends requests to the worker that simulates one system, one request at a time. If several
 * runs are requested while the worker is busy, only the newest is computed. Requests of other kinds
 * wait until no run is pending.
 */
export class Runner {
  private readonly channel: Channel;
  private current: Pending | undefined = undefined;
  private nextRun: Pending | undefined = undefined;
  private readonly queue: Pending[] = [];

  constructor(channel: Channel) {
    this.channel = channel;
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
    for (const pending of all) pending?.settle(undefined);
  }

  /** Ends the worker and fails its current request. The next request starts a new worker. */
  private terminate(message: string): void {
    this.channel.terminate();
    this.finish({ kind: 'error', message });
  }

  private finish(reply: WorkerReply): void {
    const { current } = this;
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
    void this.channel.send(pending.request).then((reply) => {
      if (this.current === pending) this.finish(reply);
    });
  }
}
