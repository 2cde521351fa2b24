/**
 * @module The contract of chain replication. An implementation exports `makeChainServer`. Faultlab
 *   provides the master and the clients. `faultlab init chain-replication FOLDER` writes a skeleton
 *   and a handout.
 */
import type { Member, Participant } from '../parts/member.ts';

/**
 * The events that a server may report: all three, or none. Updates are numbered from 1, in the
 * head's order.
 */
export type ChainEvent =
  /** The server added the next update to its history. `value` is the key's new value. */
  | {
      readonly type: 'applied';
      readonly sn: number;
      /** Undefined for an update that changes nothing, such as a repeated request. */
      readonly key: string | undefined;
      readonly value: string;
    }
  /** The server replaced its state with a copy that includes the updates up to `sn`. */
  | { readonly type: 'copied'; readonly sn: number }
  /** The server removed the updates up to `sn` from `Sent`, because the tail has them. */
  | { readonly type: 'released'; readonly sn: number };

/** The settings of a server. */
export interface ChainServerConfig {
  /** Reports an event to the invariants. Report it before you send a message that reveals it. */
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
