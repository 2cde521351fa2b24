/** The host's `node:buffer`, except that no function returns uninitialized memory. */
import host from 'node:buffer';
import {
  ReadableStream,
  TextDecoderStream,
  type ReadableByteStreamController,
} from 'node:stream/web';
import { addHostHook } from '../runtime/host-hooks.ts';
import { now } from './date.ts';

// Some packages call this with `new`, so it is not an arrow function.
function allocate(size: number): Buffer {
  return Buffer.alloc(size);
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
  allocUnsafe: allocate,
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
  if (!modifiedTimes.has(this)) modifiedTimes.set(this, now());
  return modifiedTimes.get(this);
});

/** Since Node.js 24, the host's stream of a blob waits for the host's event loop between chunks. */
function streamOf(this: host.Blob): ReadableStream<Uint8Array> {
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
