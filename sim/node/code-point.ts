/** A place in a node's code that execution has just reached. */
export type Reached =
  /** The incarnation's n-th env call, starting at 1. */
  | { readonly call: number; readonly when: 'before' | 'after' }
  /** A point that the code named with {@link Env.point}. */
  | { readonly point: string };

/** A crash point that waits for a node to reach a place in its code. */
export interface Trap {
  /** The incarnation number that the trap applies to, or undefined for any incarnation. */
  readonly life: number | undefined;
  /**
   * Called before and after every env call, and at every named point. Throws a CrashSignal if it
   * crashes the node.
   */
  reached(place: Reached): void;
}

/** When an env call was made. */
export interface CallTime {
  readonly atMs: number;
  /** Number of messages that all nodes had sent by then. Always 0 unless `recordFates` is on. */
  readonly sent: number;
}

/** Called for every env call, so that crash points can be enumerated. */
export type CallRecorder = (
  node: string,
  life: number,
  call: string,
  n: number,
  time?: CallTime,
) => void;
