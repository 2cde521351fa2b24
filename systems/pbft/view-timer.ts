import type { Env, Timer } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Request } from './messages.ts';
import type { Service } from './service.ts';

/** The timer that makes a replica give up on its primary (§4.4, §4.5.2). */
export class ViewTimer {
  /** The requests that are known but not executed, by client and oldest first. */
  readonly waiting: Map<string, Signed<Request>> = new Map();
  private readonly env: Env;
  private readonly service: Service;
  private readonly timeoutMs: (viewChanges: number) => number;
  private readonly onTimeout: () => void;
  private timer: Timer | undefined;
  /** The request whose execution stops the timer. */
  private timed: Signed<Request> | undefined;
  /** The number of view changes since the last executed request. */
  private viewChanges = 0;

  constructor(
    env: Env,
    service: Service,
    timeoutMs: (viewChanges: number) => number,
    onTimeout: () => void,
  ) {
    this.env = env;
    this.service = service;
    this.timeoutMs = timeoutMs;
    this.onTimeout = onTimeout;
  }

  /** Starts waiting for a request to be executed. */
  expect(request: Signed<Request>, isChanging: boolean): void {
    const { by: client, content } = request;
    if (this.service.hasExecuted(client, content.t)) return;
    if (content.t <= (this.waiting.get(client)?.content.t ?? 0)) return;
    this.waiting.delete(client);
    this.waiting.set(client, request);
    this.update(isChanging);
  }

  /** Drops the executed requests, and restarts the timer if the oldest request was among them. */
  update(isChanging: boolean): void {
    for (const [client, { content }] of this.waiting) {
      if (this.service.hasExecuted(client, content.t)) this.waiting.delete(client);
    }
    const [oldest] = this.waiting.values();
    if (isChanging || oldest === this.timed) return;
    this.stop();
    this.timed = oldest;
    if (oldest !== undefined) this.start();
  }

  /** Starts the timer, unless it is running. */
  start(): void {
    this.timer ??= this.env.setTimer(this.timeoutMs(this.viewChanges), this.onTimeout);
  }

  /** Resets the timeout, because an executed request shows that the primary works. */
  onExecuted(): void {
    this.viewChanges = 0;
  }

  onViewLeft(): void {
    this.stop();
    this.viewChanges++;
  }

  onViewEntered(): void {
    this.stop();
    this.update(false);
  }

  private stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.timed = undefined;
  }
}
