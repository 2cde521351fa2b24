/** The POSIX version of `node:path`, with relative paths based on the simulated directory. */
import { posix, win32 } from 'node:path';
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
  pathToFileURL(file: string, options?: hostUrl.PathToFileUrlOptions) {
    const windows = options?.windows ?? false;
    const isAbsolute = windows && win32.isAbsolute(file);
    const full = isAbsolute ? file : resolve(file) + (file.endsWith('/') ? '/' : '');
    return hostUrl.pathToFileURL(full, { windows });
  },
  fileURLToPath: (file: string | URL, options?: hostUrl.FileUrlToPathOptions) =>
    hostUrl.fileURLToPath(file, { windows: options?.windows ?? false }),
};
