/** Simulates `node:fs` and `node:fs/promises` on the node's disk. */
import host from 'node:fs';
import { posix } from 'node:path';
import { promisify } from 'node:util';
import { FS_CONSTANTS as constants, secondsOf } from '../disk/arguments.ts';
import { callbacks, promising } from '../disk/asynchronous.ts';
import { Dir } from '../disk/directory.ts';
import { FileHandle, ReadStream, takingHandles, WriteStream } from '../disk/file-handle.ts';
import { fileSystem } from '../disk/file-system.ts';
import { exists, operations } from '../disk/operations.ts';
import { inThreadPool } from '../disk/thread-pool.ts';
import type { AnyFunction } from '../runtime/callbacks.ts';
import { requireFunction } from '../runtime/errors.ts';
import { simulateModule } from '../runtime/unsupported.ts';
import { now } from '../runtime/date.ts';
import { Utf8Stream } from './utf8-stream.ts';

/** Returns a function that removes a temporary folder, even after a change of the directory. */
function removing(path: unknown, rm: AnyFunction): () => unknown {
  const resolved = posix.resolve(fileSystem().cwd, String(path));
  return () =>
    Reflect.apply(rm, undefined, [resolved, { recursive: true, force: true }]) as unknown;
}

export const fsPromises: object = simulateModule('fs.promises', host.promises, {
  ...Object.fromEntries(Object.entries(promising).filter(([name]) => name in host.promises)),
  ...takingHandles,
  constants,
  open: async (...args: unknown[]) => new FileHandle((await promising['open']!(...args)) as number),
  async *glob(...args: unknown[]) {
    yield* (await promising['glob']!(...args)) as unknown[];
  },
  async mkdtempDisposable(...args: unknown[]) {
    const path = await promising['mkdtemp']!(...args);
    const remove = removing(path, promising['rm']!);
    return { path, remove, [Symbol.asyncDispose]: remove };
  },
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
    ...{ constants, Dir, ReadStream, WriteStream, Utf8Stream },
    mkdtempDisposableSync(...args: never[]) {
      const path = synchronous['mkdtempSync']!(...args);
      const remove = removing(path, synchronous['rmSync']!);
      return { path, remove, [Symbol.dispose]: remove };
    },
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
