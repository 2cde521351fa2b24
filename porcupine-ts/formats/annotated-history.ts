import type { Annotation } from '../annotation.ts';
import type { Operation } from '../history/operation.ts';

/** A parser's warning, for example about input that it skipped. Show it to the user. */
export interface HistoryWarning {
  /** One-based number of the first line concerned. Undefined if the whole file is concerned. */
  readonly line?: number;
  /** Number of the last line concerned. Default: `line`. */
  readonly lastLine?: number;
  readonly message: string;
}

/** A history together with the annotations from its file. */
export interface AnnotatedHistory<I, O> {
  readonly history: readonly Operation<I, O>[];
  /** Notes such as faults. They never affect the verdict. */
  readonly annotations: readonly Annotation[];
  /** Operations that the file marks as having had no effect. They are not checked. */
  readonly failed?: readonly Operation<I, O>[];
  /** Reports each part of the file that was skipped or that needed an assumption. */
  readonly warnings?: readonly HistoryWarning[];
  /**
   * Builds the complete history. Set only if the parser has already checked some keys and left them
   * out of `history`.
   */
  readonly whole?: () => readonly Operation<I, O>[];
  /**
   * The size of the complete history. Set only if the parser has already checked some keys and left
   * them out of `history`.
   */
  readonly size?: { readonly operations: number; readonly partitions: number };
}
