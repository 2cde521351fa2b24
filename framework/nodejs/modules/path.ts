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

/** Calls a conversion of the host's with POSIX rules. Node.js 20 has no type for that option. */
const asPosix = (convert: (file: never) => unknown, file: string | URL): unknown =>
  Reflect.apply(convert, hostUrl, [file, { windows: false }]);

export const url: object = {
  ...hostUrl,
  pathToFileURL: (file: string) =>
    asPosix(hostUrl.pathToFileURL, resolve(file) + (file.endsWith('/') ? '/' : '')),
  fileURLToPath: (file: string | URL) => asPosix(hostUrl.fileURLToPath, file),
};
