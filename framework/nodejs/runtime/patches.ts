/**
 * Keeps a process's changes to shared objects, such as a patch of `http.Agent.prototype`, from
 * other nodes and from later runs.
 *
 * Comparing all shared objects after each event would be too slow. They are compared around the
 * events that evaluate a module, which is when libraries install their patches. Those patches are
 * then in place only during the events of their own process. A change in any other event is found
 * later, is reported because other nodes may have seen it, and is undone when the run ends.
 */
import buffer from 'node:buffer';
import { EventEmitter } from 'node:events';
import stream from 'node:stream';
import { isGuardProxy } from '../../../sim/index.ts';
import { atRunEnd, runningNode, type NodeRun } from '../running-node.ts';
import { isHostHook } from './host-hooks.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import { isGuarded, isStandIn } from './stand-ins.ts';
import { propertyOf, setProperty, Snapshot, type Change } from './snapshot.ts';

/** The event loop saves and restores these properties of `Error` itself. */
const STACK_SETTINGS = new Set<PropertyKey>(['prepareStackTrace', 'stackTraceLimit']);

const shared = new Snapshot(({ object, key, before, after }) => {
  if (object === Error && STACK_SETTINGS.has(key)) return true;
  if (isHostHook(object, key)) return true;
  // Node.js redefines its globals when it loads them. Only a new global comes from a program.
  if (object === globalThis && before !== undefined) return true;
  // The guards and the stand-ins replace functions, and put them back themselves.
  const isOurs = (property: PropertyDescriptor | undefined): boolean =>
    [property?.value, property?.get].some((one) => isGuardProxy(one) || isStandIn(one));
  return isOurs(after) || (isOurs(before) && !isGuarded());
});

/** The defaults that Node.js keeps in variables. Here they are copied to and from properties. */
const DEFAULTS: Readonly<Record<string, readonly [() => unknown, (value: never) => void]>> = {
  'the default highWaterMark of streams': [
    () => stream.getDefaultHighWaterMark(false),
    (value) => stream.setDefaultHighWaterMark(false, value),
  ],
  'the default highWaterMark of object streams': [
    () => stream.getDefaultHighWaterMark(true),
    (value) => stream.setDefaultHighWaterMark(true, value),
  ],
  'EventEmitter.defaultMaxListeners': [
    () => EventEmitter.defaultMaxListeners,
    (value) => (EventEmitter.defaultMaxListeners = value),
  ],
};
const defaults: Record<string, unknown> = {};
const DEFAULT_NAMES = Object.keys(DEFAULTS);

function readDefaults(): void {
  for (let i = 0; i < DEFAULT_NAMES.length; i++) {
    defaults[DEFAULT_NAMES[i]!] = DEFAULTS[DEFAULT_NAMES[i]!]![0]();
  }
}
readDefaults();
shared.watch('Node.js', defaults, 0);

/** Adds an object that simulated code can reach, together with its classes and their prototypes. */
export function watchShared(path: string, object: unknown, depth: number = 1): void {
  shared.watch(path, object, depth);
}

/** Puts the old or the new values in place. Returns the name of a property that cannot be set. */
function apply(changes: readonly Change[], side: 'before' | 'after'): string | undefined {
  let stuck: string | undefined;
  for (let i = 0; i < changes.length; i++) {
    const change = changes[side === 'after' ? i : changes.length - 1 - i]!;
    if (!setProperty(change, change[side])) stuck = change.path;
    if (change.object === defaults) {
      DEFAULTS[change.key as string]![1](change[side]!.value as never);
    }
  }
  return stuck;
}

/** Returns a process's patches with their present values, because it may change or remove them. */
function refreshed(changes: readonly Change[]): readonly Change[] {
  if (changes.length === 0) return NONE;
  readDefaults();
  const present: Change[] = [];
  for (let i = 0; i < changes.length; i++) {
    const change = changes[i]!;
    present[i] = { ...change, after: propertyOf(change.object, change.key) };
  }
  return present;
}

/** The state of isolation in one run. */
class RunPatches {
  /** The number of processes that have started. */
  processes = 0;
  private readonly run: NodeRun;
  private readonly own = new WeakMap<SimulatedProcess, readonly Change[]>();
  /** The changes that all nodes see. */
  private readonly late: Change[] = [];
  /** The process whose event is in progress. Its patches are in place. */
  private active: SimulatedProcess | undefined;
  private isLoading = false;
  /** True if no simulated code has run since the last comparison. */
  private isCompared = true;

