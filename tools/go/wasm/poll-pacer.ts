/** The number of distinct recent calls that are remembered. A polling loop may alternate calls. */
const MAX_RECENT_CALLS = 4;

/** A process counts as polling after this many calls in a row that repeat a recent one. */
const MIN_REPEATS = 50;

/** The minimum time between two replies to a process that is polling, in ms. */
const POLL_INTERVAL_MS = 25;

/**
 * Slows down a worker of lab 1 that asks for a task in a loop without sleeping. On a real machine
 * such a loop is limited only by the CPU. Simulating all of its calls can take minutes, and shows
 * nothing new as long as the requests and the replies stay the same.
 */
export class PollPacer {
  private recent: string[] = [];
  private repeats = 0;
  private lastReplyMs = -Infinity;

  /**
   * Records a finished call, and returns how many ms its reply should be delayed.
   * @param call a string that identifies the method, the arguments and the reply
   */
  delayMs(call: string, nowMs: number): number {
    if (this.recent.includes(call)) this.repeats++;
    else {
      this.repeats = 0;
      this.recent = [call, ...this.recent].slice(0, MAX_RECENT_CALLS);
    }
    const dueMs = this.repeats < MIN_REPEATS ? nowMs : this.lastReplyMs + POLL_INTERVAL_MS;
    this.lastReplyMs = Math.max(nowMs, Math.min(dueMs, nowMs + POLL_INTERVAL_MS));
    return Math.round(this.lastReplyMs - nowMs);
  }
}
