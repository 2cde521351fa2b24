/** The POSIX version of `node:path`, with relative paths based on the simulated directory. */
import { posix } from 'node:path';
import hostUrl from 'node:url';
import { fileSystem } from '../disk/file-system.ts';

const resolve = (...paths: string[]): string => posix.resolve(fileSystem().cwd, ...paths);

export const path: Record<string, unknown> = {
  ...posix,
  resolve,
  relative: (from: string, to: string) => posix.relative(resolve(from), resolve(to)),
};
path['posix'] = path;

export const url: object = {
  ...hostUrl,
  pathToFileURL: (file: string) =>
    hostUrl.pathToFileURL(resolve(file) + (file.endsWith('/') ? '/' : ''), { windows: false }),
  fileURLToPath: (file: string | URL) => hostUrl.fileURLToPath(file, { windows: false }),
};
