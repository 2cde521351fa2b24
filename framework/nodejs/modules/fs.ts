/** Simulates `node:fs` and `node:fs/promises` on the node's disk. */
import host from 'node:fs';
import { promisify } from 'node:util';
import { FS_CONSTANTS as constants, secondsOf } from '../disk/arguments.ts';
import { callbacks, promising } from '../disk/asynchronous.ts';
import { Dir } from '../disk/directory.ts';
import { FileHandle, ReadStream, takingHandles, WriteStream } from '../disk/file-handle.ts';
import { exists, operations } from '../disk/operations.ts';
import { inThreadPool } from '../disk/thread-pool.ts';
import { requireFunction } from '../runtime/errors.ts';
import { simulateModule } from '../runtime/unsupported.ts';
import { now } from '../runtime/date.ts';

export const fsPromises: object = simulateModule('fs.promises', host.promises, {
  ...Object.fromEntries(Object.entries(promising).filter(([name]) => name in host.promises)),
  ...takingHandles,
  constants,
  open: async (...args: unknown[]) => new FileHandle((await promising['open']!(...args)) as number),
});

const synchronous = Object.fromEntries(
  Object.entries(operations).map(([name, operation]) => [
    `${name}Sync`,
    (...args: never[]) => operation(...args)(),
  ]),
);

for (const realpath of [synchronous['realpathSync']!, callbacks['realpath']!]) {
  Object.assign(realpath, { native: realpath });
}

function existsLater(path: unknown, callback: (found: boolean) => void): void {
  requireFunction(callback, 'cb');
  inThreadPool(() => callback(exists(path)));
}

export const fs: object = simulateModule(
  'fs',
  host,
  {
    ...callbacks,
    ...synchronous,
    ...{ F_OK: 0, X_OK: 1, W_OK: 2, R_OK: 4 },
    ...{ constants, Dir, ReadStream, WriteStream },
    existsSync: exists,
    exists: Object.assign(existsLater, {
      [promisify.custom]: (path: unknown) => new Promise((resolve) => existsLater(path, resolve)),
    }),
    promises: fsPromises,
    createReadStream: (path: unknown, options: unknown) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => WriteStream(path, options),
    _toUnixTimestamp: (time: unknown) => secondsOf(time, 'time', now() / 1000),
  },
  ['Stats', 'Dirent'],
);
