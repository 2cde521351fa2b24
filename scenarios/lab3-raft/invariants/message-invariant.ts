import type { Problem } from '../../../sim/index.ts';
import type { ObservedServer } from './observed-server.ts';
import type { Spoken } from './spoken.ts';

/** A property that is checked for each message that a server sends or receives. */
export interface MessageInvariant {
  readonly name: string;
  /** Returns a description of the violation, or undefined if the invariant holds. */
  spoke(server: ObservedServer, message: Spoken): Problem | undefined;
}
