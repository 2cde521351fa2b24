/** The kinds of event in the event queue. */
export type EventKindName = 'start' | 'timer' | 'wake' | 'message' | 'answer' | 'invoke' | 'action';

/** The kinds of note that can be recorded during an event, such as sends, losses and log lines. */
export type NoteKind =
  | 'send'
  | 'lost'
  | 'late'
  | 'unknown'
  | 'gave-up'
  | 'log'
  | 'state'
  | 'save'
  | 'held'
  | 'duplicated'
  | 'corrupted'
  | 'probe'
  | 'crash'
  | 'restart'
  | 'pause'
  | 'resume'
  | 'fault'
  | 'heal'
  | 'invocation'
  | 'completion';

/** One entry of a trace: either an event, or a note recorded while an event was running. */
export interface TraceRecord {
  /** Number of the event; notes carry the number of the event they belong to. */
  readonly event: number;
  /** For an event: the number of the event that scheduled it. For a note: the same as `event`. */
  readonly cause: number;
  readonly timeUs: number;
  readonly kind: EventKindName | NoteKind;
  readonly node?: string | undefined;
  readonly incarnation?: number | undefined;
  /** The RPC method, message type, timer name or fault id. */
  readonly label: string;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /**
   * For a message, its sequence number among those of its type on its link. For a write to a disk,
   * the size of the file afterwards.
   */
  readonly n?: number | undefined;
  /** For the `send` of a reply, the number of the event in which its request arrived. */
  readonly replyTo?: number | undefined;
  readonly payload?: unknown;
  /** A log line, the description of a fault, or the short text that was written to a disk. */
  readonly text?: string | undefined;
}

/** Receives trace records. The kernel has no sink while tracing is off. */
export interface TraceSink {
  record(record: TraceRecord): void;
  /** If true, the records of messages have no payload, which saves copying each message. */
  readonly ignoresContent?: boolean;
  /** Called when a node sets a timer or a call's timeout, even if it never fires. */
  timerSet?(node: string, delayUs: number): void;
  /** Sets the receiving incarnation of the most recently recorded message event. */
  entered(incarnation: number): void;
  /**
   * Called with true before a node's state is observed and checked, and with false afterwards.
   * @param isAboutCall true if a failure of the check is about the call that the node is making
   */
  observing?(isObserving: boolean, isAboutCall?: boolean): void;
  /** Called at the moment of the run's failure, while the code that caused it is still running. */
  failed?(): void;
  /** Discards all records, for when a run starts over. */
  restart?(): void;
}

/** All kinds of event. The type makes compilation fail if a new kind is missing. */
const EVENTS: Readonly<Record<EventKindName, true>> = {
  start: true,
  timer: true,
  wake: true,
  message: true,
  answer: true,
  invoke: true,
  action: true,
};

/** Returns true if a record is an event, as opposed to a note within an event. */
export function isEvent({ kind }: TraceRecord): boolean {
  return kind in EVENTS;
}
