/**
 * Measures the data that a piece of code keeps in memory, by following its references. Unlike the
 * size of the heap, the result is the same in every run, and covers only that code.
 */
import type { Runtime, Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { World } from '../../../../sim/index.ts';

/** The size of a property, an element or a variable, without the string or object that it holds. */
const SLOT_BYTES = 8;
/** Inspecting a function is slow, and many more would look like a hang of the code under test. */
const MAX_FUNCTIONS = 1000;
/** The global through which objects pass to and from the inspector. */
const BRIDGE = '__faultlabInspected';

/** The prototypes of the built-in containers. */
const CONTAINERS = new Set<unknown>([
  null,
  ...[Object, Array, Map, Set].map(({ prototype }) => prototype),
]);

type Properties = Runtime.GetPropertiesReturnType & {
  readonly privateProperties?: Runtime.PropertyDescriptor[];
};

/** Caches {@link Inspector.scriptOf}, because each request to the inspector is slow. */
const scriptIds = new WeakMap<object, string | undefined>();

/** Reads what JavaScript hides: the variables of closures, and private fields. */
class Inspector {
  private readonly session: Session;
  private readonly global = globalThis as Record<string, unknown>;

  constructor() {
    const inspector = createRequire(import.meta.url)('node:inspector') as {
      readonly Session: new () => Session;
    };
    this.session = new inspector.Session();
    this.session.connect();
  }

  close(): void {
    this.session.disconnect();
    delete this.global[BRIDGE];
  }

  /** Returns the ID of the script that defines a function. */
  scriptOf(code: object): unknown {
    if (!scriptIds.has(code)) {
      const location = this.internal(code, '[[FunctionLocation]]');
      scriptIds.set(
        code,
        (location?.value as { readonly scriptId?: string } | undefined)?.scriptId,
      );
    }
    return scriptIds.get(code);
  }

  /** Returns the variables that a function captures, or the parts of a bound function. */
  captured(code: object): unknown[] {
    const list = this.internal(code, '[[Scopes]]');
    if (list === undefined) {
      const parts = ['[[TargetFunction]]', '[[BoundThis]]', '[[BoundArgs]]'];
      return parts.map((name) => this.valueOf(this.internal(code, name)));
    }
    const scopes = this.valueOf(list) as readonly { description: string; object: object }[];
    return Array.from(scopes)
      .filter(({ description }) => description !== 'Global')
      .flatMap(({ object }) => Object.values<unknown>(object as Record<string, unknown>));
  }

  privateFields(object: object): unknown[] {
    const { privateProperties = [] } = this.propertiesOf(object);
    return privateProperties.map(({ value }) => this.valueOf(value));
  }

  private internal(object: object, name: string): Runtime.RemoteObject | undefined {
    return this.propertiesOf(object).internalProperties?.find((one) => one.name === name)?.value;
  }

  private propertiesOf(object: object): Properties {
    this.global[BRIDGE] = object;
    const { result } = this.post('Runtime.evaluate', { expression: BRIDGE }) as {
      readonly result: Runtime.RemoteObject;
    };
    const request = { objectId: result.objectId, ownProperties: true };
    return this.post('Runtime.getProperties', request) as Properties;
  }

  private valueOf(remote: Runtime.RemoteObject | undefined): unknown {
    if (remote?.objectId === undefined) return remote?.value;
    const functionDeclaration = `function () { globalThis.${BRIDGE} = this; }`;
    this.post('Runtime.callFunctionOn', { objectId: remote.objectId, functionDeclaration });
    return this.global[BRIDGE];
  }

  /** A session with its own thread replies before `post` returns. */
  private post(method: string, request: object): unknown {
    let reply: unknown;
    this.session.post(method, request, (error, result) => (reply = error ?? result));
    if (reply instanceof Error) throw reply;
    return reply;
  }
}

/**
 * Returns the approximate size of the data that the roots can reach, in bytes. Equal strings count
 * once. It follows only containers, and the closures and classes of the scripts that define the
 * functions among the roots, so it never enters the simulator. It misses what the inspector hides:
 * the variables of waiting tasks, and the `this` of an arrow function.
 * Returns undefined if Node.js may not use its inspector, if the code cannot be told from the
 * simulator's, or if it has too many functions.
 */
export function retainedBytes(roots: readonly object[]): number | undefined {
  let inspector: Inspector;
  try {
    inspector = new Inspector();
  } catch {
    return undefined;
  }
  try {
    return measure(inspector, roots);
  } finally {
    inspector.close();
  }
}

function measure(inspector: Inspector, roots: readonly object[]): number | undefined {
  const functions = roots.filter((root) => typeof root === 'function');
  const scripts = new Set(functions.map((code) => inspector.scriptOf(code)));
  // In the command, the reference code shares a script with the simulator, and its known bugs share
  // one with the harness.
  for (const foreign of [World, measure]) scripts.delete(inspector.scriptOf(foreign));
  scripts.delete(undefined);
  if (scripts.size === 0) return undefined;
  const isOwn = (code: unknown): boolean =>
    typeof code === 'function' && scripts.has(inspector.scriptOf(code));
  /** For each prototype, whether the code defines its class, and with private fields. */
  const classes = new Map<unknown, 'foreign' | 'public' | 'private'>();
  const contentOf = (object: object): unknown[] => {
    if (typeof object === 'function') {
      const isBound = inspector.scriptOf(object) === undefined;
      return isBound || isOwn(object) ? [...inspector.captured(object), ...fieldsOf(object)] : [];
    }
    const prototype = Object.getPrototypeOf(object) as object | null;
    if (CONTAINERS.has(prototype)) return fieldsOf(object);
    if (!classes.has(prototype)) {
      const kind = inspector.privateFields(object).length > 0 ? 'private' : 'public';
      classes.set(prototype, isOwn(prototype!.constructor) ? kind : 'foreign');
    }
    if (classes.get(prototype) === 'foreign') return [];
    const hidden = classes.get(prototype) === 'private' ? inspector.privateFields(object) : [];
    return [prototype!.constructor, ...fieldsOf(object), ...hidden];
  };
  // The loop also visits the values that it adds.
  const reached = new Set<unknown>(roots);
  let [bytes, functionCount] = [0, 0];
  for (const value of reached) {
    if (typeof value === 'function' && ++functionCount > MAX_FUNCTIONS) return undefined;
    if (typeof value === 'string') bytes += value.length;
    else if (ArrayBuffer.isView(value)) bytes += value.byteLength;
    else if (Object(value) === value && value !== globalThis) {
      const content = contentOf(value as object);
      bytes += SLOT_BYTES * content.length;
      for (const item of content) reached.add(item);
    }
  }
  return bytes;
}

/** Returns the keys and values of an object, without calling its getters. */
function fieldsOf(object: object): unknown[] {
  if (Array.isArray(object) || object instanceof Set) return [...(object as Iterable<unknown>)];
  if (object instanceof Map) return [...object.keys(), ...object.values()] as unknown[];
  const properties = Object.entries(Object.getOwnPropertyDescriptors(object));
  return properties.flatMap(([key, { value }]) => [key, value as unknown]);
}
