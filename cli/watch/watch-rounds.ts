/** The loop of `--watch`, which repeats a command after each change of the user's files. */
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { findRoots } from '../../tools/go/build/node-module.ts';
import { isGoCode } from '../../tools/go/wasm/node-loader.ts';
import { reportEdit } from '../../framework/loader/user-code/node-inputs.ts';
import { userFile } from '../../framework/loader/user-code/node-user-code.ts';
import { clean, visible } from '../../framework/report/fold.ts';
import { isUsage, UsageError } from '../../framework/common/usage-error.ts';
import { exitCodeOfError } from '../../framework/definitions/judge/exit-code.ts';
import { watchClone } from './clone-watch.ts';
import { FileWatch } from './file-watch.ts';
import { setIdle, stopProgress } from '../terminal/progress.ts';

/** Displays the state of the loop between two rounds. */
export interface WatchScreen {
  /** Called before each round but the first. It must remove or disown the previous results. */
  restart(changed: readonly string[]): void;
  /** Called if a round could not load the code. */
  error(message: string): void;
  /** Called when a round has ended and its results are current. */
  wait(): void;
}

/** Clears a terminal before each new round, and prints the state of the loop on stderr. */
export const plainScreen: WatchScreen = {
  restart([first = '', ...others]) {
    if (process.stdout.isTTY) process.stdout.write('\u001b[2J\u001b[H');
    const rest = others.length === 0 ? 'has' : `and ${others.length} more have`;
    process.stderr.write(
      `Starting again, because ${clean(relative('.', first))} ${rest} changed\n`,
    );
  },
  error: (message) => void process.stderr.write(`${visible(message)}\n`),
  wait: () => void process.stderr.write('Waiting for a change (press Ctrl-C to stop)\n'),
};

/** Returns the arguments that are paths. A part of a Go solution stands for its whole module. */
export function watchedPaths(args: readonly (string | undefined)[]): string[] {
  return args
    .flatMap((arg) => (arg === undefined ? [] : userFile(arg)))
    .filter((path) => existsSync(path))
    .flatMap((path) => [path, ...(isGoCode(path) ? findRoots(path) : [])]);
}

/**
 * Runs a round now and after each change, until Ctrl-C, and returns the last round's exit code.
 * @param paths files and folders to watch, in addition to all files that the rounds load
 * @param round gets a signal that Ctrl-C aborts, and also a change that outdates the round
 * @throws UsageError if the first round rejects the command's arguments
 */
export async function watchRounds(
  paths: readonly string[],
  interrupted: AbortSignal,
  round: (outdated: AbortSignal) => Promise<number>,
  screen: WatchScreen = plainScreen,
): Promise<number> {
  const watch = (ended: AbortSignal): Promise<number> => watchFiles(paths, ended, round, screen);
  return await watchClone(watch, interrupted, plainScreen.restart);
}

async function watchFiles(
  paths: readonly string[],
  interrupted: AbortSignal,
  round: (outdated: AbortSignal) => Promise<number>,
  screen: WatchScreen,
): Promise<number> {
  const ended = new AbortController();
  const files = new FileWatch(watchedPaths(paths), AbortSignal.any([interrupted, ended.signal]));
  try {
    for (let isFirst = true; ; isFirst = false) {
      // This includes the first round, because packs are loaded before their files are watched.
      reportEdit();
      const outdated = new AbortController();
      const change = files.change().finally(() => outdated.abort());
      setIdle(false);
      const exitCode = await round(outdated.signal)
        .finally(() => {
          stopProgress();
          setIdle(true);
        })
        .catch((error: unknown) => {
          if (!canBeFixedByEdit(error, isFirst)) throw error;
          screen.error(error.message);
          return exitCodeOfError(error);
        });
      if (!outdated.signal.aborted) screen.wait();
      const changed = await change;
      if (interrupted.aborted) return exitCode;
      screen.restart(changed);
    }
  } finally {
    ended.abort();
  }
}

function canBeFixedByEdit(error: unknown, isFirstRound: boolean): error is Error {
  // Arguments that were valid at first have become invalid through an edit, such as a checkout.
  if (error instanceof UsageError) return !isFirstRound;
  return isUsage(error) || (error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT';
}
