/**
 * The description of a system's cluster view: the animated diagram of nodes and messages that the
 * playground shows. See docs/views.md for a guide.
 *
 * The functions of a view are pure. They are called after the run has ended, once for each moment
 * at which the state changed, and a page stores their results. They cannot affect the run.
 */
import type { RunSpec } from './run-spec.ts';
import type { ClusterState, Fields, NodeState } from './cluster-state.ts';
import type { ColorKey, Panel, Tone } from './panels.ts';
import type { Intent } from '../definitions/define/plan.ts';

/**
 * The arrangement of the servers. Clients are always drawn in a row below the servers.
 * - `ring`: on a circle. Use it for peers, such as Raft servers or Paxos acceptors.
 * - `chain`: in a row, ordered by {@link NodeLook.place}. Servers without a place, such as a master
 *   or a spare, are drawn above the row.
 * - `groups`: in one labelled box per {@link ClusterView.groupOf}. Servers without a group are
 *   drawn above the boxes.
 * - `regions`: like `groups`, but the boxes are tinted columns that stand for data centres.
 */
export type Layout = 'ring' | 'chain' | 'groups' | 'regions';

/**
 * The appearance of one node at one moment. The viewer adds its name, and marks it if it is down.
 */
export interface NodeLook {
  /** The caption below the node, such as `leader`. Keep it under 18 characters. */
  readonly role?: string | undefined;
  /** A second line inside the node, such as `term 4`. Keep it under 10 characters. */
  readonly detail?: string | undefined;
  /** How the node is emphasized. `strong` draws a heavy outline, and `bad` draws a red outline. */
  readonly tone?: Tone | undefined;
  /**
   * A value that selects the fill colour, such as the node's term. Default: the colour of `tone`.
   */
  readonly color?: ColorKey | undefined;
  /** A timeout or lease, drawn as an arc around the node that shrinks as the time runs out. */
  readonly timer?: NodeTimer | undefined;
  /** The node's position in a `chain` layout. The lowest number is drawn on the left. */
  readonly place?: number | undefined;
}

/** A running timer. Times are in ms of virtual time. */
export interface NodeTimer {
  /** The name of the timer, such as `election timeout`. */
  readonly label: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A client operation that the user can send with the "Send request" button. */
export interface ClientRequest {
  /** The menu entry, such as `Append to k0`. */
  readonly label: string;
  /** The operation to send, in the same form as the client operations in the scenario's plans. */
  readonly intent: Intent;
}

/**
 * Describes how the playground draws a system. Create it with {@link clusterView}, and add it to
 * the pack's `views`. `F` is the type of the fields that the nodes publish with `env.show`.
 */
export interface ClusterView<F = Fields> {
  readonly kind: 'cluster';
  /**
   * Restricts the view to scenarios whose names start with one of these prefixes. A run uses the
   * first cluster view of its pack that matches. Default: all scenarios.
   */
  readonly scenarios?: readonly string[];
  /** How the servers are arranged in the diagram. Default: `ring`. */
  readonly layout?: Layout;
  /** Returns the title of a server's box in a `groups` or `regions` layout, such as `Group 1`. */
  groupOf?(id: string): string | undefined;
  /** Returns true for a client. Default: the plan's clients, and nodes that record operations. */
  isClient?(id: string): boolean;
  /**
   * Returns true for a node that is not drawn, such as an auditor. Its messages are hidden too. A
   * client that the run's failure is about is always drawn.
   */
  isHidden?(id: string): boolean;
  /**
   * Returns the appearance of a server or client. By default, the node's caption is the value of
   * the field named in `strip` of the pack's `fields` view, or else the value of the field `role`.
   */
  node?(node: NodeState<F>, state: ClusterState<F>): NodeLook;
  /**
   * Returns a sentence about an event that changed a node's fields, such as `s0 won the election
   * for term 2.` The sentence appears below the diagram, and the Step button stops at the
   * event. If `narrate` returns undefined, the viewer describes the messages that the event sent
   * instead, using their `MessageLabel.told` text.
   * @param before the node's fields before the event
   */
  narrate?(node: NodeState<F>, before: Partial<F>, state: ClusterState<F>): string | undefined;
  /**
   * Routine messages, by type (`Ping`) or by label (`heartbeat`). They and their replies are drawn
   * as small dots, and playback does not slow down for them.
   */
  readonly background?: readonly string[];
  /** The panels next to the diagram, from top to bottom. One or two fit on a screen. */
  readonly panels?: readonly Panel<F>[];
  /** The requests that a user can send. Default: the first operation of the plan's first client. */
  readonly requests?: readonly ClientRequest[];
  /**
   * The run that the playground opens when the user experiments outside of a lesson. The user
   * injects the faults, so the run should have none of its own, and a long fault phase. Default:
   * the run of the pack's first lesson, or else its scenario `quiet`, or else its first one.
   */
  readonly playground?: RunSpec | undefined;
}

/**
 * Defines a cluster view.
 * @example
 * clusterView<{ role: string; epoch: number }>({
 *   node: ({ fields }) => ({ role: fields.role, detail: `epoch ${fields.epoch ?? 0}` }),
 * });
 */
export function clusterView<F = Fields>(view: Omit<ClusterView<F>, 'kind'>): ClusterView {
  return { kind: 'cluster', ...view };
}
