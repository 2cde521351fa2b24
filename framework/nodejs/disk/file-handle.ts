/** Simulates `FileHandle` and the file streams, which may use one. */
import { EventEmitter } from 'node:events';
import host from 'node:fs';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { mapValues } from '../runtime/callbacks.ts';
import { perProcess } from '../runtime/current.ts';
import { abortError, codedError } from '../runtime/errors.ts';
import { bytesOf, optionsOf } from './arguments.ts';
import { callbacks, promising, type Promising, type Start } from './asynchronous.ts';

/** The `fs` module of each process. Streams call its functions, which may be patched. */
export const streamFunctions: () => { fs: object } = perProcess(() => ({ fs: callbacks }));

/** Returns the functions through which a stream uses a file handle. */
function functionsOf(handle: FileHandle): object {
  const methods = handle as unknown as Record<string, Promising>;
  const calling =
    (name: string): Start =>
    (_fd, ...args) => {
      const done = args.pop() as Start;
      const succeed = (result: unknown): void => done(null, ...Object.values(result ?? {}));
      methods[name]!(...args).then(succeed, done);
    };
  const names = { read: 'read', write: 'write', writev: 'writev', fsync: 'sync', close: 'close' };
  return mapValues(names, calling);
}

/** Returns the host's `ReadStream` or `WriteStream`, with the simulated functions as its `fs`. */
function streamClass(parent: typeof host.ReadStream | typeof host.WriteStream): Start {
  function FileStream(this: unknown, path: unknown, given?: unknown): unknown {
    const self = (this instanceof FileStream ? this : Object.create(prototype)) as host.ReadStream;
    const options: { fd?: unknown; fs?: object } = {};
    // As in Node.js, inherited options count.
    const all = optionsOf(given);
    for (const name in all) Reflect.set(options, name, Reflect.get(all, name));
    const { fd } = options;
    if (fd instanceof FileHandle) {
      if (options.fs)
        throw codedError(
          'ERR_METHOD_NOT_IMPLEMENTED',
          'The FileHandle with fs method is not implemented',
        );
      Object.assign(options, { fd: fd.fd, fs: functionsOf(fd) });
      fd.once('close', () => self.close());
    }
    Reflect.apply(parent, self, [path, { ...options, fs: options.fs ?? streamFunctions().fs }]);
    return self;
  }
  const prototype = Object.setPrototypeOf(FileStream.prototype, parent.prototype) as object;
  Object.defineProperty(FileStream, 'name', { value: parent.name });
  return FileStream;
}

export const ReadStream: Start = streamClass(host.ReadStream);
export const WriteStream: Start = streamClass(host.WriteStream);

export class FileHandle extends EventEmitter {
  fd: number;
  /** The operations in progress, for which `close` waits. */
  readonly #pending = new Set<Promise<unknown>>();

  constructor(fd: number) {
    super();
    this.fd = fd;
  }

  /** Calls a function that takes a descriptor. */
  static perform(
    handle: FileHandle,
    syscall: string,
    start: Promising,
    args: unknown[],
  ): Promise<unknown> {
    if (handle.fd === -1) {
      return Promise.reject(Object.assign(codedError('EBADF', 'file closed'), { syscall }));
    }
    const result = start(handle.fd, ...args).finally(() => handle.#pending.delete(result));
    handle.#pending.add(result);
    return result;
  }

  getAsyncId(): number {
    return this.fd;
  }

  async close(): Promise<void> {
    const { fd } = this;
    if (fd === -1) return;
    this.fd = -1;
    this.emit('close');
    if (this.#pending.size > 0) await Promise.allSettled(this.#pending);
    await promising['close']!(fd);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  createReadStream(options?: object): unknown {
    return ReadStream(undefined, { ...options, fd: this });
  }

  createWriteStream(options?: object): unknown {
    return WriteStream(undefined, { ...options, fd: this });
  }

  readableWebStream({ autoClose = false }: { autoClose?: boolean } = {}): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose }) as Readable);
  }

  readLines(options?: object): unknown {
    return createInterface({ input: this.createReadStream(options) as never, crlfDelay: Infinity });
  }
}

const isIterable = (data: unknown): data is AsyncIterable<string> =>
  typeof data === 'object' &&
  !ArrayBuffer.isView(data) &&
  (Symbol.asyncIterator in Object(data) || Symbol.iterator in Object(data));

/** Adapts a function whose data may be a stream. */
function takingStream(start: Promising): Promising {
  return async (file, data, options) => {
    // Node.js does not sync a file handle, whatever the option `flush` says.
    const given = typeof file === 'number' ? { ...optionsOf(options), flush: false } : options;
    if (!isIterable(data)) return await start(file, data, given);
    const { encoding, signal } = optionsOf(given);
    const chunks: Buffer[] = [];
    for await (const chunk of data) {
      if (signal?.aborted === true) throw abortError(signal);
      chunks.push(bytesOf(chunk, encoding));
    }
    return await start(file, Buffer.concat(chunks), given);
  };
}

const wholeFile: Record<string, Promising> = {
  readFile: promising['readFile']!,
  writeFile: takingStream(promising['writeFile']!),
  appendFile: takingStream(promising['appendFile']!),
};

/** The functions of `fs/promises` whose file may be a path or a handle. */
export const takingHandles: Record<string, Promising> = mapValues(
  wholeFile,
  (start, name): Promising =>
    (file, ...args) =>
      file instanceof FileHandle
        ? FileHandle.perform(file, name, start, args)
        : start(file, ...args),
);

/** Maps each remaining method of a file handle to the function that takes a descriptor. */
const HANDLE_METHODS = {
  ...{ read: 'read', readv: 'readv', write: 'write', writev: 'writev', stat: 'fstat' },
  ...{ readFile: 'readFile', writeFile: 'writeFile', appendFile: 'appendFile', sync: 'fsync' },
  ...{ truncate: 'ftruncate', chmod: 'fchmod', chown: 'fchown', utimes: 'futimes' },
  datasync: 'fdatasync',
};
Object.assign(
  FileHandle.prototype,
  mapValues(
    HANDLE_METHODS,
    (name) =>
      function (this: FileHandle, ...args: unknown[]) {
        return FileHandle.perform(this, name, wholeFile[name] ?? promising[name]!, args);
      },
  ),
);
