import type { ClusterView } from './cluster-view.ts';
import type { Tone } from './panels.ts';

export type { Tone };

/**
 * Describes, as data, how the viewer draws a system. The input of a view is the fields that nodes
 * show (`env.show`), the state that the scenario reports ({@link Tester.reveal}) and the run's
 * spans. The viewer knows these kinds of view, but no protocol.
 */
export type View = DrawnView | MessagesView | ClusterView;

/** The views that the timeline draws. */
export type DrawnView = FieldsView | LogView | TableView | OwnershipView | TimelineView;

/** Shows the fields of each node, and optionally one field as a coloured strip over time. */
export interface FieldsView {
  readonly kind: 'fields';
  readonly title: string;
  /** The fields in display order. Other fields that a node shows are listed after them. */
  readonly fields: readonly ShownField[];
  /** The field to draw as a coloured strip along each node's timeline. Default: no strip. */
  readonly strip?: StripView;
  /** The field changes that appear in the story, which is the viewer's summary of a run. */
  readonly story?: readonly StoryRule[];
}

export interface ShownField {
  readonly name: string;
  /** The label to display. Default: the field's name. */
  readonly title?: string;
}

export interface StripView {
  readonly field: string;
  /**
   * The emphasis, such as `strong` or `bad`, with which each value of the field is drawn. By
   * default each value gets its own colour.
   */
  readonly tones?: Readonly<Record<string, Tone>>;
  /** A second field to print after the value, as in `term 3`. */
  readonly beside?: ShownField;
}

/** Selects the changes of a field that are listed in the story, the viewer's summary of a run. */
export interface StoryRule {
  readonly field: string;
  /**
   * A change is listed when the field takes this value. If unset, a change is listed when the field
   * reaches a number higher than all of its earlier values.
   */
  readonly becomes?: string;
  /** The phrase that describes the change, such as `is leader` or `commits`. */
  readonly words: string;
  /** A second field whose value is printed with the change, such as the term. */
  readonly beside?: ShownField;
}

/** Shows each node's log as a row of entries. The scenario reports it with {@link LogChange}. */
export interface LogView {
  readonly kind: 'log';
  /** The view name to pass to {@link Tester.reveal}. */
  readonly name: string;
  readonly title: string;
  /**
   * Node fields whose values are log indexes to mark on the log, each with a label. For example,
   * the field `commitIndex` may have the label `committed`.
   */
  readonly marks: readonly Required<ShownField>[];
  /** The label of the number that colours an entry, such as `term`. */
  readonly group: string;
}

/** Replaces the entries of a log from an index to its end. */
export interface LogChange {
  /** The index before the first stored entry. Entries up to it have been compacted. */
  readonly base: number;
  /** The first index that changed. */
  readonly from: number;
  /**
   * The entries from index `from` to the end of the log. Each has the number that selects its
   * colour, such as its term, and its text.
   */
  readonly entries: readonly (readonly [group: number, text: string])[];
}

/**
 * Shows rows by key, per node or for the whole system. The scenario reports changes as lists of
 * {@link RowChange}. An empty list clears the table.
 */
export interface TableView {
  readonly kind: 'table';
  readonly name: string;
  readonly title: string;
  /** The heading of the key column. */
  readonly key: string;
  readonly columns: readonly ShownField[];
}

/** Sets the cells of a row, or deletes the row if `cells` is unset. */
export interface RowChange {
  readonly row: string;
  readonly cells?: Readonly<Record<string, string | number>>;
}

/** Shows ownership over time, such as shards and their groups, as rows of coloured spans. */
export interface OwnershipView {
  readonly kind: 'ownership';
  readonly title: string;
  /**
   * The name of the timeline row whose spans show configuration numbers instead of owners, such as
   * `config`. Default: no such row.
   */
  readonly numbers?: string;
}

/** Shows what each node worked on over time, as rows of spans. */
export interface TimelineView {
  readonly kind: 'timeline';
  readonly title: string;
}

/** Labels messages in the system's own terms. A page stores the labels, not these functions. */
export interface MessagesView {
  readonly kind: 'messages';
  /** Maps a message type, such as `RequestVote` or `RequestVote.reply`, to its label function. */
  readonly words: Readonly<Record<string, MessageWords>>;
}

/**
 * Labels a message, given its content and its context ({@link Sent}). Returns a short label for the
 * message's arrow, or a {@link MessageLabel}. If it returns undefined, the message type is shown.
 */
export type MessageWords = (content: never, sent: never) => string | MessageLabel | undefined;

/** The labels of one message in the viewer. */
export interface MessageLabel {
  /** The label on the arrow, such as `entry 5`. */
  readonly short: string;
  /**
   * The text that follows the sender's name in the viewer's summary of the run, such as `votes for
   * s1 in term 3`. If unset, the summary omits the message.
   */
  readonly told?: string | undefined;
}

/** The context of a message, for labelling it. */
export interface Sent<Request = unknown, Sender = unknown> {
  readonly from: string;
  readonly to: string;
  /** For a reply, the content of the request. */
  readonly request: Request;
  /**
   * The sender's visible state after the sending event: its fields by name, the {@link LastEntry}
   * of each log, and the rows of each table.
   */
  readonly sender: Sender;
}

/** The last entry of a log in the visible state of a message's sender. */
export interface LastEntry {
  readonly index: number;
  /** The number that colours the entry, such as its term. */
  readonly group: number;
}
