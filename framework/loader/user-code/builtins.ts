/**
 * Detects changes to JavaScript's builtins. All nodes, the scenario and the simulator share them,
 * so such a change by the code under test could cause failures anywhere.
 */

/** The globals to watch, together with their prototypes. */
const SHARED: readonly string[] = [
  ...['Object', 'Function', 'Array', 'String', 'Number', 'Boolean', 'Symbol', 'BigInt', 'RegExp'],
  ...['Promise', 'Map', 'Set', 'WeakMap', 'WeakSet', 'ArrayBuffer', 'Uint8Array', 'DataView'],
  ...['Error', 'TypeError', 'RangeError', 'Date', 'Math', 'JSON', 'Reflect', 'Proxy'],
];

/** Properties that code may legitimately set to control stack traces. */
const FREE: readonly PropertyKey[] = ['stackTraceLimit', 'prepareStackTrace'];

interface Holder {
  /** The object's name in source code, such as `Array.prototype`. */
  readonly path: string;
  readonly object: object;
  /** Whether the object was extensible. False under `node --frozen-intrinsics`. */
  readonly isOpen: boolean;
  readonly keys: readonly PropertyKey[];
  /** The original value or getter of each of the object's properties, in the order of `keys`. */
  readonly held: readonly unknown[];
  readonly properties: readonly PropertyDescriptor[];
}

// Captured before user code runs. The code below must not use builtins that user code can change.
const { ownKeys, getOwnPropertyDescriptor, defineProperty, isExtensible } = Reflect;
const { is } = Object;
const text = String;

/** A change that user code made to a builtin. */
export interface BuiltinChange {
  /** The changed property, such as `Array.prototype.push`, or the object that was frozen. */
  readonly path: string;
  readonly isFrozen: boolean;
}

/** A snapshot of the builtins, which can detect and undo later changes. */
export class Builtins {
  private holders: readonly Holder[] = [];
  private readonly globals: readonly PropertyKey[];
  private readonly realm: object;

  /** @param realm the global object to take the snapshot of */
  constructor(realm: object = globalThis) {
    this.realm = realm;
    this.globals = ownKeys(realm);
    this.retake();
  }

  /** Accepts the builtins as they are now, because a test may mock them between its calls. */
  retake(): void {
    const own = this.realm as Readonly<Record<string, object>>;
    this.holders = SHARED.flatMap((name) => {
      const object = own[name]!;
      const prototype = (object as { prototype?: object }).prototype;
      const itself = holderOf(name, object);
      return prototype === undefined
        ? [itself]
        : [itself, holderOf(`${name}.prototype`, prototype)];
    });
  }

  /** Returns the first change since the snapshot. Added properties do not count. */
  change(): BuiltinChange | undefined {
    for (let i = 0; i < this.holders.length; i++) {
      const { path, object, isOpen, keys, held } = this.holders[i]!;
      if (isOpen && !isExtensible(object)) return { path, isFrozen: true };
      for (let k = 0; k < keys.length; k++) {
        if (is(heldBy(object, keys[k]!), held[k])) continue;
        return { path: `${path}.${text(keys[k])}`, isFrozen: false };
      }
    }
    return undefined;
  }

  /** Returns the names that were added to the global object since the snapshot. */
  newGlobals(): readonly string[] {
    return ownKeys(this.realm)
      .filter((key) => !this.globals.includes(key))
      .map(text);
  }

  /** Restores the changed properties, except on objects that have been frozen. */
  restore(): void {
    for (let i = 0; i < this.holders.length; i++) {
      const { object, keys, held, properties } = this.holders[i]!;
      for (let k = 0; k < keys.length; k++) {
        if (is(heldBy(object, keys[k]!), held[k])) continue;
        defineProperty(object, keys[k]!, properties[k]!);
      }
    }
  }
}

let taken: Builtins | undefined;

/** Returns this thread's snapshot. The first call takes it, and must precede any user code. */
export function builtins(): Builtins {
  taken ??= new Builtins();
  return taken;
}

function holderOf(path: string, object: object): Holder {
  const keys = ownKeys(object).filter((key) => !FREE.includes(key));
  const properties = keys.map((key) => getOwnPropertyDescriptor(object, key)!);
  const held = keys.map((key) => heldBy(object, key));
  return { path, object, isOpen: isExtensible(object), keys, properties, held };
}

function heldBy(object: object, key: PropertyKey): unknown {
  const property = getOwnPropertyDescriptor(object, key);
  return property === undefined ? undefined : (property.get ?? property.value);
}
