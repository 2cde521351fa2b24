/** A pack's explanation of a failure, derived only from its trace. */

/** A protocol's own account of where a run went wrong. */
export interface Diagnosis {
  /** One or two sentences that state only recorded facts. */
  readonly finding: string;
  /** Events that matter, although no single step of them is known to. */
  readonly related?: readonly number[] | undefined;
  /** The steps that the finding is about. The first one that was recorded is shown. */
  readonly pointers?: readonly Pointer[] | undefined;
}

/**
 * Identifies a step by its role in an event:
 * - `write`: the node's last write, up to that event, of a name that matches `field`.
 * - `reaction`: what a function did after it had tested such a name.
 * - `decision`: the last condition of the function with which the event started.
 * - `wait`: the wait with which the code continues after it has sent an RPC.
 * - `call`: the last statement of the event whose text matches `code`.
 * - `caller`: the call of the function in which the event ended.
 */
export type Pointer = {
  readonly event: number;
  /** If set, the event is this node's last one with recorded code, up to `event`. */
  readonly node?: string | undefined;
  /** A fact for the heading of the step's excerpt. */
  readonly remark?: string | undefined;
} & (
  | { readonly role: 'write' | 'reaction'; readonly field: RegExp }
  | { readonly role: 'call'; readonly code: RegExp }
  | { readonly role: 'decision' | 'wait' | 'caller' }
);
