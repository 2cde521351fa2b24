/**
 * A condition variable for callback-based code: a list of callbacks that each wait for a condition.
 */
export class Waiters {
  private readonly waiting: { isReady(): boolean; run(): void }[] = [];
  private isChecking = false;

  /**
   * Calls `run` now if `isReady` returns true. Otherwise, the first `recheck` during which
   * `isReady` returns true calls `run`.
   */
  when(isReady: () => boolean, run: () => void): void {
    if (isReady()) run();
    else this.waiting.push({ isReady, run });
  }

  /**
   * Runs the callbacks whose conditions hold, oldest first. If a callback calls this method, the
   * others run after it has returned, so that a long backlog cannot overflow the stack.
   */
  recheck(): void {
    if (this.isChecking) return;
    this.isChecking = true;
    try {
      for (let i; (i = this.waiting.findIndex((waiter) => waiter.isReady())) >= 0;) {
        this.waiting.splice(i, 1)[0]!.run();
      }
    } finally {
      this.isChecking = false;
    }
  }
}
