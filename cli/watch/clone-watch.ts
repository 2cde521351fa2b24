/**
 * Extends `--watch` to the sources of a clone. A process cannot replace its own code, so after an
 * edit the first process runs each new build of the command as its child.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cloneBuild, type CloneBuild } from '../../framework/common/node-clone.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { FileWatch } from './file-watch.ts';

/** The time between two scans of the command's sources, in ms. There are about 2,000 of them. */
const POLL_MS = 700;

/** The environment variable that marks a child, which leaves the clone's sources to its parent. */
const IS_CHILD = 'FAULTLAB_WATCH_CHILD';

/** Runs until its signal is aborted, and returns an exit code. */
type Watch = (ended: AbortSignal) => Promise<number>;

/**
 * Runs `watch`, and restarts the whole command after each edit of a clone's sources.
 * @param onRestart receives the edited files
 */
export async function watchClone(
  watch: Watch,
  interrupted: AbortSignal,
  onRestart: (changed: readonly string[]) => void,
): Promise<number> {
  const build = cloneBuild();
  if (build === undefined) return await watch(interrupted);
  if (process.env[IS_CHILD] !== undefined) return await watchAsChild(watch, interrupted);
  const ended = new AbortController();
  const edits = editsOf(build, AbortSignal.any([interrupted, ended.signal]));
  try {
    let edit = edits.next();
    let changed: string[] = [];
    for (let run = watch; ; run = runChild) {
      const outdated = new AbortController();
      void edit.finally(() => outdated.abort());
      // A failed build does not list its inputs, so also watch the folders of the last edit.
      const folders = new FileWatch(changed.map(dirname), outdated.signal);
      const exitCode = await run(outdated.signal);
      changed = await folders.change();
      if (outdated.signal.aborted) {
        changed = (await edit).value?.map(packageFile) ?? [];
        edit = edits.next();
      }
      if (interrupted.aborted) return exitCode;
      onRestart(changed);
    }
  } finally {
    ended.abort();
  }
}

/** Yields the command's sources whose content has changed, until `signal` is aborted. */
async function* editsOf(
  build: CloneBuild,
  signal: AbortSignal,
): AsyncGenerator<string[], undefined> {
  let known = build.readRecord('command')?.inputs ?? [];
  while (await sleep(POLL_MS, true, { signal }).catch(() => false)) {
    // A later build may have read more files.
    const files = new Set(known.map(([file]) => file));
    const added = build.readRecord('command')?.inputs.filter(([file]) => !files.has(file)) ?? [];
    const { inputs, changed } = build.compareInputs([...known, ...added]);
    known = inputs;
    if (changed.length > 0) yield changed;
  }
  return undefined;
}

async function runChild(ended: AbortSignal): Promise<number> {
  const env = { ...process.env, [IS_CHILD]: '1' };
  const child = fork(packageFile('cli/faultlab.js'), process.argv.slice(2), { env });
  // A signal would count as a second Ctrl-C if the child has also received the terminal's.
  ended.addEventListener('abort', () => child.connected && child.disconnect());
  await once(child, 'exit');
  return child.exitCode ?? ExitCode.interrupted;
}

async function watchAsChild(watch: Watch, interrupted: AbortSignal): Promise<number> {
  if (!process.connected) return ExitCode.interrupted;
  const dismissed = new AbortController();
  process.once('disconnect', () => dismissed.abort());
  process.channel?.unref();
  return await watch(AbortSignal.any([interrupted, dismissed.signal]));
}
