/**
 * @module The interface that a Paxos implementation must provide. It exports `makePaxosPeer`.
 *   Faultlab provides the key/value store that runs on the peers, and the clients. `faultlab init
 *   paxos FOLDER` writes starter code and instructions.
 */
import type { Env } from '../../sim/index.ts';

/** A proposal number, such as `[round, server, incarnation]`. It is compared from left to right. */
export type ProposalNumber = readonly number[];

/** A value with the number under which it was proposed (§2.2). Values are plain JSON. */
export interface Proposal {
  readonly n: ProposalNumber;
  readonly value: unknown;
}

/** The state of a Paxos instance as one peer sees it: decided, pending or forgotten. */
export type Status =
  | { readonly is: 'pending' | 'forgotten' }
  | { readonly is: 'decided'; readonly value: unknown };

/** One server's proposer, acceptor and learner for the instances 0, 1, 2, ... */
export interface PaxosPeer {
  /**
   * Starts proposing `value` for instance `seq`, and returns without waiting. The peer keeps trying
   * until it has learned the chosen value, which may be another one.
   */
  start(seq: number, value: unknown): void;
  /** Returns what this peer knows about instance `seq`, without contacting other peers. */
  status(seq: number): Status;
  /** Declares that this server will never again need the instances up to and including `seq`. */
  done(seq: number): void;
}

/**
 * The events that a peer may report, so that the simulator can check Paxos's invariants. Each type
 * is optional, but a peer that reports a type must report every event of that type.
 */
export type PaxosEvent =
  /** The acceptor is about to send a promise for `n`, with its last accepted proposal. */
  | {
      readonly type: 'promised';
      readonly seq: number;
      readonly n: ProposalNumber;
      readonly accepted?: Proposal | undefined;
    }
  /** The proposer is about to send accept requests for this proposal. */
  | ({ readonly type: 'proposed'; readonly seq: number } & Proposal)
  /** The acceptor is about to reply that it has accepted this proposal. */
  | ({ readonly type: 'accepted'; readonly seq: number } & Proposal)
  /** The learner has concluded that this value is chosen. */
  | { readonly type: 'learned'; readonly seq: number; readonly value: unknown }
  /** The peer has forgotten all instances below `min`. */
  | { readonly type: 'forgot'; readonly min: number };

/** The settings of a peer. */
export interface PaxosConfig {
  /** The node names of all peers, including this one (`env.id`). All peers get the same list. */
  readonly servers: readonly string[];
  /** The suggested mean delay before a proposer first retries with a higher number, in ms. */
  readonly waitMs: number;
  /**
   * True to suggest that a proposer keeps its number until it is preempted, and that it waits
   * longer on a slow network. Default: false.
   */
  readonly adaptsRetries?: boolean | undefined;
  /**
   * The peer must call this function whenever an instance becomes `decided`. The function may call
   * the peer's methods before it returns.
   */
  readonly onLearned: () => void;
  /** Reports a protocol event to the simulator, which uses it to check invariants. */
  readonly report: (event: PaxosEvent) => void;
}

/** Creates a peer. It is called when a node starts, and again after each crash. */
export type MakePaxosPeer = (env: Env, config: PaxosConfig) => PaxosPeer;

/** The names that a peer may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'acceptor:before-save',
  'acceptor:before-reply',
  'proposer:before-accept',
  'proposer:after-first-accept',
  'proposer:before-decided',
];

/** Returns a negative number if `a` is lower than `b`, a positive one if it is higher, or 0. */
export function compareProposalNumbers(a: ProposalNumber, b: ProposalNumber): number {
  for (let i = 0; i < a.length || i < b.length; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
