/** Path functions for slash-separated paths, which behave the same on every host system. */

/** Returns the normalized absolute form of `file`, which may be relative to `directory`. */
export function resolvePath(directory: string, file: string): string {
  const parts: string[] = [];
  for (const part of (file.startsWith('/') ? file : `${directory}/${file}`).split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

/** Returns a normalized path without its last element. */
export function dirname(file: string): string {
  const slash = file.lastIndexOf('/');
  return slash === -1 ? '.' : file.slice(0, Math.max(1, slash));
}

/** Returns the last element of a normalized path. */
export function basename(file: string): string {
  return file.slice(file.lastIndexOf('/') + 1);
}
