import pc from 'picocolors';
import { toJson } from '../../framework/report/export/json.ts';

/** Prints a line of results to stdout. Progress and warnings go to stderr instead. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function printJson(value: unknown): void {
  process.stdout.write(`${toJson(value)}\n`);
}

export function warn(text: string): void {
  process.stderr.write(`${pc.yellow(text)}\n`);
}

const printedNotes = new Set<string>();

/** Prints each note to stderr only once, even if it applies to several scenarios. */
export function printNotes(code: string, remarks: readonly string[]): void {
  for (const remark of remarks) {
    const line = `${code}: ${remark}\n`;
    if (!printedNotes.has(line)) process.stderr.write(line);
    printedNotes.add(line);
  }
}

/** Lets another command in the same process print the same notes. */
export function forgetNotes(): void {
  printedNotes.clear();
}

/** The time between two progress lines of a long command whose stderr is not a terminal, in ms. */
const PIPED_PROGRESS_MS = 10_000;

/** The time between two updates of a terminal's progress line during one long step, in ms. */
const REDRAW_MS = 1000;

/** The timer of the progress line that was shown last. A command shows one line at a time. */
let timer: NodeJS.Timeout | undefined;

/** Stops repeating the current progress line, for example after an error. */
export function stopProgress(): void {
  clearInterval(timer);
  timer = undefined;
}

/** Replaces the text of any progress line, during a step that reports its own progress. */
let overriding: string | undefined;

/** The line that shows {@link overriding} if the command has none. */
let spareLine: ProgressLine | undefined;

/** Shows the progress of a long step that the command does not know about. Undefined ends it. */
export function overrideProgress(text: string | undefined): void {
  overriding = text;
  if (text === undefined) {
    spareLine?.stop();
    spareLine = undefined;
  } else if (timer === undefined) (spareLine = new ProgressLine()).show(text);
}

/** The text of a progress line. A function is called again whenever the line is repeated. */
type Status = string | (() => string);

/**
 * The progress of a long command, on stderr. A terminal overwrites the line in place. A timer
 * repeats the latest status with its age, so that the command is not silent during one long step,
 * such as a build or a stuck run. If stderr is not a terminal, only the timer prints.
 */
export class ProgressLine {
  protected readonly isOn: boolean;
  private text: Status = '';
  private sinceMs = 0;
  private drawnMs = 0;
  /** True once {@link show} has been called. Until then the caller need not clear the line. */
  private isShown = false;
  private ownTimer: NodeJS.Timeout | undefined;

  /** @param mayOverwrite false if the current line of the terminal holds results, such as dots */
  constructor(mayOverwrite: boolean = true) {
    this.isOn = mayOverwrite && process.stderr.isTTY;
  }

  /** Starts the timer, which prints `text` until {@link show} replaces it. */
  start(text: Status): void {
    this.text = text;
    this.sinceMs = performance.now();
    this.isShown = false;
    if (timer !== undefined && timer === this.ownTimer) return;
    stopProgress();
    timer = setInterval(() => this.repeat(), this.isOn ? REDRAW_MS : PIPED_PROGRESS_MS).unref();
    this.ownTimer = timer;
  }

  show(text: Status): void {
    this.start(text);
    this.isShown = true;
    this.draw(this.currentText());
  }

  /** Erases the line on a terminal, so that results can be printed. The timer continues. */
  clear(): void {
    if (this.isOn && this.drawnMs > 0) process.stderr.write('\r\u001b[2K');
  }

  /** Stops the timer, and erases the line on a terminal. */
  stop(): void {
    if (timer === this.ownTimer) stopProgress();
    this.clear();
  }

  private currentText(): string {
    return overriding ?? (typeof this.text === 'string' ? this.text : this.text());
  }

  private repeat(): void {
    const seconds = Math.round((performance.now() - this.sinceMs) / 1000);
    const line = this.currentText() + (seconds > 1 ? ` (for ${seconds} s)` : '');
    if (!this.isOn && !process.stderr.isTTY) process.stderr.write(`running: ${line}\n`);
    else if (this.isShown) this.draw(line);
  }

  /** Updates the line at most ten times per second, because a terminal is slower than a run. */
  private draw(text: string): void {
    if (!this.isOn || performance.now() - this.drawnMs < 100) return;
    this.drawnMs = performance.now();
    const width = (process.stderr.columns ?? 80) - 1;
    process.stderr.write(`\r\u001b[2K${text.slice(0, width)}`);
  }
}
