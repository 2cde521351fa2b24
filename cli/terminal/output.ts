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

/**
 * The status line of a long command. If stderr is not a terminal, a timer prints the latest status
 * as a plain line, so that the command is not silent during one long step, such as a build.
 */
export class ProgressLine extends StatusLine {
  private text = '';
  private timer: NodeJS.Timeout | undefined;

  /** Starts the timer, which prints `text` until {@link show} replaces it. */
  start(text: string): void {
    this.text = text;
    if (this.isOn) return;
    const printLine = (): void => void process.stderr.write(`running: ${this.text}\n`);
    this.timer ??= setInterval(printLine, PIPED_PROGRESS_MS).unref();
  }

  override show(text: string): void {
    this.text = text;
    super.show(text);
  }

  /** Stops the timer, and clears the line on a terminal. */
  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
    this.clear();
  }
}
