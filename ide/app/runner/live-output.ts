/** Sends a run's output while it is printed, so that it survives the end of the worker or tab. */
import { consoleText } from '../../../harness/run/traced-console.ts';
import { MAX_LIVE_LINES, type LiveLine } from '../reports.ts';

/** Formatting and sending are slow, so only `MAX_LIVE_LINES` are sent per interval, in ms. */
const INTERVAL_MS = 250;

/** The page stores the lines, so a longer one is cut, in characters. */
const MAX_LENGTH = 300;

export class LiveOutput {
  private readonly send: (line: LiveLine) => void;
  private readonly now: () => number;
  /** Undefined unless a run is followed. */
  private counts: { printed: number; sent: number; sinceMs: number } | undefined;
  private node = '';
  private timeUs = 0;

  /** @param now returns the wall-clock time in ms */
  constructor(send: (line: LiveLine) => void, now: () => number) {
    this.send = send;
    this.now = now;
  }

  /** Sends what `run` prints. All other output is dropped. */
  async during<T>(run: () => Promise<T>): Promise<T> {
    this.counts = { printed: 0, sent: 0, sinceMs: this.now() };
    try {
      return await run();
    } finally {
      this.counts = undefined;
    }
  }

  /** Sets the node and the virtual time of the following lines. */
  enter(node: string, timeUs: number): void {
    this.node = node;
    this.timeUs = timeUs;
  }

  print(args: readonly unknown[]): void {
    const { counts, node, timeUs } = this;
    if (counts === undefined) return;
    const [number, nowMs] = [++counts.printed, this.now()];
    if (nowMs - counts.sinceMs >= INTERVAL_MS) Object.assign(counts, { sent: 0, sinceMs: nowMs });
    if (++counts.sent > MAX_LIVE_LINES) return;
    const whole = consoleText(args);
    const text = whole.length > MAX_LENGTH ? `${whole.slice(0, MAX_LENGTH)}…` : whole;
    this.send({ number, node, timeUs, text });
  }
}
