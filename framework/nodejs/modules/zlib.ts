/**
 * Simulates `node:zlib`. The host's streams compress in a thread pool, which would finish at an
 * unpredictable time, so these streams call the same engines synchronously.
 */
import { Duplex, Transform, type TransformCallback, type TransformOptions } from 'node:stream';
import host from 'node:zlib';
import { callable, withCallback, type AnyFunction } from '../runtime/callbacks.ts';
import { currentProcess } from '../runtime/current.ts';
import { codedError } from '../runtime/errors.ts';
import { rejectUse, simulateModule } from '../runtime/unsupported.ts';

const FORMATS = [
  ...['Deflate', 'Inflate', 'Gzip', 'Gunzip', 'DeflateRaw', 'InflateRaw', 'Unzip'],
  ...['BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress'],
];

/** The internals of a host stream that its synchronous functions use. */
interface Engine extends Transform {
  _handle: { close(): void; reset(): void } | null;
  _processChunk(chunk: Buffer, flushFlag: number): Buffer;
  readonly _defaultFlushFlag: number;
  readonly _finishFlushFlag: number;
  readonly _defaultFullFlushFlag: number;
}

const hostExports = host as unknown as Record<string, AnyFunction>;
/** The flush mode of each empty chunk that `flush` has written. */
const flushFlags = new WeakMap<Buffer, number>();

class ZlibStream extends Transform {
  bytesWritten = 0;
  readonly #engine: Engine;

  constructor(format: string, options?: TransformOptions) {
    super(options);
    // Node.js does not limit the output of a stream, but its synchronous engine would.
    const unlimited = { ...options, maxOutputLength: undefined };
    this.#engine = Reflect.construct(hostExports[format]!, [unlimited]) as Engine;
  }

  override _transform(chunk: Buffer, _encoding: unknown, done: TransformCallback): void {
    this.bytesWritten += chunk.length;
    this.#process(chunk, flushFlags.get(chunk) ?? this.#engine._defaultFlushFlag, done);
  }

  override _flush(done: TransformCallback): void {
    this.#process(Buffer.alloc(0), this.#engine._finishFlushFlag, done);
  }

  flush(kind?: number | (() => void), callback?: () => void): void {
    const done = typeof kind === 'function' ? kind : callback;
    if (this.writableEnded) return done && currentProcess().loop.nextTick(done);
    const marker = Buffer.alloc(0);
    flushFlags.set(marker, typeof kind === 'number' ? kind : this.#engine._defaultFullFlushFlag);
    this.write(marker, done);
  }

  params(): void {
    rejectUse('the method params of a zlib stream');
  }

  reset(): void {
    this.#engine._handle?.reset();
  }

  close(callback?: () => void): void {
    if (callback !== undefined) this.once('close', callback);
    this.destroy();
  }

  #process(chunk: Buffer, flushFlag: number, done: TransformCallback): void {
    currentProcess().loop.operation(() => {
      const engine = this.#engine;
      const handle = engine._handle!;
      // `_processChunk` closes the engine when it is done. The garbage collector does that instead.
      handle.close = () => {};
      let output: Buffer;
      try {
        output = Buffer.from(engine._processChunk(chunk, flushFlag));
      } catch (error) {
        return done(error as Error);
      }
      engine._handle = handle;
      engine.removeAllListeners('error');
      done(null, output.length > 0 ? output : undefined);
    });
  }
}

function exportsOf(format: string): [string, unknown][] {
  const name = format[0]!.toLowerCase() + format.slice(1);
  class FormatStream extends ZlibStream {
    constructor(options?: TransformOptions) {
      super(format, options);
    }
  }
  return [
    [format, callable(FormatStream)],
    [`create${format}`, (options?: TransformOptions) => new FormatStream(options)],
    [`${name}Sync`, hostExports[`${name}Sync`]],
    [name, withCallback(hostExports[`${name}Sync`]!)],
  ];
}

export const zlib: object = simulateModule(
  'zlib',
  host,
  { ...host.constants, ...Object.fromEntries(FORMATS.flatMap(exportsOf)) },
  ['crc32', 'crc32c', 'codes'],
);

/** Returns a class like `CompressionStream`. `formats` maps its formats to those of `node:zlib`. */
function webStream(formats: Readonly<Record<string, string>>): unknown {
  return function (this: object, format: string): void {
    if (!Object.hasOwn(formats, format)) {
      const message = `The argument 'format' is invalid. Received '${format}'`;
      throw codedError('ERR_INVALID_ARG_VALUE', message, TypeError);
    }
    Object.assign(this, Duplex.toWeb(new ZlibStream(formats[format]!)));
  };
}

export const compressionStreams: object = {
  CompressionStream: webStream({
    gzip: 'Gzip',
    deflate: 'Deflate',
    'deflate-raw': 'DeflateRaw',
    brotli: 'BrotliCompress',
  }),
  DecompressionStream: webStream({
    gzip: 'Gunzip',
    deflate: 'Inflate',
    'deflate-raw': 'InflateRaw',
    brotli: 'BrotliDecompress',
  }),
};
