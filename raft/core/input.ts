import type { Command } from '../contract.ts';
import type { Method, Rpcs } from './messages.ts';

/** An event that the Raft core handles. */
export type Input =
  | { readonly type: 'ElectionTimeout' }
  /** The heartbeat timer fired. Only leaders act on it. */
  | { readonly type: 'HeartbeatTimeout' }
  /** An RPC has arrived. */
  | { [M in Method]: { readonly type: M; readonly args: Rpcs[M]['args'] } }[Method]
  /**
   * An outgoing RPC completed. `reply` is undefined if it failed, whether or not it was executed.
   */
  | {
      [M in Method]: {
        readonly type: 'Reply';
        readonly from: number;
        readonly method: M;
        readonly args: Rpcs[M]['args'];
        readonly reply: Rpcs[M]['reply'] | undefined;
      };
    }[Method]
  | { readonly type: 'Start'; readonly command: Command }
  /** The service has a snapshot of everything up to and including `index`. */
  | { readonly type: 'Snapshot'; readonly index: number; readonly snapshot: string }
  /** Earlier `persist` effects are now durable. */
  | { readonly type: 'Persisted'; readonly lastIndex: number; readonly term: number };
