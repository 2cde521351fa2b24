/** A pack's explanation of a failure, derived only from its trace. */
import type { TraceRecord } from '../../../sim/index.ts';

/** A protocol's own account of where a run went wrong. */
export interface Diagnosis {
  /** One or two sentences that state only recorded facts. */
  readonly finding: string;
  /** Events that matter, although no single step of them is known to. */
  readonly related?: readonly number[] | undefined;
  /** The steps that the finding is about. The first recorded one of each node is shown. */
  readonly pointers?: readonly Pointer[] | undefined;
  /** The messages that the finding is about. The statement that built each is shown. */
  readonly messages?: readonly CitedMessage[] | undefined;
}

/** The fields of a `send` record that identify its message. */
export type MessageId = Pick<TraceRecord, 'event' | 'to' | 'label' | 'n'>;

/** A message whose statement an explanation shows. */
export interface CitedMessage extends MessageId {
  /** The words for the message in the excerpt's heading, such as `the rejection`. */
  readonly name: string;
}

/**
 * Identifies a step by what the recording shows it to have done in an event:
 * - `write`: the node's last write, up to that event, of a name that matches `field`.
 * - `assignment`: the first assignment to such a name in the event itself.
 * - `reaction`: the assignment with which a call continued after it had tested such a name, or else
 *   that call's last test.
 * - `call`: the last statement of the event whose text matches `code`.
 */
export type Pointer = {
  readonly event: number;
  /** If set, the event is this node's last one with recorded code, up to `event`. */
  readonly node?: string | undefined;
  /** What a `call` did, or when another step ran, such as `after the rejection`. */
  readonly remark?: string | undefined;
} & (
  | { readonly role: 'write' | 'assignment' | 'reaction'; readonly field: RegExp }
  | { readonly role: 'call'; readonly code: RegExp }
);
