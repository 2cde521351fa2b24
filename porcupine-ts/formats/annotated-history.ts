import type { Annotation } from '../annotation.ts';
import type { Operation } from '../history/operation.ts';

/** A parser's warning, for example about input that it skipped. Show it to the user. */
export interface HistoryWarning {
  /**
   * The one-based number of the first line that the warning is about. Undefined if the warning is
   * about the whole file.
   */
  readonly line?: number;
  /** The number of the last line that the warning is about. Default: the same as `line`. */
  readonly lastLine?: number;
  readonly message: string;
  /**
   * True if the entry only describes how the file was read, such as a renamed field. Any other
   * entry means that the verdict may be wrong.
   */
  readonly isDescription?: boolean;
}

/** A history together with the annotations from its file. */
export interface AnnotatedHistory<I, O> {
  readonly history: readonly Operation<I, O>[];
  /** Notes such as faults. They never affect the verdict. */
  readonly annotations: readonly Annotation[];
  /** Operations that the file marks as having had no effect. They are not checked. */
  readonly failed?: readonly Operation<I, O>[];
  /** True if the file names no clients, so that each line counts as a client of its own. */
  readonly lacksClients?: boolean;
  /** Reports each part of the file that was skipped or that needed an assumption. */
  readonly warnings?: readonly HistoryWarning[];
  /**
   * Builds the history of all keys. To save memory, a parser may check keys while it reads the
   * file, and omit the linearizable ones from `history`. This function is set only in that case.
   */
  readonly whole?: () => readonly Operation<I, O>[];
  /**
   * The numbers of operations and keys in the whole file. Set only if the parser checked keys while
   * it read the file, and omitted the linearizable ones from `history`.
   */
  readonly size?: {
    readonly operations: number;
    readonly partitions: number;
    /** The number of operations that never returned. */
    readonly pending: number;
    /** The number of puts that returned ErrMaybe. */
    readonly uncertain: number;
  };
}
