/**
 * Shows what a command is doing, on stderr. Once a terminal has received no output for a second, it
 * gets one line, which any further output erases. A pipe gets the status of a {@link ProgressLine}
 * at long intervals.
 */
import { fstatSync } from 'node:fs';

/** A terminal shows the progress once the command has been silent for this long, in ms. */
const SILENCE_MS = 1000;

/** The time between two updates of a terminal's line, in ms. */
const REDRAW_MS = 100;

/** The time between two progress lines of a long command whose stderr is not a terminal, in ms. */
const PIPED_PROGRESS_MS = 5000;

/** The text of a progress line. A function is called again whenever the line is repeated. */
type Status = string | (() => string);

interface Step {
  readonly text: Status;
  readonly sinceMs: number;
}

/** The steps in progress, the outermost first. They are shown unless the command has a status. */
let steps: Step[] = [];

/** The status of the progress line that was shown last. A command shows one line at a time. */
let status: (Step & { readonly owner: ProgressLine }) | undefined;

/** Replaces any other text, during a step that reports its own progress. */
let overriding: string | undefined;

/** How far a slow run had come at some time. */
let slowRun: { readonly text: string; readonly atMs: number } | undefined;

let pipeTimer: NodeJS.Timeout | undefined;

const terminal = {
  /** True while the command waits for the user, or another program has the terminal. */
  isIdle: false,
  /** False after output that has not ended its line, such as the dots of a reporter. */
  isAtLineStart: true,
  writtenMs: 0,
  drawnMs: 0,
  /** The progress line, or `''` if none is on the screen. */
  line: '',
  write: (text: string): unknown => process.stderr.write(text),
};

/**
 * Starts to show progress if stderr is a terminal. It intercepts all output, so that no caller has
 * to erase the line first.
 * @param activity the text for the time in which nothing more exact is known
 * @param isPiped true if stdout is a pipe, whose reader, such as `tee`, may print on the terminal
 */
export function watchTerminal(activity: string, isPiped?: boolean): void {
  if (!process.stderr.isTTY) return;
  const mayReachTerminal = isPiped ?? fstatSync(1).isFIFO();
  steps = [{ text: activity, sinceMs: performance.now() }];
  terminal.write = process.stderr.write.bind(process.stderr);
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream) as (...args: unknown[]) => boolean;
    stream.write = (output: string | Uint8Array, ...rest: unknown[]): boolean => {
      erase();
      if ((stream.isTTY || mayReachTerminal) && output.length > 0) {
        terminal.writtenMs = performance.now();
        terminal.isAtLineStart = output.at(-1) === '\n' || output.at(-1) === '\n'.charCodeAt(0);
      }
      return write(output, ...rest);
    };
  }
  setInterval(draw, REDRAW_MS).unref();
  process.once('exit', erase);
}

/** A terminal shows no progress while the command is idle, as it is at a prompt. */
export function setIdle(isIdle: boolean): void {
  erase();
  terminal.isIdle = isIdle;
  terminal.writtenMs = performance.now();
  steps = steps.map((step, i) => (i === 0 ? { ...step, sinceMs: terminal.writtenMs } : step));
}

/** Names a step of the command until its work has settled, and returns the result. */
export async function during<T>(text: string, work: Promise<T>): Promise<T> {
  const step = { text, sinceMs: performance.now() };
  steps.push(step);
  try {
    return await work;
  } finally {
    steps = steps.filter((one) => one !== step);
    slowRun = undefined;
  }
}

/** Shows the progress of a long step that the command does not know about. Undefined ends it. */
export function overrideProgress(text: string | undefined): void {
  overriding = text;
  if (text === undefined) spareLine.stop();
  else if (status === undefined) spareLine.show(text);
}

/** Says how far a slow run has come. A terminal shows that if it has had no other news. */
export function showSlowRun(text: string): void {
  if (process.stderr.isTTY) slowRun = { text, atMs: performance.now() };
  else process.stderr.write(`running: ${text}\n`);
}

/** Ends the status of the current progress line, for example after an error. */
export function stopProgress(): void {
  clearInterval(pipeTimer);
  status = undefined;
}

/** The status of a long command. It is repeated with its age during one long step. */
export class ProgressLine {
  show(text: Status): void {
    if (status?.owner !== this) {
      stopProgress();
      const print = (): unknown => process.stderr.write(`running: ${currentText()}\n`);
      if (!process.stderr.isTTY) pipeTimer = setInterval(print, PIPED_PROGRESS_MS).unref();
    }
    status = { text, sinceMs: performance.now(), owner: this };
    // A timer does not fire during a synchronous step, such as the search for a linearization.
    draw();
  }

  stop(): void {
    if (status?.owner === this) stopProgress();
  }
}

/** The line that shows {@link overriding} if the command has none. */
const spareLine = new ProgressLine();

function currentText(): string {
  const nowMs = performance.now();
  const { text = '', sinceMs = nowMs } = status ?? steps.at(-1) ?? {};
  const own = overriding ?? (typeof text === 'string' ? text : text());
  if (
    slowRun !== undefined &&
    nowMs - slowRun.atMs < 2 * SILENCE_MS &&
    nowMs - sinceMs > SILENCE_MS
  )
    return status === undefined ? `${own}: ${slowRun.text}` : slowRun.text;
  const seconds = Math.round((nowMs - sinceMs) / 1000);
  return own + (seconds > 1 ? ` (for ${seconds} s)` : '');
}

function draw(): void {
  const nowMs = performance.now();
  const isDue = nowMs - terminal.writtenMs >= SILENCE_MS && nowMs - terminal.drawnMs >= REDRAW_MS;
  if (!process.stderr.isTTY || terminal.isIdle || !isDue) return;
  const line = currentText().slice(0, (process.stderr.columns || 80) - 1);
  if (line === terminal.line) return;
  Object.assign(terminal, { line, drawnMs: nowMs });
  // After other text, the line must not wrap, and the cursor must return to the end of that text.
  terminal.write(
    terminal.isAtLineStart
      ? `\r\u001b[2K${line}`
      : `\u001b7\u001b[?7l\u001b[K ${line}\u001b[?7h\u001b8`,
  );
}

function erase(): void {
  if (terminal.line !== '') terminal.write(terminal.isAtLineStart ? '\r\u001b[2K' : '\u001b[K');
  terminal.line = '';
}
