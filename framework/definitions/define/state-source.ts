import type { Component } from '../../../sim/index.ts';
import type { MissingField } from './lazy-field.ts';

/** The fields of a node's state. A value may be a `LazyField`. */
export type StateFields = Readonly<Record<string, unknown>>;

/** Reads one component of a node's current incarnation, without any effect on the run. */
export interface StateSource {
  readonly id: string;
  readonly component: Component;
  /** The nodes that an invariant sees together have the same group. Default: all nodes. */
  readonly group?: string;
  /** The names of the fields, for a node that exposes another component but not this one. */
  readonly fieldNames: readonly string[];
  /**
   * Returns copies of the fields, or a `MissingField` if the node exposes none of them.
   * @param previous the last result, which must be returned again if nothing has changed
   */
  read(previous: StateFields | undefined): StateFields | MissingField;
  /** Returns the result of the node's own `view()`. */
  view?(): object | undefined;
}
