import type { Challenge } from './challenge.ts';
import type { RunSpec } from './run-spec.ts';

/**
 * An interactive lesson for a reader of the paper. Each step plays a part of a run and explains the
 * result. See docs/views.md for a guide.
 */
export interface Lesson {
  /** The lesson's name in URLs, such as `votes-are-kept`. */
  readonly name: string;
  readonly title: string;
  /** The section of the paper that the lesson covers, such as `Raft §5.2`. */
  readonly source: string;
  /** An introduction of a few sentences that poses the lesson's question. */
  readonly text: string;
  /** The run that the lesson starts from. Use as few nodes and operations as possible. */
  readonly run: RunSpec;
  /**
   * Display names by node ID, such as `{ s0: 'S1' }`, to match a figure in the paper. The lesson's
   * own text uses the display names, and all other fields use the IDs. Default: the IDs.
   */
  readonly names?: Readonly<Record<string, string>>;
  readonly steps: readonly LessonStep[];
  /** An exercise that follows the last step. */
  readonly challenge?: Challenge;
}

/** One step of a lesson: an action and its outcome. A test verifies the stated outcome. */
export interface LessonStep {
  /** The step's heading, such as `Crash s1 after its vote`. */
  readonly act: string;
  /** The fields that replace those of the lesson's run in this step. Default: none. */
  readonly change?: Partial<RunSpec>;
  /** A question that the reader answers before the step plays. Default: it plays at once. */
  readonly ask?: Prediction;
  /**
   * The explanation of the step's outcome. If the step has a question, the explanation is hidden
   * until the reader has answered.
   */
  readonly say: string;
  /**
   * The interval of the run that the step plays, in ms. The step's question is asked at `from`.
   * Playback stops at `until`, so the state at that time must match the explanation in `say`.
   * Default: the whole run.
   */
  readonly windowMs?: readonly [from: number, until: number];
  /**
   * The nodes, messages and panel items that the step's explanation mentions. They are highlighted
   * when playback stops. Default: none.
   */
  readonly highlight?: readonly Highlight[];
  /** The nodes whose logs and tables are expanded in the timeline. Default: none. */
  readonly nodes?: readonly string[];
  /** Node states that the trace must contain. The lesson's test checks them. */
  readonly shows?: readonly Shown[];
  /** A substring of the reason of the expected violation. If unset, the run must pass. */
  readonly reason?: string;
}

/** A multiple-choice question about what will happen next. */
export interface Prediction {
  readonly question: string;
  /** Two to four short answers. */
  readonly options: readonly string[];
  /** The correct answer, which must be one of `options`. */
  readonly answer: string;
}

/** Something that a lesson step points at. The lesson's test checks that it exists. */
export type Highlight = NodeHighlight | MessageHighlight | PanelHighlight;

/** Draws a ring around a node. */
export interface NodeHighlight {
  readonly node: string;
  /** A few words to print next to the node. */
  readonly note?: string;
}

/**
 * Keeps messages on screen as labelled arrows after they have arrived. For each link, the last
 * matching message that was sent during the step is drawn. To draw the last two, repeat the
 * highlight.
 */
export interface MessageHighlight {
  /** The message type or RPC method. Replies have the type `<method>.reply`. */
  readonly message: string;
  /** The ID of the message's sender. Default: any sender. */
  readonly from?: string;
  /** The ID of the message's receiver. Default: any receiver. */
  readonly to?: string;
  /** Text to print on the arrow instead of the message's usual label. */
  readonly note?: string;
}

/** Outlines a part of a panel. */
export interface PanelHighlight {
  /** The panel's title. */
  readonly panel: string;
  /**
   * The items to outline: IDs of rows, tree items, vertices, owners or shards, or labels of quorum
   * counters. By default, all rows are selected if `indexes` is set. Otherwise nothing is outlined,
   * and only `note` is shown.
   */
  readonly ids?: readonly string[];
  /**
   * For a log panel, the log indexes to outline in the rows that `ids` selects. By default the
   * whole rows are outlined.
   */
  readonly indexes?: readonly number[];
  /** A few words to print below the panel, such as `on 3 of 5 servers, not committed`. */
  readonly note?: string;
}

/** Asserts that a node shows these field values no later than `byMs`. */
export interface Shown {
  readonly node: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly byMs: number;
}
