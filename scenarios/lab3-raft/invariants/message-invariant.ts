import type { Problem } from '../../../sim/index.ts';
import type { ObservedServer } from './observed-server.ts';
import type { ObservedMessage } from './observed-message.ts';

/** A property that is checked for each message that a server sends or receives. */
export interface MessageInvariant {
  readonly name: string;
  /** Returns a description of the violation, or undefined if the invariant holds. */
  onMessage(server: ObservedServer, message: ObservedMessage): Problem | undefined;
}
