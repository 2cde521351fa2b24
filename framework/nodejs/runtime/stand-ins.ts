/**
 * Replaces the guarded host functions that a bundler cannot redirect: methods such as
 * `localeCompare`, and the globals that Node's own `stream`, `http` and `Response` call. A stand-in
 * applies only in a node that uses simulated Node.js. Elsewhere the simulator's guard still throws.
 * The guard restores the originals whenever the simulator yields to the host.
 */
import { types } from 'node:util';

type AnyFunction = (this: never, ...args: never[]) => unknown;
type Holder = Record<string, AnyFunction>;

interface StandIn {
  readonly holder: Holder;
  readonly name: string;
  readonly isGetter: boolean;
  readonly original: AnyFunction;
  readonly simulated: AnyFunction;
}

const standIns: StandIn[] = [];
const installed = new WeakSet<object>();
let installedNextTick: unknown;

/** Returns true for a function that {@link installStandIns} has put in place. */
export function isStandIn(value: unknown): boolean {
  return installed.has(value as object);
}

/** Registers simulated versions of some of an object's functions or getters. */
export function addStandIns(object: object, functions: Readonly<Record<string, unknown>>): void {
  const holder = object as Holder;
  for (const [name, simulated] of Object.entries(functions)) {
    const getter = getterOf(holder, name);
    const [isGetter, original] = [getter !== undefined, getter ?? holder[name]!];
    standIns.push({ holder, name, isGetter, original, simulated: simulated as AnyFunction });
  }
}

function getterOf(holder: Holder, name: string): AnyFunction | undefined {
  return Object.getOwnPropertyDescriptor(holder, name)?.get;
}

/** Returns true while the simulator's guards have replaced the host's globals. */
export function isGuarded(): boolean {
  return types.isProxy(process.nextTick) || process.nextTick === installedNextTick;
}

/**
 * Puts the stand-ins in front of the guards, unless they are already there or the guards are off.
 * @param applies returns true if the calling code belongs to a simulated process
 */
export function installStandIns(applies: () => boolean): void {
  if (process.nextTick === installedNextTick || !isGuarded()) return;
  for (const { holder, name, isGetter, original, simulated } of standIns) {
    const guard = isGetter ? getterOf(holder, name)! : holder[name]!;
    // A library may save the stand-in, and call it when no simulation is running.
    const choose = (): AnyFunction => (applies() ? simulated : isGuarded() ? guard : original);
    const standIn = function (this: unknown, ...args: unknown[]): unknown {
      return new.target === undefined
        ? Reflect.apply(choose(), this, args)
        : Reflect.construct(choose(), args, new.target === standIn ? choose() : new.target);
    };
    standIn.prototype = simulated.prototype as unknown;
    installed.add(standIn);
    if (isGetter) Object.defineProperty(holder, name, { get: standIn });
    else holder[name] = standIn;
  }
  installedNextTick = process.nextTick;
  // A guarded console method takes all guards off and on again, which removes the stand-ins.
  const printers = console as unknown as Holder;
  for (const [name, print] of Object.entries(printers)) {
    if (!types.isProxy(print)) continue;
    printers[name] = (...args: never[]) => {
      try {
        return Reflect.apply(print, console, args) as unknown;
      } finally {
        installStandIns(applies);
      }
    };
  }
}
