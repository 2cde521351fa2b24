/** A pack's choice of what the timeline of a failure shows. */
export interface TimelineFocus {
  /**
   * Matches the names of the messages, files and published fields of the layer on which this pack
   * runs, such as Raft. A failure's timeline leaves them out, unless its subject has such a name.
   */
  readonly lowerLayerNames?: RegExp | undefined;
  /**
   * Fields of requests that belong to a failure's subject if the request contains that subject. For
   * example, `shard` makes the timeline of a key follow the moves of its shard.
   */
  readonly relatedFields?: readonly string[] | undefined;
  /**
   * The names under which a timeline shows the operations of the history, if the code under test
   * knows them by other names than the checker's model does. Default: the recorded names.
   */
  readonly operationNames?: Readonly<Record<string, string>> | undefined;
  /** How the timeline of a failure words a built-in lab. */
  readonly timelineStyle?: TimelineStyle | undefined;
}

/** Facts about a built-in lab that the timeline of a failure cannot find in a trace. */
export interface TimelineStyle {
  /**
   * The roles by which a timeline introduces nodes, such as `controller`. A node has a role if
   * `name` matches its name, or `calls` a request or a call that it makes. Default: only clients
   * are introduced.
   */
  readonly nodeRoles?: Readonly<Record<string, { readonly name: RegExp; readonly calls?: RegExp }>>;
  /**
   * The error with which a server sends a client elsewhere. Such a reply is left out if it is
   * immediate, unless it belongs to an operation that the failure cites.
   */
  readonly redirect?: string;
  /** For some fields of the lower layer, the value that is shown when a node gets or loses it. */
  readonly lowerLayerState?: Readonly<Record<string, string>>;
  /** The published fields that list ascending numbers in a string, such as `"0 1 5"`. */
  readonly numberSets?: readonly string[];
  /** True if files hold the data of a job, so that only their names and sizes are shown. */
  readonly hasBulkFiles?: boolean;
}
