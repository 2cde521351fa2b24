/**
 * @module The contract of chain replication. An implementation exports `makeChainServer`. Faultlab
 *   provides the master and the clients. `faultlab init chain-replication FOLDER` writes a skeleton
 *   and a handout.
 */
import type { Member, Participant } from '../parts/member.ts';

/**
 * The events that a server may report for the invariant checks. An implementation must report
 * either all three kinds or none. `sn` is an update's sequence number, which the head assigns
 * starting from 1.
 */
export type ChainEvent =
  /** The server added the next update to its history. `value` is the key's new value. */
  | {
      readonly type: 'applied';
      readonly sn: number;
      /** The updated key. Undefined for a no-op update, such as a retransmitted request. */
      readonly key: string | undefined;
      readonly value: string;
    }
  /** The server replaced its state with a copy that includes the updates up to `sn`. */
  | { readonly type: 'copied'; readonly sn: number }
  /**
   * The server removed the updates up to `sn` from its list of forwarded updates (`Sent` in the
   * paper), because the tail has them.
   */
  | { readonly type: 'released'; readonly sn: number };

/** The settings of a server. */
export interface ChainServerConfig {
  /**
   * Reports an event to the invariant checks. Call it before sending any message that depends on
   * the event, so that the checks see events in causal order.
   */
  readonly report: (event: ChainEvent) => void;
}

/**
 * Creates a server without any state. It is called when a node starts, and again whenever the
 * master has removed the server. The server must handle the clients' `query` and `update` messages.
 */
export type MakeChainServer = (member: Member, config: ChainServerConfig) => Participant;

/** The names that a server may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'head:applied',
  'middle:before-forward',
  'tail:before-reply',
  'tail:before-ack',
  'join:before-yours',
];
