import type { ClusterState } from './cluster-state.ts';
import type { Challenge } from './challenge.ts';
import type { RunSpec } from './run-spec.ts';

/**
 * An interactive lesson. Each step plays a part of a run and explains the result. See docs/views.md
 * for a guide.
 */
export interface Lesson {
  /** The lesson's name in URLs, such as `votes-are-kept`. */
  readonly name: string;
  readonly title: string;
  /** The section of the paper that the lesson covers, such as `Raft §5.2`. */
  readonly source: string;
  /** A few sentences on the problem that the lesson solves. They open the first step. */
  readonly text: string;
  /** The run that the lesson starts from. Use as few nodes and operations as possible. */
  readonly run: RunSpec;
  /**
   * Display names of nodes, keys and values, such as `{ s0: 'S1', 'c0.0': 'pizza' }`. They replace
   * whole words wherever the run is shown. The lesson's own text uses the display names, and all
   * other fields use the IDs. Default: the IDs.
   */
  readonly names?: Readonly<Record<string, string>>;
  readonly steps: readonly LessonStep[];
  /** An exercise that follows the last step. */
  readonly challenge?: Challenge;
}

/** One step of a lesson: an action and its outcome. A test verifies the stated outcome. */
export interface LessonStep {
  /** The step's name in URLs, such as `crash`. Default: its position, from 1. */
  readonly name?: string;
  /** The number that links from version 0.3.0 or earlier use for this step. */
  readonly formerNumber?: number;
  /** The step's heading. It names the action, and not its outcome: `Crash s1 after its vote`. */
  readonly act: string;
  /** Introduces the nodes. Each entry is listed with the names of its nodes. Default: none. */
  readonly cast?: readonly CastEntry[];
  /** The situation at the start of the step. It is shown before the question. Default: none. */
  readonly setup?: string;
  /** Display names that add to or replace those of the lesson, for this step. */
  readonly names?: Readonly<Record<string, string>>;
  /** The titles of the panels to show. Default: all panels of the cluster view. */
  readonly panels?: readonly string[];
  /** A parameter that the reader varies. A step with a slider has no question. */
  readonly slider?: Slider;
  /** The fields that replace those of the lesson's run in this step. Default: none. */
  readonly change?: Partial<RunSpec>;
  /** A question that the reader answers before the step plays. Default: it plays at once. */
  readonly ask?: Prediction;
  /**
   * The time at which the question's situation is visible, in ms. The step plays up to this time,
   * and continues once the reader has answered. Default: the start of `windowMs`.
   */
  readonly askAtMs?: number;
  /**
   * The explanation of the step's outcome. If the step has a question, the explanation is hidden
   * until the reader has answered.
   */
  readonly say: string;
  /**
   * The interval of the run that the step plays, in ms. Playback stops at `until`, so the state at
   * that time must match the explanation in `say`.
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
  /** The expected violation in the lesson's words. It is shown instead of the checker's report. */
  readonly violation?: string;
}

/** One kind of node in a lesson. */
export interface CastEntry {
  /** The IDs of the nodes of this kind. */
  readonly nodes: readonly string[];
  /** The job of these nodes, such as `Servers. Each keeps a copy of the log.` */
  readonly text: string;
}

/**
 * A parameter with a few values. The page runs the system for each value, and draws one bar per
 * value for the measured consequence. The diagram shows the run of the selected value.
 */
export interface Slider {
  /** The parameter's name, such as `Election timeout`. */
  readonly label: string;
  /** Three to seven values, in ascending order. */
  readonly stops: readonly SliderStop[];
  /** The index of the stop that is selected first. Default: 0. */
  readonly initial?: number;
  readonly measure: Measure;
  /** The seeds over which each bar is averaged. Default: the seed of the step's run. */
  readonly seeds?: readonly string[];
}

/** One position of a lesson's slider, and the change that it makes to the run. */
export interface SliderStop {
  /** The value with its unit, such as `150 ms`. */
  readonly label: string;
  /** The fields that replace those of the step's run. `params` and `world` are merged. */
  readonly change: Partial<RunSpec>;
  /** The interval of the run to play, in ms. Default: that of the step. */
  readonly windowMs?: readonly [from: number, until: number];
}

/** A number that is computed from a finished run. */
export interface Measure {
  /** The name of the number, such as `Time without a leader`. */
  readonly label: string;
  /** The unit, such as `ms` or `%`. Default: none. */
  readonly unit?: string;
  /** Computes the number from the state at the end of the run. */
  read(state: ClusterState): number;
}

/** A multiple-choice question about what will happen next. */
export interface Prediction {
  readonly question: string;
  /** Two to four short answers. */
  readonly options: readonly string[];
  /** The correct answer, which must be one of `options`. */
  readonly answer: string;
  /** For each wrong option, an explanation of why it is wrong. Default: none. */
  readonly whyNot?: Readonly<Record<string, string>>;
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

/**
 * Returns the run that a step shows.
 * @param stop the index of the selected stop, if the step has a slider
 */
export function stepSpec({ run, steps }: Lesson, step: number, stop?: number): RunSpec {
  const { change = {}, slider } = steps[step]!;
  const spec = { ...run, ...change };
  if (slider === undefined) return spec;
  const selected = slider.stops[stop ?? slider.initial ?? 0]!;
  const { params, world, ...others } = selected.change;
  return {
    ...spec,
    ...others,
    ...(params && { params: { ...spec.params, ...params } }),
    ...(world && { world: { ...spec.world, ...world } }),
  };
}

/**
 * Returns the index of the step that a URL names, or -1 if there is none. A number refers to the
 * step that had this number in earlier versions, or else to a position.
 */
export function stepIndex({ steps }: Lesson, id: string): number {
  const named = steps.findIndex(({ name, formerNumber }) => name === id || formerNumber === +id);
  return named >= 0 ? named : steps.findIndex((_, i) => i + 1 === +id);
}
