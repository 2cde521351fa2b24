/** The state of a run at one moment, which is the input of a cluster view's functions. */

/** The fields that a node publishes with `env.show`, by name. */
export type Fields = Readonly<Record<string, unknown>>;

/** The state of all nodes after one event. Do not keep it, because the next event modifies it. */
export interface ClusterState<F = Fields> {
  /** The virtual time at which this state was captured, in ms. */
  readonly nowMs: number;
  /** The scenario's parameters. */
  readonly params: Readonly<Record<string, unknown>>;
  /** The nodes that are neither clients nor hidden, sorted by ID. */
  readonly servers: readonly NodeState<F>[];
  readonly clients: readonly NodeState<F>[];
  /** The messages that have been delivered so far, oldest first. Use them to count votes. */
  readonly messages: readonly DeliveredMessage[];
  /** The client operations that have started so far, oldest first. */
  readonly operations: readonly ClientOperation[];
  /**
   * Returns the state of the node with this ID, or an empty state if there is no such node. Pass
   * `''` to get the cluster-wide state, which the scenario reports with `t.reveal(view, '', ...)`.
   */
  node(id: string): NodeState<F>;
}

/** The visible state of one node. */
export interface NodeState<F = Fields> {
  readonly id: string;
  readonly status: 'up' | 'down' | 'paused';
  readonly isClient: boolean;
  /**
   * The latest value of each field that the node has published with `env.show`. A node that is down
   * keeps its last values, and a restart clears them.
   */
  readonly fields: Partial<F>;
  /**
   * Every change of the node's fields so far, oldest first and across restarts. Use it for fields
   * that report events, such as `{ accepted: { n, value } }`.
   */
  readonly updates: readonly FieldUpdate<F>[];
  /** Returns the node's entries in the `log` view named `view`. Compacted entries are omitted. */
  log(view: string): readonly StoredEntry[];
  /** Returns the rows of the node's `table` view with this name, by key. */
  table(view: string): ReadonlyMap<string, Readonly<Record<string, string | number>>>;
  /**
   * Returns all values that the scenario has passed to `t.reveal(name, node, ...)`, oldest first.
   * The pack does not need a view with this name.
   */
  revealed<T = unknown>(name: string): readonly T[];
}

/** The effect of one `env.show` call that changed at least one field. */
export interface FieldUpdate<F = Fields> {
  readonly atMs: number;
  /**
   * The fields that this `env.show` call changed. A field whose value stayed the same is omitted.
   */
  readonly changed: Partial<F>;
  /** All of the node's fields after the `env.show` call. */
  readonly fields: Partial<F>;
}

/** An entry of a `log` view. */
export interface StoredEntry {
  readonly index: number;
  /** The number that colours the entry, such as its term. */
  readonly group: number;
  readonly text: string;
}

/** A request, reply or one-way message that has reached its receiver. */
export interface DeliveredMessage {
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  /** The message type or RPC method. Replies have the type `<method>.reply`. */
  readonly type: string;
  readonly content: unknown;
  /** For a reply, the content of its request. */
  readonly request?: unknown;
}

/** An operation that a client recorded with `t.record`. */
export interface ClientOperation {
  readonly client: string;
  readonly input: unknown;
  /** The call in its system's words, such as `scan("k")`, if the scenario has given it a label. */
  readonly label?: string | undefined;
  readonly fromMs: number;
  /** The time at which the operation returned. Undefined while it is pending. */
  readonly untilMs?: number | undefined;
  readonly output?: unknown;
}
