/** Derives the callback and promise forms of a function from its synchronous form. */
import { currentProcess } from './current.ts';
import { requireFunction } from './errors.ts';
import { CrashSignal } from '../../../sim/index.ts';

export type AnyFunction = (...args: never[]) => unknown;
export type Callback = (error: unknown, ...results: unknown[]) => void;

/** Calls `work` and passes its result or its error to a Node-style callback. */
export function complete(work: () => unknown, callback: Callback): void {
  let result: unknown;
  try {
    result = work();
  } catch (error) {
    if (error === CrashSignal.instance) throw error;
    return callback(error);
  }
  if (result === undefined) callback(null);
  else callback(null, result);
}

/** Returns a function that runs `work` in a later event, and then calls its last argument. */
export function withCallback(work: AnyFunction): (...args: unknown[]) => void {
  return (...args) => {
    const callback = args.pop() as Callback;
    requireFunction(callback);
    currentProcess().loop.operation(() => complete(() => work(...(args as never[])), callback));
  };
}

/** Returns a function that runs `work` in a later event, and resolves with its result. */
export function withPromise(work: AnyFunction): (...args: unknown[]) => Promise<unknown> {
  return promised(withCallback(work));
}

/** Like `util.promisify`, without the support for custom results. */
export function promised(start: AnyFunction): (...args: unknown[]) => Promise<unknown> {
  return (...args) =>
    new Promise((resolve, reject) => {
      const done: Callback = (error, result) => (error ? reject(error) : resolve(result));
      Reflect.apply(start, undefined, [...args, done]);
    });
}

/** Returns a class that may also be called without `new`, as Node's older classes can. */
export function callable<T extends new (...args: never[]) => object>(type: T): T {
  return new Proxy(type, { apply: (target, _self, args) => new target(...(args as never[])) });
}

/** Applies `convert` to each value of an object. */
export function mapValues<T, U>(
  object: Readonly<Record<string, T>>,
  convert: (value: T, key: string) => U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(object).map(([k, value]) => [k, convert(value, k)]));
}
