/** The parts of an expression that a frame keeps while the expression is evaluated. */
import { propertyValue, UNREADABLE } from '../../../common/introspection.ts';
import type { Location } from '../../../definitions/recording/recording.ts';
import type { Access } from './collections.ts';
import type { Scope } from './scope.ts';

/** The comparison operators. */
export const COMPARE: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '===': (a, b) => a === b,
  '!==': (a, b) => a !== b,
  // oxlint-disable-next-line eqeqeq -- this is the user's operator
  '==': (a, b) => a == b,
  // oxlint-disable-next-line eqeqeq -- this is the user's operator
  '!=': (a, b) => a != b,
};

/** A property of an object, or an entry of a collection. */
export interface Slot {
  readonly object: unknown;
  readonly key: unknown;
}

/** The name of an expression. It becomes a {@link Location} only if its step is recorded. */
export interface Named {
  /** The expression's code, or its location if that is known already. */
  readonly name: string | Location;
  /** Set for an element, in which case `name` is that of the collection. */
  readonly entry?: Slot | undefined;
}

/** A value that the running expression has read, with the ID of the step that produced it. */
export interface Operand extends Named {
  readonly value: unknown;
  readonly from: number | undefined;
  /** True for a property of the object literal that is being built. */
  isProperty?: boolean;
}

/** The target of an assignment, with the value that it had before. */
export interface Target extends Slot {
  readonly read: () => unknown;
  readonly isPrivate: boolean;
  old: unknown;
}

/** Reads a private field, or returns `none` if that is not possible without running code. */
export type PrivateReader = (object: unknown, none: symbol) => unknown;

/** @param readPrivate is given if the slot is a private field */
export function targetOf({ object, key }: Slot, readPrivate: PrivateReader | undefined): Target {
  const read = (): unknown =>
    readPrivate ? readPrivate(Object(object), UNREADABLE) : propertyValue(object, key);
  return { object, key, read, old: read(), isPrivate: readPrivate !== undefined };
}

/** A call expression that is being evaluated. */
export class Call<Frame> {
  readonly frame: Frame;
  readonly site: number;
  readonly mark: number;
  receiver: unknown = undefined;
  method: string | undefined = undefined;
  /** The number of times that the call has entered one of the user's functions. */
  entries = 0;
  access: Access | undefined = undefined;
  /** Set if the method blocks on a lock or a condition variable. */
  awaits: 'lock' | 'condition' | undefined = undefined;
  /** Undefined until the arguments have been evaluated. */
  args: unknown[] | undefined = undefined;
  /** The event in which the function was called, and the call that was in progress then. */
  event = 0;
  outer: Call<Frame> | undefined = undefined;
  /** The call's step. A call such as `Math.min(a, b)` has none. */
  step: number | undefined = undefined;
  /** The last of the user's functions that the call entered. */
  callee: Frame | undefined = undefined;
  /** Records the changes that a built-in method has made. */
  finish: (() => void) | undefined = undefined;

  constructor(frame: Frame, site: number, mark: number) {
    this.frame = frame;
    this.site = site;
    this.mark = mark;
  }
}

/** A variable that a pattern sets: its scope, identifier, original name, value and property. */
export type Binding = readonly [
  owner: Scope,
  id: string,
  name: string,
  value: unknown,
  key?: unknown,
];
