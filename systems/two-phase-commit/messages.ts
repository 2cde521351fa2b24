/** The messages between the reference coordinator and its workers. */
import type { Age, Step } from '../parts/transaction.ts';

/** The facts that a worker needs about a transaction. */
export interface TransactionInfo {
  readonly tid: string;
  /** The nodes that a worker can ask for the outcome. */
  readonly coordinator: readonly string[];
  readonly age: Age;
}

/** A request to a worker to execute one step of a transaction. */
export interface DoRequest extends TransactionInfo {
  /** The index of the step in its transaction. */
  readonly k: number;
  readonly step: Step;
  /**
   * An opaque token from the worker's first reply, or undefined in the first request to that
   * worker. It lets the worker verify that it has held the transaction's locks without
   * interruption.
   *
   * Tickets are not in the book. Suppose that a worker loses a transaction's locks in a crash, and
   * a delayed duplicate of the first request then starts the transaction again. The worker issues a
   * new ticket, so it rejects the remaining steps and the PREPARE, which carry the old one.
   */
  readonly ticket?: string | undefined;
}

export interface StepResult {
  readonly ticket: string;
  /** The key's value before the transaction step was executed. */
  readonly value: number;
}

export type DoReply = StepResult | 'ABORTED';

export interface PrepareRequest {
  readonly tid: string;
  readonly ticket: string;
}

export type Vote = 'PREPARED' | 'ABORTED';
