/**
 * The panels of a cluster view. A panel has a kind, which determines how it is drawn, and a `read`
 * function that computes its content from the state of the run. The content must be JSON.
 */
import type { ClusterState, Fields } from './cluster-state.ts';

/** The emphasis with which a value is drawn. */
export type Tone = 'strong' | 'warn' | 'quiet' | 'good' | 'bad';

/**
 * Selects one of eight fill colours. Equal keys have equal colours in all panels, nodes and runs.
 * Consecutive integers, such as terms, have different colours, and 0 is grey. A string that ends in
 * a number, such as `g2`, has the colour of that number.
 */
export type ColorKey = number | string;

/**
 * The optional styling of an item in a panel. If both `tone` and `color` are set, `color`
 * determines the fill.
 */
export interface Styled {
  readonly tone?: Tone | undefined;
  readonly color?: ColorKey | undefined;
}

/** The content of each kind of panel. */
export interface PanelContents {
  readonly log: LogGrid;
  readonly quorum: QuorumCounters;
  readonly intervals: TimeIntervals;
  readonly table: DataTable;
  readonly tree: Tree;
  readonly shards: ShardOwners;
  readonly graph: Graph;
}

export type PanelKind = keyof PanelContents;

/** A panel of kind `K`, such as a log grid or a table. */
export interface PanelOf<K extends PanelKind, F = Fields> {
  readonly kind: K;
  /**
   * The panel's heading. Lessons refer to the panel by its title, so the title must be unique
   * within the view.
   */
  readonly title: string;
  /** A legend below the panel, such as `number = term, solid = committed`. */
  readonly caption?: string;
  /** If true, the panel appears only in the lesson steps that list it. Default: false. */
  readonly isForLessons?: boolean;
  /**
   * True if the panel shows only what the scenario observes from outside. It is then also drawn for
   * a user's implementation that publishes no state. Default: false.
   */
  readonly isObserved?: boolean;
  /**
   * Computes the panel's content. It must also work at the start of the run, before any node has
   * published a field with `env.show`.
   */
  read(state: ClusterState<F>): PanelContents[K];
}

/** A panel of any kind. */
export type Panel<F = Fields> = { [K in PanelKind]: PanelOf<K, F> }[PanelKind];

/**
 * One row of boxes per replica, aligned by index, as in the figures of the Raft paper. If the logs
 * are long, only the last columns are drawn.
 */
export interface LogGrid {
  readonly rows: readonly LogRow[];
  /** The reason why the logs are unknown. If set, it is shown instead of the rows. */
  readonly note?: string;
  /** The name of the numbers above the columns, such as `index` or `offset`. Default: none. */
  readonly indexLabel?: string | undefined;
  /** Labelled vertical lines, each drawn before the column `index`, such as a chunk boundary. */
  readonly dividers?: readonly { readonly index: number; readonly label: string }[] | undefined;
}

/** One replica's log in a log panel. */
export interface LogRow {
  /** The row's label, usually a node ID. The row is dimmed while that node is down. */
  readonly id: string;
  /** The entries of this replica's log. Gaps between indexes are allowed. */
  readonly cells: readonly LogCell[];
  /** The last index that a snapshot has replaced. Default: no snapshot. */
  readonly snapshot?: number | undefined;
  /** The text in the boxes that the snapshot has replaced. Default: `snapshot`. */
  readonly snapshotText?: string | undefined;
}

/** One log entry, drawn as a box in a {@link LogRow}. */
export interface LogCell extends Styled {
  readonly index: number;
  /** The text in the box, such as the term. Up to six characters fit. */
  readonly text: string;
  /** If true, the box has a solid outline (committed, chosen). Otherwise the outline is dashed. */
  readonly isFinal?: boolean | undefined;
  /** A longer description for the tooltip, such as the command. */
  readonly detail?: string | undefined;
}

/** Vote counts, each drawn as one chip per member and a total such as "2 of 3 needed". */
export interface QuorumCounters {
  readonly counters: readonly QuorumCounter[];
  /** A sentence below the counts, such as the reason why there are none. */
  readonly note?: string;
}

/** The progress of one vote towards a quorum, as a panel shows it. */
export interface QuorumCounter {
  /** The subject of the vote, such as `Votes for s0 in term 2`. */
  readonly label: string;
  /** The nodes that may vote. */
  readonly members: readonly string[];
  /** The members that have agreed. */
  readonly yes: readonly string[];
  /** The members that have voted against. Default: none. */
  readonly no?: readonly string[] | undefined;
  /** The number of `yes` votes that makes a quorum. */
  readonly needed: number;
}

