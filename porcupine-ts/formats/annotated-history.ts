import type { Annotation } from '../annotation.ts';
import type { Operation } from '../history/operation.ts';

/** A history together with the annotations from its file. */
export interface AnnotatedHistory<I, O> {
  readonly history: readonly Operation<I, O>[];
  /** Notes such as faults. They never affect the verdict. */
  readonly annotations: readonly Annotation[];
  /** Operations that the file marks as having had no effect. They are not checked. */
  readonly failed?: readonly Operation<I, O>[];
  /**
   * The size of the original history, if `history` only contains the parts that still need
   * checking.
   */
  readonly size?: { readonly operations: number; readonly partitions: number };
}
