/** Sends a run's output and position at once, so that they survive the end of the worker or tab. */
import { MAX_LIVE_LINES, type LiveEvent } from '../reports.ts';
import { followStatements } from './loop-guard.ts';

/** Formatting and sending are slow, so only `MAX_LIVE_LINES` are sent per interval, in ms. */
const INTERVAL_MS = 250;

/** The page stores the lines, so a longer one is cut, in characters. */
const MAX_LENGTH = 300;

export class LiveOutput {
  private readonly send: (event: LiveEvent) => void;
  private readonly now: () => number;
  /** Undefined unless a run is followed. */
  private counts: { printed: number; sent: number; sinceMs: number } | undefined;
  private node = '';
  private timeUs = 0;

  /** @param now returns the wall-clock time in ms */
  constructor(send: (event: LiveEvent) => void, now: () => number) {
    this.send = send;
    this.now = now;
  }

  /** Sends what `run` prints, and where it is. All other output is dropped. */
  async during<T>(run: () => Promise<T>): Promise<T> {
    this.counts = { printed: 0, sent: 0, sinceMs: this.now() };
    try {
      return await followStatements(
        (at) => this.send({ at, node: this.node, timeUs: this.timeUs }),
        run,
      );
    } finally {
      this.counts = undefined;
    }
  }

  /** Sets the node and the virtual time of the following lines. */
  enter(node: string, timeUs: number): void {
    this.node = node;
    this.timeUs = timeUs;
  }

  /** @param text is called only if its lines are sent */
  print(text: string | (() => string | readonly string[])): void {
    const { counts, node, timeUs } = this;
    if (counts === undefined) return;
    const nowMs = this.now();
    if (nowMs - counts.sinceMs >= INTERVAL_MS) Object.assign(counts, { sent: 0, sinceMs: nowMs });
    if (counts.sent >= MAX_LIVE_LINES) return void counts.printed++;
    for (const whole of [typeof text === 'function' ? text() : text].flat().map(String)) {
      const short = whole.length > MAX_LENGTH ? `${whole.slice(0, MAX_LENGTH)}…` : whole;
      counts.sent++;
      this.send({ number: ++counts.printed, node, timeUs, text: short });
    }
  }
}
