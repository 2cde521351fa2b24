/** The signal of the latest call of {@link onInterrupt}. */
let latest: AbortSignal | undefined;

let lastSignal: NodeJS.Signals | undefined;

/** Returns true if the user has interrupted the command, and false if a supervisor is ending it. */
export function wasCtrlC(): boolean {
  return lastSignal === 'SIGINT';
}

/**
 * Returns a signal that the first Ctrl-C aborts. The command then saves and prints its results so
 * far, and exits with 130. A second Ctrl-C exits immediately.
 */
export function onInterrupt(): AbortSignal {
  const controller = new AbortController();
  const interrupt = (signal: NodeJS.Signals): void => {
    lastSignal = signal;
    if (controller.signal.aborted) process.exit(130);
    controller.abort();
  };
  process.on('SIGINT', interrupt);
  process.on('SIGTERM', interrupt);
  // Go's processes have their own process groups, so only the exit handlers end them when the
  // terminal is closed. `process.exit` would crash, because Node tries to restore the terminal.
  process.once('SIGHUP', () => {
    process.emit('exit', 129);
    process.kill(process.pid, 'SIGHUP');
  });
  latest = controller.signal;
  return controller.signal;
}

/** Prints what Ctrl-C has cut off. Prints nothing if `--bail` or an edit has ended the work. */
export function printInterruption(text: string): void {
  // On a terminal, first erase the ^C that it has echoed.
  const erase = process.stderr.isTTY ? '\r\u001b[2K' : '';
  if (latest?.aborted === true) process.stderr.write(`${erase}${text}\n`);
}
