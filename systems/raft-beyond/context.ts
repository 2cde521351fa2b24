/**
 * Internal interfaces: what a node provides to its replicas, and what a replica provides to the
 * code for elections, membership changes and leadership.
 */
import type { Input } from '../../raft/core/input.ts';
import type { State } from '../../raft/core/state.ts';
import type { Env } from '../../sim/index.ts';
import type { Entry, LoggedConfiguration } from './configuration.ts';
import type { Outcome, RaftNodeConfig } from './contract.ts';
import type { ExtensionRules } from './rules.ts';

/** The state and functions that all replicas of one node share. */
export interface NodeContext {
  readonly env: Env;
  readonly config: RaftNodeConfig;
  readonly rules: ExtensionRules;
  /** Calls another node. `done` is called only if a reply arrives. */
  call<Reply>(to: string, method: string, args: object, done: (reply: Reply) => void): void;
  /** Schedules a round of heartbeats for a group, without waiting for the periodic timer. */
  requestRound(group: number): void;
}

/** The interface of one group's replica that the code for elections and leadership uses. */
export interface ReplicaContext {
  readonly node: NodeContext;
  readonly id: string;
  readonly group: number;
  /** The state of the basic Raft implementation (raft/core) that this replica extends. */
  readonly state: State;
  /** The latest configuration in the log, whether or not it is committed. */
  readonly configuration: LoggedConfiguration;
  /** True if an entry of the current term is committed. */
  readonly hasCommittedInTerm: boolean;
  /** Returns the last configuration at or before a log index. */
  configurationAt(index: number): LoggedConfiguration;
  /** On a leader, returns the highest index that is known to be on a server's disk. */
  matchIndexOf(server: string): number;
  /** Appends an entry to a leader's log, and returns its index. */
  append(entry: Entry): number;
  /** Passes one input to the Raft core, and performs the resulting effects. */
  step(input: Input): unknown;
  /** Becomes a follower if `term` is higher than the current term. */
  observeTerm(term: number): void;
  /** Gives up the leadership without changing the term. */
  stepDown(): void;
}

/** Returns the reply to an administrative request that the leader rejects. */
export function rejected(reason: string): Outcome {
  return { status: 'rejected', reason };
}
