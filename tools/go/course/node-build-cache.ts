/** Reuses the binaries of the course's tests, and the approval of `go vet`, between commands. */
import * as fs from 'node:fs';
import path from 'node:path';
import { cachedFolder, hashOf } from '../build/node-cache.ts';
import type { Toolchain } from '../build/node-toolchain.ts';
import { targetInputs } from '../build/node-build-inputs.ts';
import type { TestSuite } from './node-test-suite.ts';

/** Everything that determines one output of a build. */
export interface CachedStep {
  readonly build: {
    readonly suite: TestSuite;
    readonly variant: string;
    readonly toolchain: Toolchain;
  };
  /** The text that the compiler sees, by path relative to the root of the labs. */
  readonly files: ReadonlyMap<string, string>;
  /** Returns true if a file has changed on disk since `files` was read. */
  readonly isOutdated: () => boolean;
  /** The patched files of Go's library. */
  readonly runtime: ReadonlyMap<string, string>;
  readonly flags: readonly string[];
  /** The folder of the tested package, or the file of a program. */
  readonly target: string;
  /** The file that the step creates. */
  readonly output: string;
  readonly signal: AbortSignal;
}

/** Each edit makes new binaries of several MB, so only this many versions of each are cached. */
const MAX_VERSIONS = 3;

/** Matches the extensions of the files other than Go's that the compiler reads. */
const OTHER_SOURCE = /\.(s|c|cc|cpp|h|syso|pgo)$/i;

/**
 * Creates the step's output from the cache, or else calls `make` and caches its output.
 * @param make returns the compiler's messages if it has failed. A failure is not cached
 */
export async function withBuildCache(
  step: CachedStep,
  make: () => Promise<string | undefined>,
): Promise<string | undefined> {
  const { build, target, output, signal } = step;
  const version = versionOf(step);
  if (version === undefined) return await make();
  const slot = hashOf([build.suite.module.root, build.variant, target, path.basename(output)]);
  let making: Promise<string | undefined> | undefined;
  const folder = await cachedFolder(path.join(slot, version), async (empty) => {
    making = make();
    if ((await making) !== undefined || signal.aborted || step.isOutdated()) return false;
    fs.copyFileSync(output, path.join(empty, 'output'), fs.constants.COPYFILE_FICLONE);
    return true;
    // The build does not need the cache. An error of the build itself is rethrown below.
  }).catch(() => undefined);
  if (folder === undefined) return await (making ?? make());
  if (fs.existsSync(output)) {
    deleteOldVersions(path.dirname(folder));
    return undefined;
  }
  try {
    // Run a copy, because another command may delete this version while the tests start servers.
    fs.mkdirSync(path.dirname(output), { recursive: true });
    fs.copyFileSync(path.join(folder, 'output'), output, fs.constants.COPYFILE_FICLONE);
    return undefined;
  } catch {
    fs.rmSync(folder, { recursive: true, force: true });
    return await make();
  }
}

/** Returns a hash of the step's inputs, or undefined if the compiler may read files beyond them. */
function versionOf(step: CachedStep): string | undefined {
  const { build, files, runtime, flags, target } = step;
  const inputs = targetInputs(build.suite.module, target, files);
  const [paths, texts] = [[...inputs.keys()], [...inputs.values()]];
  const folders = new Set(
    paths.filter((file) => file.endsWith('.go')).map((file) => path.dirname(file)),
  );
  const hasOtherSources = [...folders].some(
    (folder) =>
      fs.existsSync(folder) && fs.readdirSync(folder).some((name) => OTHER_SOURCE.test(name)),
  );
  if (hasOtherSources || texts.some((text) => text.includes('//go:embed'))) return undefined;
  const settings = JSON.stringify([build.toolchain, flags, paths]);
  return hashOf([settings, ...texts, ...runtime.values()]);
}

function deleteOldVersions(slot: string): void {
  const usedMs = (name: string): number =>
    fs.statSync(path.join(slot, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const newestFirst = fs.readdirSync(slot).toSorted((a, b) => usedMs(b) - usedMs(a));
  for (const name of newestFirst.slice(MAX_VERSIONS)) {
    fs.rmSync(path.join(slot, name), { recursive: true, force: true });
  }
}
