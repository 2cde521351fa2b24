/** Finds the entries of the simulated disk that match a pattern, as `fs.glob` does. */
import type { Dirent } from 'node:fs';
import { posix } from 'node:path';
import { argumentError, requireType } from '../runtime/errors.ts';
import { nameOf } from './arguments.ts';
import { fileSystem, type Kind } from './file-system.ts';
import { direntOf } from './stats.ts';

interface GlobOptions {
  readonly cwd?: string | URL;
  readonly exclude?: readonly string[] | ((entry: string | Dirent) => boolean);
  readonly maxDepth?: number;
  readonly withFileTypes?: boolean;
}

// Node.js loads its matcher on first use, which calls `Math.random`. If that happened in a run, by
// `fs.glob` or `path.matchesGlob`, the run would draw other random numbers than its repetition.
posix.matchesGlob('', '');

/** Returns true if a path matches. A pattern such as `src/**` also matches the folder itself. */
function isMatch(path: string, pattern: string, kind: Kind): boolean {
  const names = kind === 'directory' ? [path, `${path}/`] : [path];
  return names.some((name) => posix.matchesGlob(name, pattern));
}

/** Validates the arguments of `fs.glob`, and returns a function that does the search. */
export function glob(given: unknown, options: GlobOptions = {}): () => (string | Dirent)[] {
  requireType(options, 'options', 'object');
  const patterns: unknown[] = [given].flat();
  if (!patterns.every((pattern) => typeof pattern === 'string'))
    throw argumentError('patterns', 'of type string', given);
  const { cwd = '.', withFileTypes } = options;
  return () => {
    const root = posix.resolve(fileSystem().cwd, nameOf(cwd));
    const found = patterns
      .filter(Boolean)
      .flatMap((pattern) => matches(posix.normalize(pattern), root, options));
    return [...new Set(found)].map((path) => (withFileTypes ? direntAt(root, path) : path));
  };
}

function direntAt(root: string, path: string): Dirent {
  const resolved = posix.resolve(root, path);
  return direntOf(posix.basename(resolved), fileSystem().kindOf(resolved), posix.dirname(resolved));
}

/** Returns the paths that match one pattern, relative to `root` unless the pattern is absolute. */
function matches(pattern: string, root: string, options: GlobOptions): string[] {
  const files = fileSystem();
  const { maxDepth = Infinity } = options;
  const isExcluded = exclusionOf(root, options);
  const isRecursive = pattern.includes('**');
  const found: string[] = [];
  const visit = (path: string): void => {
    const resolved = posix.resolve(root, path);
    const kind = files.kindOf(resolved);
    const depth = posix.relative(root, resolved).match(/[^/]+/g)?.length ?? 0;
    if (kind === undefined || depth > maxDepth || isExcluded(path, kind)) return;
    const isWanted = path === '.' ? /^(\*\*|\.)\/?$/.test(pattern) : isMatch(path, pattern, kind);
    if (isWanted) found.push(path);
    const hasDeeperMatches = isRecursive || slashesIn(path) <= slashesIn(pattern);
    if (kind !== 'directory' || !hasDeeperMatches) return;
    for (const name of files.list(resolved)) visit(posix.join(path, name));
  };
  // The search starts in the last folder before the first special character.
  const [start = '.'] = /^[^*?[{(]*\//.exec(pattern) ?? [];
  visit(start.replace(/(?<=.)\/$/, ''));
  return found;
}

const slashesIn = (path: string): number => path.split('/').length - 1;

/** Returns a function that returns true for a path that the search must skip, with its contents. */
function exclusionOf(root: string, options: GlobOptions): (path: string, kind: Kind) => boolean {
  const { exclude = [], withFileTypes } = options;
  if (typeof exclude !== 'function') {
    const patterns = exclude.map((pattern) => posix.resolve(root, pattern));
    return (path, kind) => patterns.some((one) => isMatch(posix.resolve(root, path), one, kind));
  }
  // Node.js passes sometimes the name of an entry, and sometimes its path.
  return (path) =>
    path !== '.' &&
    (withFileTypes
      ? exclude(direntAt(root, path))
      : exclude(posix.basename(path)) || exclude(path));
}
