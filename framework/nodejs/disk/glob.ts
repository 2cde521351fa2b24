/** Finds the entries of the simulated disk that match a pattern, as `fs.glob` does. */
import type { Dirent } from 'node:fs';
import { posix } from 'node:path';
import picomatch from 'picomatch';
import { argumentError, requireType } from '../runtime/errors.ts';
import { nameOf } from './arguments.ts';
import { fileSystem } from './file-system.ts';
import { direntOf } from './stats.ts';

interface GlobOptions {
  readonly cwd?: string | URL;
  readonly exclude?: readonly string[] | ((entry: string | Dirent) => boolean);
  readonly maxDepth?: number;
  readonly withFileTypes?: boolean;
}

/** As in Node.js, a wildcard does not match a leading dot, and a leading `!` does not negate. */
const matcherOf = (pattern: string | readonly string[]): ((path: string) => boolean) =>
  picomatch(pattern, { nonegate: true, windows: false });

/** Validates the arguments of `fs.glob`, and returns a function that does the search. */
export function glob(given: unknown, options: GlobOptions = {}): () => (string | Dirent)[] {
  requireType(options, 'options', 'object');
  const patterns: unknown[] = [given].flat();
  if (!patterns.every((pattern) => typeof pattern === 'string'))
    throw argumentError('patterns', 'of type string', given);
  const { cwd = '.', withFileTypes } = options;
  return () => {
    const root = posix.resolve(fileSystem().cwd, nameOf(cwd));
    const found = patterns.flatMap((pattern) => matches(posix.normalize(pattern), root, options));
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
  const isMatch = matcherOf(pattern.replace(/(?<=.)\/$/, ''));
  const isExcluded = exclusionOf(root, options);
  const isRecursive = pattern.includes('**');
  const found: string[] = [];
  const visit = (path: string): void => {
    const resolved = posix.resolve(root, path);
    const kind = files.kindOf(resolved);
    const depth = posix.relative(root, resolved).match(/[^/]+/g)?.length ?? 0;
    if (kind === undefined || depth > maxDepth || isExcluded(path)) return;
    const isWanted = path === '.' ? /^(\*\*|\.)\/?$/.test(pattern) : isMatch(path);
    if (isWanted && (kind === 'directory' || !pattern.endsWith('/'))) found.push(path);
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
function exclusionOf(root: string, options: GlobOptions): (path: string) => boolean {
  const { exclude = [], withFileTypes } = options;
  if (typeof exclude !== 'function') {
    const isMatch = matcherOf(exclude.map((pattern) => posix.resolve(root, pattern)));
    return (path) => isMatch(posix.resolve(root, path));
  }
  // Node.js passes sometimes the name of an entry, and sometimes its path.
  return (path) =>
    path !== '.' &&
    (withFileTypes
      ? exclude(direntAt(root, path))
      : exclude(posix.basename(path)) || exclude(path));
}
