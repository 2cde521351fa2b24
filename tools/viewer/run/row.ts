/** The kinds of row in a run's diagram, and the choices that decide which rows it has. */
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import type { Span } from '../../../framework/definitions/define/span.ts';
import type { PlacedRow } from '../canvas/frame.ts';
import type { Operation } from '../model/operations.ts';
import type { Fact } from '../model/over-time.ts';
import type { TimeWindow } from '../time/time-window.ts';

/**
 * Time intervals, distributed over lines (tracks) so that none overlap. Each line is sorted by
 * time.
 */
export interface Tracks<T> {
  readonly items: readonly (readonly T[])[];
  readonly fromUs: readonly Float64Array[];
  readonly untilUs: readonly Float64Array[];
}

/** A piece of work, such as a map task, with its start and end times in µs. */
export interface TimedSpan {
  readonly span: Span;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** One row of the diagram. */
export type Row =
  | (PlacedRow & { readonly kind: 'section'; readonly isFolded: boolean; readonly note: string })
  | (PlacedRow & { readonly kind: 'fact'; readonly fact: Fact; readonly isInner: boolean })
  | (PlacedRow & { readonly kind: 'faults'; readonly tracks: Tracks<FaultSpan> })
  | (PlacedRow & { readonly kind: 'lane'; readonly lane: number; readonly stripHeight: number })
  | (PlacedRow & { readonly kind: 'folded'; readonly lanes: readonly number[] })
  | (PlacedRow & { readonly kind: 'operations'; readonly tracks: Tracks<Operation> })
  | (PlacedRow & {
      readonly kind: 'spans';
      readonly tracks: Tracks<TimedSpan>;
      readonly isNumbers: boolean;
    });

/** A row that has no position yet. */
export type Content = {
  [K in Row['kind']]: Omit<Extract<Row, { kind: K }>, 'y'>;
}[Row['kind']];

/** The user's choices that determine which rows are shown. */
export interface RowChoices {
  readonly folded: ReadonlySet<string>;
  readonly hiddenNodes: ReadonlySet<string>;
  /** The nodes whose state rows are expanded. */
  readonly expanded: ReadonlySet<string>;
  /** The rows of the system's state tables that are plotted over time in the diagram. */
  readonly pinned: ReadonlySet<string>;
  /**
   * True to show one row per owner, such as a shard group. False for one per item, such as a shard.
   */
  readonly isByOwner: boolean;
  /** True if a failure's nodes and state get the room, and the other events are dimmed. */
  readonly isDimmed: boolean;
  readonly window: TimeWindow;
  /** The index of the selected trace record, or -1. Its lane is never folded. */
  readonly selected: number;
}
