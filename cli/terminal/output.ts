import { toJson } from '../../report/export/json.ts';

/** Prints a line of results to stdout. Progress and warnings go to stderr instead. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function printJson(value: unknown): void {
  process.stdout.write(`${toJson(value)}\n`);
}

/** Returns the width for wrapping prose: the terminal's width, but at most 100 columns. */
export function textWidth(): number {
  return Math.min(process.stdout.columns ?? 100, 100);
}

/**
 * Returns the width for traces and tables: the terminal's width, or else `$COLUMNS`, or else 100.
 */
export function pageWidth(): number {
  const columns = process.stdout.columns ?? Number(process.env['COLUMNS'] ?? 100);
  return Number.isInteger(columns) && columns > 0 ? Math.min(Math.max(columns, 60), 240) : 100;
}

/** A progress line on stderr that is overwritten in place, if stderr is a terminal. */
export class StatusLine {
  protected readonly isOn: boolean = process.stderr.isTTY;
  private lastMs = 0;

  /** Updates the line at most ten times per second, because a terminal is slower than a run. */
  show(text: string): void {
    if (!this.isOn || performance.now() - this.lastMs < 100) return;
    this.lastMs = performance.now();
    const width = (process.stderr.columns ?? 80) - 1;
    process.stderr.write(`\r\u001b[2K${text.slice(0, width)}`);
  }

  clear(): void {
    if (this.isOn && this.lastMs > 0) process.stderr.write('\r\u001b[2K');
  }
}

/** The time between two progress lines of a long command whose stderr is not a terminal, in ms. */
const PIPED_PROGRESS_MS = 10_000;

/** The time between two updates of a terminal's progress line during one long step, in ms. */
const REDRAW_MS = 1000;

/**
 * The status line of a long command. A timer repeats the latest status with its age, so that the
 * command is not silent during one long step, such as a build or a stuck run. If stderr is not a
 * terminal, the timer prints plain lines.
 */
export class ProgressLine extends StatusLine {
  private text = '';
  private sinceMs = 0;
  /** True once {@link show} has been called. Until then the caller need not clear the line. */
  private isShown = false;
  private timer: NodeJS.Timeout | undefined;

  /** Starts the timer, which prints `text` until {@link show} replaces it. */
  start(text: string): void {
    this.text = text;
    this.sinceMs = performance.now();
    this.isShown = false;
    const periodMs = this.isOn ? REDRAW_MS : PIPED_PROGRESS_MS;
    this.timer ??= setInterval(() => this.repeat(), periodMs).unref();
  }

  override show(text: string): void {
    this.text = text;
    this.sinceMs = performance.now();
    this.isShown = true;
    super.show(text);
  }

  private repeat(): void {
    const seconds = Math.round((performance.now() - this.sinceMs) / 1000);
    const line = seconds > 1 ? `${this.text} (for ${seconds} s)` : this.text;
    if (!this.isOn) process.stderr.write(`running: ${line}\n`);
    else if (this.isShown) super.show(line);
  }

  /** Stops the timer, and clears the line on a terminal. */
  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
    this.clear();
  }
}
