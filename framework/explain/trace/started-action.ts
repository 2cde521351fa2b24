import type { NodeTarget } from '../../../sim/faults/target.ts';

/** The fields of a fault's action that reports use. All targets are resolved to node names. */
export interface StartedAction {
  /** The kind of the action, as plans name it, or `''` if it is unknown. */
  readonly kind: string;
  readonly node?: NodeTarget | undefined;
  readonly from?: NodeTarget | undefined;
  readonly to?: NodeTarget | undefined;
  readonly between?: readonly [NodeTarget, NodeTarget?] | undefined;
  readonly groups?: readonly (readonly string[])[] | undefined;
  readonly types?: readonly string[] | undefined;
  readonly skipMs?: number | undefined;
  readonly offsetMs?: number | undefined;
  readonly driftPpm?: number | undefined;
}
