/** Resolves the paths that a test passes, so that it can be started from any folder. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fromHere, projectOf } from '../../../framework/loader/load/node-code-paths.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/**
 * Returns the places that a path may mean, in order of preference: in the project of the calling
 * file, in the working directory, and next to the calling file. They need not exist.
 */
export function candidatePaths(path: string | URL, caller: string | undefined): string[] {
  if (typeof path !== 'string') return [fileURLToPath(path)];
  const isUsers = caller !== undefined && !caller.includes('node_modules');
  const bases = isUsers ? [projectOf(caller) ?? '.', '.', dirname(caller)] : ['.'];
  const places = new Set(bases.map((base) => resolve(base, path)));
  return Array.from(places, (place) => (place === resolve(path) ? path : fromHere(place)));
}

/** Returns the first of {@link candidatePaths} that exists, and warns if another exists too. */
export function findPath(path: string | URL, caller: string | undefined): string {
  const candidates = candidatePaths(path, caller);
  const [found = candidates[0]!, other] = candidates.filter((place) => existsSync(place));
  if (other !== undefined) {
    warnOnce(
      `"${String(path)}" is taken to mean ${resolve(found)}, not ${resolve(other)}. ` +
        'To choose, pass new URL(path, import.meta.url).',
    );
  }
  return found;
}
