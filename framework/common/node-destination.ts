import { lstatSync, readlinkSync, realpathSync, statSync, type Stats } from 'node:fs';
import { basename, dirname, isAbsolute, join, sep } from 'node:path';

/** The place that receives what is written to a path. */
export type Destination =
  /** A regular file or a folder, without links. `stats` is undefined if it does not exist yet. */
  | { readonly kind: 'entry'; readonly path: string; readonly stats: Stats | undefined }
  /** A device or a named pipe. */
  | { readonly kind: 'device'; readonly path: string }
  /** A file that this process has open, such as its standard output. */
  | { readonly kind: 'descriptor'; readonly descriptor: number };

/** Matches the folders that list the descriptors of this process, on macOS and Linux. */
const DESCRIPTORS = new RegExp(`^/(dev|proc/${process.pid})/fd$`);

/**
 * Follows the links of a path, including a link to a file that does not exist yet.
 * @throws Error from the file system, for example if links form a cycle
 */
export function destinationOf(path: string): Destination {
  const [folder, name] = [realFolder(dirname(path)), basename(path)];
  if (DESCRIPTORS.test(folder)) return { kind: 'descriptor', descriptor: Number(name) };
  const real = join(folder, name);
  // A path such as `missing/../file` does not exist as it is written, although its target may.
  const stats = statSync(real, { throwIfNoEntry: false });
  if (lstatSync(real, { throwIfNoEntry: false })?.isSymbolicLink() === true) {
    const target = readlinkSync(real);
    return destinationOf(isAbsolute(target) ? target : folder + sep + target);
  }
  if (stats === undefined) return { kind: 'entry', path: real, stats };
  if (!stats.isFile() && !stats.isDirectory()) return { kind: 'device', path: real };
  // This also corrects the case of the name, on a file system that ignores it.
  return { kind: 'entry', path: realpathSync.native(real), stats };
}

/** Returns the path of the existing file or folder that a path leads to, if there is one. */
export function existingEntry(path: string): string | undefined {
  try {
    const to = destinationOf(path);
    return to.kind === 'entry' && to.stats !== undefined ? to.path : undefined;
  } catch {
    // The code that reads or writes the file reports the error.
    return undefined;
  }
}

function realFolder(folder: string): string {
  const exists = statSync(folder, { throwIfNoEntry: false }) !== undefined;
  if (exists || dirname(folder) === folder) return realpathSync.native(folder);
  return (destinationOf(folder) as { readonly path: string }).path;
}
