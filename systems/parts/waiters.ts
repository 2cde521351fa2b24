/**
 * A condition variable for callback-based code: a list of callbacks that each wait for a condition.
 */
export class Waiters {
  private readonly waiting: { isReady(): boolean; run(): void }[] = [];

  /**
   * Calls `run` now if `isReady` returns true. Otherwise, the first `recheck` during which
   * `isReady` returns true calls `run`.
   */
  when(isReady: () => boolean, run: () => void): void {
    if (isReady()) run();
    else this.waiting.push({ isReady, run });
  }

  /** Runs the callbacks whose conditions hold, oldest first. A callback may call this method. */
  recheck(): void {
    for (;;) {
      const index = this.waiting.findIndex((waiter) => waiter.isReady());
      if (index < 0) return;
      this.waiting.splice(index, 1)[0]!.run();
    }
  }
}
