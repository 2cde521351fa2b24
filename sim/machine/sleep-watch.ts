/** The number of sleeps in one event after which they are watched. Watching is slow. */
const UNWATCHED_SLEEPS = 100;

/** The number of sleeps in a row that nothing waits for, at which a node is stopped. */
const MAX_IGNORED_SLEEPS = 10_000;

/** Stops a loop that lacks an `await` before `env.sleep`, before its timers use up the memory. */
export class SleepWatch {
  private event = -1;
  private sleeps = 0;

  /** @throws RangeError if the code has ignored too many sleeps in this event */
  add(event: number, sleep: Promise<void>): void {
    this.sleeps = event === this.event ? this.sleeps + 1 : 1;
    this.event = event;
    if (this.sleeps <= UNWATCHED_SLEEPS) return;
    if (this.sleeps > MAX_IGNORED_SLEEPS) {
      throw new RangeError(
        `env.sleep was called ${MAX_IGNORED_SLEEPS} times without await, so no time could pass`,
      );
    }
    // Both `await` and `then` read the constructor of a promise.
    const get = (): PromiseConstructor => {
      this.sleeps = 0;
      return Promise;
    };
    void Object.defineProperty(sleep, 'constructor', { get });
  }
}