  constructor(run: NodeRun) {
    this.run = run;
    // Changes between runs come from the scenario's module or from the test, and are meant to stay.
    shared.accept(this.compare());
    // Small buffers would otherwise share the host's pool, whose offset depends on earlier runs.
    const { poolSize } = buffer.Buffer;
    this.setPoolSize(0);
    atRunEnd(() => {
      this.leave();
      this.collectLate();
      this.undo(this.late);
      shared.accept(this.late.map((change) => ({ ...change, after: change.before })).toReversed());
      this.setPoolSize(poolSize);
    });
  }

  enter(owner: SimulatedProcess): void {
    if (this.active === owner) return;
    this.leave();
    this.active = owner;
    apply(this.own.get(owner) ?? NONE, 'after');
  }

  leave(): void {
    const { active, isLoading } = this;
    if (active === undefined) return;
    const own = isLoading ? this.compare() : refreshed(this.own.get(active) ?? NONE);
    if (own !== NONE) this.own.set(active, own);
    this.undo(own);
    this.isCompared = isLoading;
    this.isLoading = false;
    this.active = undefined;
  }

  /** Makes the changes in the rest of this event the active process's own. */
  startLoading(isFirstCode: boolean): void {
    if (this.isLoading || this.active === undefined) return;
    this.isLoading = true;
    if (this.isCompared && isFirstCode) return;
    const own = refreshed(this.own.get(this.active) ?? NONE);
    apply(own, 'before');
    this.collectLate();
    apply(own, 'after');
  }

  private setPoolSize(value: number): void {
    const object = buffer.Buffer;
    object.poolSize = value;
    const after = Object.getOwnPropertyDescriptor(object, 'poolSize');
    shared.accept([{ path: '', object, key: 'poolSize', before: undefined, after }]);
  }

  private collectLate(): void {
    const changes = this.compare();
    shared.accept(changes);
    this.late.push(...changes);
    if (changes.length === 0 || this.processes < 2) return;
    this.run.warn(
      `${changes[0]!.path} was changed after start-up, so every node saw the change. ` +
        'Change it while a module is loaded to keep it on one node.',
    );
  }

  private compare(): Change[] {
    readDefaults();
    const { changes, frozen } = shared.compare();
    if (frozen.length > 0) this.reject(frozen[0]!);
    return changes;
  }

  private undo(changes: readonly Change[]): void {
    const stuck = apply(changes, 'before');
    if (stuck !== undefined) this.reject(stuck);
  }

  private reject(path: string): void {
    this.run.refuse(
      `the code of this run or of an earlier one has frozen ${path}, which all nodes and runs ` +
        'share. Remove that change, or use the option "replace" of nodeProgram to leave out the ' +
        'package that makes it.',
    );
  }
}

const NONE: readonly Change[] = [];
const runs = new WeakMap<NodeRun, RunPatches>();
watchShared('Buffer', buffer.Buffer, 0);

function patchesOf(run: NodeRun): RunPatches {
  return runs.getOrInsertComputed(run, () => new RunPatches(run));
}

/** Call this when a process starts. It also calls {@link enterProcess}. */
export function isolateProcess(owner: SimulatedProcess): void {
  const patches = patchesOf(owner.run);
  patches.processes++;
  patches.enter(owner);
  if (owner.launch !== undefined) patches.startLoading(true);
}

/** Puts a process's patches in place. Call it at the start of each of the process's events. */
export function enterProcess(owner: SimulatedProcess): void {
  patchesOf(owner.run).enter(owner);
}

/** Removes the patches of the process whose event ends. */
export function leaveProcess(run: NodeRun): void {
  runs.get(run)?.leave();
}

/** Call this before a module is evaluated, so that its patches stay in its process. */
export function beforeModuleRuns(): void {
  const node = runningNode();
  if (node !== undefined) runs.get(node.run)?.startLoading(false);
}

/** Makes a new property of a shared object configurable, so that it can be removed again. */
function undoable(
  object: object,
  key: PropertyKey,
  property: PropertyDescriptor,
): PropertyDescriptor {
  if (!shared.has(object) || Object.getOwnPropertyDescriptor(object, key)?.configurable === false) {
    return property;
  }
  return { ...property, configurable: true };
}

/** The versions of `Object.defineProperty` and its relatives that bundled code calls. */
export const undoableDefiners: object = {
  Object: {
    defineProperty: (object: object, key: PropertyKey, property: PropertyDescriptor) =>
      Object.defineProperty(object, key, undoable(object, key, property)),
    defineProperties(object: object, all: Record<PropertyKey, PropertyDescriptor>) {
      if (!shared.has(object)) return Object.defineProperties(object, all);
      for (const key of Reflect.ownKeys(all)) {
        Object.defineProperty(object, key, undoable(object, key, all[key]!));
      }
      return object;
    },
  },
  Reflect: {
    defineProperty: (object: object, key: PropertyKey, property: PropertyDescriptor) =>
      Reflect.defineProperty(object, key, undoable(object, key, property)),
  },
};
