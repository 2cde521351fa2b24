/**
 * Watches the files that a user's code consists of, by comparing their metadata periodically.
 *
 * The operating system's events belong to an inode and not to a path. With `fs.watch` and with
 * chokidar, they stop when a parent folder is replaced by a rename, or a link gets a new target.
 * Polling has no such cases, and a solution has few enough files for it.
 */
import { readdirSync, statSync, type Dirent, type Stats } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { onInputs } from '../../framework/loader/user-code/node-inputs.ts';

/** The minimum time between two scans, in ms. */
const POLL_MS = 100;

/** Scans become less frequent if they would take more than this share of the time. */
const MAX_LOAD = 0.02;

/** The time for which files must stay the same, in ms. Editors and git write in several steps. */
const SETTLE_MS = 40;

/** Matches hidden entries, which include Faultlab's own output, and installed packages. */
const IGNORED = /^(\..*|node_modules)$/;

const SOURCE = /(\.(go|[cm]?[jt]sx?)|^go\.(mod|sum)|^faultlab\.json)$/i;

/** The version of a path that does not exist or cannot be read. */
const MISSING = 'missing';

/**
 * Watches the given files, the source files in the given folders, and every file that a loader
 * reports as an input, such as an imported module.
 */
export class FileWatch {
  private readonly roots: readonly string[];
  private readonly signal: AbortSignal;
  /** The version of each file at the last scan. Files stay, as a failed build lists only some. */
  private readonly versions = new Map<string, string>();
  /** The time of the last change that was returned. The code has been read since then. */
  private sinceMs = Date.now();
  private pollMs = POLL_MS;

  /** @param signal stops watching when it is aborted */
  constructor(paths: readonly string[], signal: AbortSignal) {
    this.roots = [...new Set(paths.map((path) => resolve(path)))];
    this.signal = signal;
    this.scan();
    const stop = onInputs((inputs) => inputs.forEach((input) => this.addInput(input)));
    signal.addEventListener('abort', stop, { once: true });
  }

  /** Resolves to the files that have changed since the last call, or to none after an abort. */
  async change(): Promise<string[]> {
    const changed = new Set<string>();
    for (;;) {
      const waitMs = changed.size === 0 ? this.pollMs : SETTLE_MS;
      await sleep(waitMs, undefined, { signal: this.signal }).catch(() => {});
      if (this.signal.aborted) return [];
      const found = this.scan();
      if (found.length === 0 && changed.size > 0) break;
      for (const file of found) changed.add(file);
    }
    this.sinceMs = Date.now();
    return [...changed];
  }

  private addInput(file: string): void {
    if (this.versions.has(file)) return;
    const stats = statOf(file);
    // A loader reports a file after reading it, so it may have missed a recent save.
    const isRecent = stats !== undefined && Math.floor(stats.ctimeMs) > this.sinceMs;
    this.versions.set(file, isRecent ? 'unknown' : versionOf(stats));
  }

  /** Returns the files that were saved, added or removed since the last scan. */
  private scan(): string[] {
    const startedMs = performance.now();
    const listed = this.roots.flatMap((root) => {
      const stats = statOf(root);
      if (stats === undefined) return [];
      return stats.isDirectory() ? sourcesBelow(root) : [root];
    });
    const changed: string[] = [];
    for (const file of new Set([...listed, ...this.versions.keys()])) {
      const version = versionOf(statOf(file));
      if (version !== (this.versions.get(file) ?? MISSING)) changed.push(file);
      this.versions.set(file, version);
    }
    // Grow gradually, so that one scan that a busy machine has delayed causes no long pause.
    const affordableMs = (performance.now() - startedMs) / MAX_LOAD;
    this.pollMs = Math.max(POLL_MS, Math.min(affordableMs, 2 * this.pollMs));
    return changed;
  }
}

function versionOf(stats: Stats | undefined): string {
  if (stats === undefined) return MISSING;
  return [stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs].join();
}

function sourcesBelow(folder: string): string[] {
  return entriesOf(folder).flatMap((entry) => {
    if (IGNORED.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesBelow(join(folder, entry.name));
    return SOURCE.test(entry.name) ? [join(folder, entry.name)] : [];
  });
}

/** Returns no entries for a folder that has just been removed, or that the user may not read. */
function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
