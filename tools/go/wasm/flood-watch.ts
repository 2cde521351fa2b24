/**
 * Ends a run whose Go code prints in a loop that does not wait. Such a run is valid, because the
 * loop is preempted, but it takes minutes and its trace does not fit into a page.
 */

let maxLinesPerSecond = Infinity;

/** Limits the lines that each Go process of this thread may print per virtual second. */
export function limitGoOutput(lines: number): void {
  maxLinesPerSecond = lines;
}

/** Returns the limit that {@link limitGoOutput} has set. Default: Infinity. */
export function goOutputLimit(): number {
  return maxLinesPerSecond;
}

/** Counts the output of one process. */
export class FloodWatch {
  private second = 0;
  private lines = 0;

  /** @throws Error if the process has exceeded the limit in the current second */
  count(printed: readonly string[], elapsedNs: number): void {
    const second = Math.floor(elapsedNs / 1e9);
    this.lines = (second === this.second ? this.lines : 0) + printed.length;
    this.second = second;
    if (this.lines <= maxLinesPerSecond) return;
    const error = new Error(
      `the program printed more than ${maxLinesPerSecond} lines in one simulated second, which ` +
        `suggests a loop that does not wait. One of them is: ${printed[0]!.slice(0, 200)}`,
    );
    // Drop the JavaScript stack, because it says nothing about the Go code.
    error.stack = error.message;
    throw error;
  }
}
