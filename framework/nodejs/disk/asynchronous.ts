/** The callback and promise forms of the file operations. */
import { promisify } from 'node:util';
import type { DiskError } from '../../../sim/index.ts';
import { complete, mapValues, promised, type Callback } from '../runtime/callbacks.ts';
import {
  abortError,
  fileError,
  requireFunction,
  requireType,
  validSignal,
} from '../runtime/errors.ts';
import { bytesOf, optionsOf, type Options } from './arguments.ts';
import { noteFaultedCall, withCaller } from './faulted-calls.ts';
import { fileSystem } from './file-system.ts';
import { onFile, operations, type Operation } from './operations.ts';
import { inThreadPool } from './thread-pool.ts';

export type Start = (...args: unknown[]) => void;
export type Promising = (...args: unknown[]) => Promise<unknown>;

/** Removes the callback from the end of the arguments. Returns undefined if there is none. */
function takeCallback(args: unknown[]): Callback | undefined {
  const at = args.findLastIndex((arg) => typeof arg === 'function');
  return at > 0 ? (args.splice(at)[0] as Callback) : undefined;
}

function withCallback(operation: Operation): Start {
  const argumentName = operation === operations['opendir'] ? 'callback' : 'cb';
  return (...args) => {
    const callback = takeCallback(args);
    const work = operation(...(args as never[]));
    requireFunction(callback ?? args.at(-1), argumentName);
    inThreadPool(() => complete(work, callback!));
  };
}

const basic: Record<string, Start> = mapValues(operations, withCallback);

/** Unlike other operations, an fsync takes the time that the disk profile gives it. */
function fsync(fd: unknown, callback: Callback): void {
  const finish = withCaller((error: DiskError | undefined): void => {
    if (error === undefined) return callback(null);
    const code = error.code === 'ENOSPC' ? 'ENOSPC' : 'EIO';
    noteFaultedCall(`fsync of ${error.file} fails with ${code}`);
    callback(fileError(code, 'fsync'));
  });
  const work = onFile('fsync', fd, ({ path }) => fileSystem().sync(path, finish));
  requireFunction(callback, 'cb');
  inThreadPool(() => complete(work, (error) => error && callback(error)));
}

/** Adapts `read`, `readv`, `write` or `writev`, whose callback also receives the buffer. */
function passingBuffer(name: string, countName: string): Start {
  const bufferName = name.endsWith('v') ? 'buffers' : 'buffer';
  const start: Start = (...all) => {
    const callback = takeCallback(all);
    const [fd, ...args] = all;
    if (name === 'read' && args.length <= 1 && !ArrayBuffer.isView(args[0])) {
      requireType(args[0] ?? {}, 'options', 'object');
      const { buffer = Buffer.alloc(16_384) } = { ...(args[0] as { buffer?: Buffer }) };
      args.unshift(buffer);
    }
    const done = (error: unknown, count = 0): void => callback!(error, count, args[0]);
    basic[name]!(fd, ...args, ...(callback ? [done] : []));
  };
  const withResult: Promising = (...args) =>
    new Promise((resolve, reject) => {
      start(...args, (error: unknown, count: number, buffer: unknown) =>
        error ? reject(error) : resolve({ [countName]: count, [bufferName]: buffer }),
      );
    });
  return Object.assign(start, { [promisify.custom]: withResult });
}

/** Opens and writes in separate events, so that others can see the truncated file in between. */
function writeFile(...args: unknown[]): void {
  const callback = takeCallback(args);
  const [file, data, given] = args;
  requireFunction(callback ?? args.at(-1), 'cb');
  const options = optionsOf(given);
  operations['writeFile']!(...(args as never[]));
  const { flag, mode, signal, encoding } = options;
  const bytes = bytesOf(data, encoding);
  if (signal?.aborted === true) return process.nextTick(callback!, abortError(signal));
  if (typeof file === 'number') return basic['writeFile']!(file, bytes, options, callback);
  basic['open']!(file, flag || 'w', mode, (openError: unknown, fd: number) => {
    if (openError) return callback!(openError);
    basic['writeFile']!(fd, bytes, options, (error: unknown) => {
      operations['close']!(fd as never)();
      callback!(error);
    });
  });
}

/** Adapts `stat`, `lstat` or `fstat`, whose options differ from those of the synchronous form. */
function abortableStat(name: string): Start {
  return withCallback((file: never, given: Options | null) => {
    const { bigint, throwIfNoEntry, signal } = given ?? {};
    const options = { bigint, throwIfNoEntry: name !== 'stat' || throwIfNoEntry };
    const work = operations[name]!(file, options as never);
    validSignal(signal);
    return () => {
      if (signal?.aborted === true) throw abortError(signal);
      return work();
    };
  });
}

function throwIfFailed(error: unknown): void {
  if (error) throw error as Error;
}

export const callbacks: Record<string, Start> = {
  ...basic,
  fsync: fsync as Start,
  fdatasync: fsync as Start,
  writeFile,
  stat: abortableStat('stat'),
  lstat: abortableStat('lstat'),
  fstat: abortableStat('fstat'),
  read: passingBuffer('read', 'bytesRead'),
  readv: passingBuffer('readv', 'bytesRead'),
  write: passingBuffer('write', 'bytesWritten'),
  writev: passingBuffer('writev', 'bytesWritten'),
  close: (fd, callback = throwIfFailed) => basic['close']!(fd, callback),
};

export const promising: Record<string, Promising> = mapValues(
  callbacks,
  (start) => (Reflect.get(start, promisify.custom) as Promising | undefined) ?? promised(start),
);
