/** The host's `node:buffer`, except that no function returns uninitialized memory. */
import host from 'node:buffer';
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

export const buffer: { readonly Buffer: unknown; readonly File: unknown } = {
  ...host,
  File,
  Buffer: SimulatedBuffer,
  ...{ SlowBuffer: allocate },
};
