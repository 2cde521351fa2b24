/** Remembers which step last wrote each field, element and variable. */
import { propertyValue } from '../../../common/introspection.ts';
import { entryOf, isPlainArray } from './collections.ts';

/** A change also counts for this many of the objects around it. */
const DEPTH_MAX = 4;

/** The last write to a location. Code that is not recorded may have replaced the value since. */
export interface LastWrite {
  readonly step: number | undefined;
  readonly value: unknown;
}

interface ObjectWrites {
  keys: Map<unknown, LastWrite> | undefined;
  /** The last step that changed any part of the object. */
  changedBy: number | undefined;
  /** The step that first stored the object in an array. */
  storedBy: number | undefined;
  isLiteral: boolean;
  /** The last step that changed the object, or an object in it. */
  changedWithinBy: number | undefined;
  /** The field or entry in which the code has last stored the object. */
  slot: { readonly object: object; readonly key: unknown } | undefined;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

export class Writers {
  private readonly objects = new WeakMap<object, ObjectWrites>();

  /** Notes that a step changed a property, or an entry of a Map or Set. */
  write(object: unknown, key: unknown, value: unknown, step: number): void {
    if (!isObject(object)) return;
    const known = this.of(object);
    (known.keys ??= new Map()).set(key, { step, value });
    this.noteChange(object, step);
    if (isObject(value)) this.of(value).slot = { object, key };
    if (!isPlainArray(value)) return;
    // The new elements of an array that replaces another are at its end.
    for (let i = value.length - 1; i >= 0 && this.store(propertyValue(value, i), step); i--)
      this.of(value[i] as object).slot = { object: value, key: i };
  }

  /** Notes which steps computed the properties of an object literal. */
  initialize(
    object: object,
    properties: readonly { name: unknown; value: unknown; from: number | undefined }[],
  ): void {
    const known = this.of(object);
    known.isLiteral = true;
    known.keys = new Map();
    for (const { name, value, from } of properties) known.keys.set(name, { step: from, value });
  }

  /** Returns true if a literal in the recorded code has created an object. */
  isLiteral(object: object): boolean {
    return this.objects.get(object)?.isLiteral === true;
  }

  isStored(object: object): boolean {
    return this.objects.get(object)?.slot !== undefined;
  }

  /**
   * Returns the step that stored a value in a location, or undefined if unrecorded code did.
   * @param otherwise the result for a location that recorded code has never written
   */
  writerOf(object: object, key: unknown, value: unknown, otherwise?: number): number | undefined {
    const last = this.objects.get(object)?.keys?.get(key);
    if (last === undefined) return otherwise;
    return Object.is(last.value, value) ? last.step : undefined;
  }

  /** Notes that a step may have moved or removed any element of a collection. */
  rearrange(object: object, step: number): void {
    this.of(object).keys = undefined;
    this.noteChange(object, step);
  }

  /**
   * Notes that a step stored an element in an array. An entry of a log keeps this step as its
   * source when the log is copied or trimmed. Returns false unless the element is a new object.
   */
  store(element: unknown, step: number): boolean {
    if (!isObject(element) || this.of(element).storedBy !== undefined) return false;
    this.of(element).storedBy = step;
    return true;
  }

  /**
   * Returns the step that gave a location its value.
   * @param container the source of the object, which is also that of its unwritten locations
   */
  sourceOf(object: unknown, key: unknown, value: unknown, container?: number): number | undefined {
    if (!isObject(object)) return container;
    const inner = isObject(value) ? this.objects.get(value) : undefined;
    // An element of an array literal has no slot until it is read.
    if (inner !== undefined && key !== undefined) inner.slot ??= { object, key };
    const known = this.objects.get(object);
    const last = known?.keys?.get(key);
    if (last !== undefined && Object.is(last.value, value)) return last.step;
    if (key === 'length' || key === 'size') return known?.changedBy ?? container;
    if (typeof key !== 'number') return last === undefined ? container : undefined;
    return inner?.storedBy ?? container;
  }

  /** Returns the last step that changed a value in place, at any depth. */
  lastChangeOf(value: unknown): number | undefined {
    return isObject(value) ? this.objects.get(value)?.changedWithinBy : undefined;
  }

  private noteChange(object: object, step: number): void {
    this.of(object).changedBy = step;
    for (let at = object, depth = 0; depth < DEPTH_MAX; depth++) {
      const known = this.of(at);
      known.changedWithinBy = step;
      if (known.slot === undefined || entryOf(known.slot.object, known.slot.key) !== at) return;
      at = known.slot.object;
    }
  }

  private of(object: object): ObjectWrites {
    let known = this.objects.get(object);
    if (known === undefined) {
      known = {
        keys: undefined,
        changedBy: undefined,
        storedBy: undefined,
        isLiteral: false,
        changedWithinBy: undefined,
        slot: undefined,
      };
      this.objects.set(object, known);
    }
    return known;
  }
}
