/** Makes a test that imports a clone's dist/ run the clone's sources as they are now. */
import { performance } from 'node:perf_hooks';
import { statSync } from 'node:fs';
import type * as inspector from 'node:inspector';
import { createRequire } from 'node:module';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { updateBuild } from '../../../framework/common/node-clone.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';

/**
 * Builds the library if it is out of date. The labs are loaded on demand, so they are usually
 * replaced in time.
 * @returns the reason why this thread cannot run the current sources, or undefined if it can
 */
export function updateLibrary(): string | undefined {
  if (!import.meta.url.endsWith('.js')) return undefined;
  try {
    const record = updateBuild('library');
    if (record === undefined || record.builtMs < startedMs()) return undefined;
  } catch (error) {
    return (error as Error).message;
  }
  const replaced = loadedFiles().find(
    (file) => (statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? Infinity) > startedMs(),
  );
  return replaced && `${replaced} was rebuilt after this test had loaded it; run the test again`;
}

/** Returns the time at which this thread started. `timeOrigin` is that of its process. */
function startedMs(): number {
  const { idle, active } = performance.eventLoopUtilization();
  return performance.timeOrigin + (active === 0 ? 0 : performance.now() - idle - active);
}

/** Returns the files of dist/ that this thread has compiled, even if they have not run yet. */
function loadedFiles(): string[] {
  const { Session } = createRequire(import.meta.url)('node:inspector') as typeof inspector;
  const session = new Session();
  const files: string[] = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url } }) => {
    files.push(url.startsWith('file:') ? fileURLToPath(url) : url);
  });
  session.post('Debugger.enable');
  session.disconnect();
  const dist = packageFile('dist') + sep;
  return files.filter((file) => file.startsWith(dist));
}
