import type { Env, Timer } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Request } from './messages.ts';
import type { Service } from './service.ts';

/** The timer that makes a replica suspect its primary and start a view change (§4.4, §4.5.2). */
export class ViewTimer {
  /** The latest unexecuted request of each client, keyed by client and in order of arrival. */
  readonly waiting: Map<string, Signed<Request>> = new Map();
  private readonly env: Env;
  private readonly service: Service;
  private readonly timeoutMs: (viewChanges: number) => number;
  private readonly onTimeout: () => void;
  private timer: Timer | undefined;
  /** The request that the running timer is waiting for: the oldest unexecuted one. */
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

  /**
   * Removes executed requests from `waiting`, and restarts the timer if the oldest waiting request
   * has changed. During a view change (`isChanging`), the timer is left as it is.
   */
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

  /**
   * Resets the timeout to its initial length, because an executed request shows that the primary
   * works.
   */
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
