/** The host's `node:buffer`, except that no function returns uninitialized memory. */
import host from 'node:buffer';
import {
  ReadableStream,
  TextDecoderStream,
  type ReadableByteStreamController,
} from 'node:stream/web';
import { runningNode } from '../running-node.ts';
import { addHostHook } from '../runtime/host-hooks.ts';
import { now } from '../runtime/date.ts';

// Some packages call this with `new`, so it is not an arrow function.
function allocate(size: number): Buffer {
  return Buffer.alloc(size);
}

/** The size of Node's own pool, from which `allocUnsafe` takes buffers of less than half of it. */
const POOL_BYTES = 8192;

/** Each incarnation has its own pool, so that its offsets do not depend on other nodes or runs. */
const pools = new WeakMap<object, { readonly memory: ArrayBuffer; used: number }>();

/** Node's internal subclass, which skips the checks of `Buffer.from`. */
const View = (Reflect.get(Buffer, Symbol.species) ?? Buffer) as new (
  memory: ArrayBuffer,
  offset: number,
  size: number,
) => Buffer;

/** Some packages fill a table with 65,536 such buffers when they start. */
function allocateInPool(size: number): Buffer {
  const node = runningNode();
  const isSmall = Number.isInteger(size) && size > 0 && size < POOL_BYTES / 2;
  if (!isSmall || node === undefined) return allocate(size);
  let pool = pools.get(node);
  // The memory has no bytes if the program has transferred it.
  if (pool === undefined || pool.used + size > pool.memory.byteLength) {
    pool = { memory: new ArrayBuffer(POOL_BYTES), used: 0 };
    pools.set(node, pool);
  }
  const offset = pool.used;
  pool.used += (size + 7) & ~7;
  return new View(pool.memory, offset, size);
}

function SimulatedBuffer(value: unknown, ...rest: unknown[]): unknown {
  return typeof value === 'number'
    ? allocate(value)
    : Reflect.apply(Buffer.from, Buffer, [value, ...rest]);
}
Object.setPrototypeOf(SimulatedBuffer, Uint8Array);
Object.defineProperties(SimulatedBuffer, {
  name: { value: 'Buffer' },
  [Symbol.species]: Object.getOwnPropertyDescriptor(Buffer, Symbol.species) ?? {},
});
Object.assign(SimulatedBuffer, Buffer, {
  prototype: Buffer.prototype,
  allocUnsafe: allocateInPool,
  allocUnsafeSlow: allocate,
});

/** The modification times of `File` objects. The host's class would use the host's clock. */
const modifiedTimes = new WeakMap<object, number>();
const File = new Proxy(host.File, {
  construct(target, args: [[], string, { lastModified?: unknown }?], newTarget) {
    const file = Reflect.construct(target, args, newTarget) as object;
    modifiedTimes.set(file, Number(args[2]?.lastModified ?? now()));
    return file;
  },
});
addHostHook(host.File.prototype, 'lastModified', function (this: object) {
  return modifiedTimes.getOrInsertComputed(this, now);
});

/** The host's stream of a blob waits for the host's event loop between chunks. */
function streamOf(this: host.Blob): ReadableStream<Uint8Array<ArrayBuffer>> {
  const pull = async (controller: ReadableByteStreamController): Promise<void> => {
    if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
    controller.close();
    controller.byobRequest?.respond(0);
  };
  return new ReadableStream({ type: 'bytes', pull });
}
addHostHook(host.Blob.prototype, 'stream', streamOf);
if ('textStream' in host.Blob.prototype) {
  addHostHook(host.Blob.prototype, 'textStream', function (this: host.Blob) {
    return streamOf.call(this).pipeThrough(new TextDecoderStream());
  });
}

export const buffer: { readonly Buffer: unknown; readonly File: unknown } = {
  ...host,
  File,
  Buffer: SimulatedBuffer,
  ...{ SlowBuffer: allocate },
};
