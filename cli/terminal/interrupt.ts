/**
 * Returns a signal that the first Ctrl-C aborts. The command then saves and prints its results so
 * far, and exits with 130. A second Ctrl-C exits immediately.
 */
export function onInterrupt(): AbortSignal {
  const controller = new AbortController();
  const interrupt = (): void => {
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
  return controller.signal;
}