/** Bars and marks on a time axis, with a line at the current time. Times are in ms. */
export interface TimeIntervals {
  readonly rows: readonly IntervalRow[];
  /**
   * The visible part of the axis. Default: wide enough for all bars, marks and the current time.
   */
  readonly rangeMs?: readonly [from: number, until: number] | undefined;
}

/** A labelled row of time intervals and points in time in a panel. */
export interface IntervalRow {
  /** The row's label, such as a node ID or `Commit wait`. */
  readonly id: string;
  readonly bars?: readonly IntervalBar[] | undefined;
  /** Points in time, such as a commit timestamp. */
  readonly marks?: readonly IntervalMark[] | undefined;
}

/** A time interval, drawn as a bar in an {@link IntervalRow}. */
export interface IntervalBar extends Styled {
  readonly fromMs: number;
  /** If undefined, the bar grows with the current time, like a wait that has not ended. */
  readonly untilMs?: number | undefined;
  /**
   * If true, `fromMs` and `untilMs` are offsets from the current time, so the bar moves with the
   * cursor. A TrueTime interval is `{ fromMs: -7, untilMs: 3, isRelative: true }`.
   */
  readonly isRelative?: boolean | undefined;
  readonly label?: string | undefined;
}

/** A labelled point in time in an {@link IntervalRow}. */
export interface IntervalMark extends Styled {
  readonly atMs: number;
  readonly label: string;
}

/** A table, for example of locks, versions or replicas. At most 30 rows are drawn. */
export interface DataTable {
  /** The column headings, starting with the heading of the rows' IDs. */
  readonly columns: readonly string[];
  readonly rows: readonly DataRow[];
}

/** One row of a table in a panel. */
export interface DataRow {
  /** The first cell of the row, such as a key or a node ID. */
  readonly id: string;
  /** The cells of the row that follow the `id` cell. */
  readonly cells: readonly DataCell[];
}

/** A plain value, or a string that is drawn as a coloured badge. */
export type DataCell = string | number | (Styled & { readonly text: string });

/** A tree or a forest, such as znodes or a chain of blocks with forks. */
export interface Tree {
  /**
   * `outline` indents children below their parent, like a file browser. `branches` draws linked
   * boxes, and abridges a deep tree to its forks and last levels. Default: `outline`.
   */
  readonly shape?: 'outline' | 'branches' | undefined;
  /** The items of the tree. Items with the same parent are drawn in this order. */
  readonly items: readonly TreeItem[];
}

/** One item of a tree panel, linked to its parent by ID. */
export interface TreeItem extends Styled {
  readonly id: string;
  /** The ID of the parent. If it is undefined or not in the list, the item is a root. */
  readonly parent?: string | undefined;
  /** The text to display. Default: the ID. */
  readonly label?: string | undefined;
  /** Smaller text next to the label, such as a value or an owner. */
  readonly detail?: string | undefined;
}

/** One box per owner, with a chip for each shard, chunk or partition that the owner stores. */
export interface ShardOwners {
  readonly owners: readonly ShardOwner[];
}

/** A group or server, drawn as a box that contains its shards. */
export interface ShardOwner {
  /** The label of the box, such as a group or a server. */
  readonly id: string;
  /** Smaller text next to the label, such as `config 3`. */
  readonly detail?: string | undefined;
  /** The owner's shards. A replicated or moving shard may appear under several owners. */
  readonly shards: readonly OwnedShard[];
}

/** One shard in the box of a {@link ShardOwner}. */
export interface OwnedShard extends Styled {
  readonly id: string;
  /** A word below the ID, such as `frozen` or `v2`. */
  readonly detail?: string | undefined;
  /**
   * True if this owner stores the shard but does not serve it. The shard is then drawn with a
   * dashed outline.
   */
  readonly isInactive?: boolean | undefined;
}

/**
 * A directed graph, such as tasks or dependencies, drawn in columns from left to right. Cycles are
 * allowed. About six columns of eight vertices fit, so return only the relevant part.
 */
export interface Graph {
  readonly vertices: readonly GraphVertex[];
  /** The edges. An edge is omitted if one of its vertices is not in the list. */
  readonly edges: readonly GraphEdge[];
}

/** A vertex of a graph panel, such as a task. */
export interface GraphVertex extends Styled {
  readonly id: string;
  /** The text to display. Default: the ID. */
  readonly label?: string | undefined;
  /** A second line, such as the worker that runs the task. */
  readonly detail?: string | undefined;
  /** The column, from 0. Default: one more than the highest column of the vertex's predecessors. */
  readonly column?: number | undefined;
}

/** A directed edge of a graph panel. `from` and `to` are vertex IDs. */
export interface GraphEdge {
  readonly from: string;
  readonly to: string;
  readonly label?: string | undefined;
  readonly tone?: Tone | undefined;
}
