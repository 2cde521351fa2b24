import { statSync, watch } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodeOfError, isUsage, UsageError } from '../../terminal/errors.ts';

/** Time to wait after a change, in ms, because editors write a file in several steps. */
const SETTLE_MS = 100;

/** Ignores hidden files, which include Faultlab's own output, and node_modules. */
const IGNORED = /(^|[\\/])(\.[^\\/]+|node_modules)([\\/]|$)/;

/** Watches folders, or the folders of given files, for changes. */
export class FileWatch {
  private readonly signal: AbortSignal;
  private hasChanged = false;
  private wake = (): void => {};

  /** @param signal stops watching when it is aborted */
  constructor(paths: readonly string[], signal: AbortSignal) {
    this.signal = signal;
    signal.addEventListener('abort', () => this.wake(), { once: true });
    const folders = paths.map((path) => (statSync(path).isDirectory() ? path : dirname(path)));
    for (const folder of new Set(folders)) {
      watch(folder, { recursive: true, signal }, (_event, name) => {
        if (name === null || IGNORED.test(name)) return;
        this.hasChanged = true;
        this.wake();
      });
    }
  }

  /** Resolves once something has changed since the last call, or the signal is aborted. */
  async change(): Promise<void> {
    if (!this.hasChanged && !this.signal.aborted) {
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
    if (!this.signal.aborted) await sleep(SETTLE_MS);
    this.hasChanged = false;
  }
}

/** Runs a command now and after each change of the files, and returns its last exit code. */
export async function repeatOnChange(
  files: readonly string[],
  interrupted: AbortSignal,
  run: () => Promise<number>,
): Promise<number> {
  const ended = new AbortController();
  const changes = new FileWatch(files, AbortSignal.any([interrupted, ended.signal]));
  for (;;) {
    // Keep watching after a load error, because the user is probably about to fix it.
    const exitCode = await run().catch((error: unknown) => {
      if (!isUsage(error) || error instanceof UsageError) {
        ended.abort();
        throw error;
      }
      process.stderr.write(`${error.message}\n`);
      return exitCodeOfError(error);
    });
    if (interrupted.aborted) return exitCode;
    process.stderr.write(`Waiting for a change in ${files.join(', ')} (press Ctrl-C to stop)\n`);
    await changes.change();
    if (interrupted.aborted) return exitCode;
  }
}
