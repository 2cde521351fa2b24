/** Leadership transfer (§3.10). */
import type { Outcome } from './contract.ts';
import { rejected, type ReplicaContext } from './context.ts';

interface Attempt {
  readonly target: string;
  readonly startedAt: number;
  readonly done: (outcome: Outcome) => void;
  isSent: boolean;
}

/**
 * Runs one leader's leadership transfers. During a transfer, the leader accepts no writes and no
 * new membership changes.
 */
export class Transfer {
  /**
   * True once `TimeoutNow` has been sent. It stays true for the whole term, because the message may
   * arrive after the transfer is over.
   */
  hasSentTimeoutNow = false;
  private readonly replica: ReplicaContext;
  private attempt: Attempt | undefined;

  constructor(replica: ReplicaContext) {
    this.replica = replica;
  }

  get isInProgress(): boolean {
    return this.attempt !== undefined;
  }

  start(target: string, done: Attempt['done']): void {
    const { id, configuration, node } = this.replica;
    if (!configuration.voters.includes(target)) {
      return done(rejected(`${target} is not a voter, so it cannot become the leader`));
    }
    if (target === id) return done({ status: 'ok', value: '' });
    if (this.attempt !== undefined) return done({ status: 'retry' });
    this.attempt = { target, startedAt: node.env.monotonic(), done, isSent: false };
    this.onProgress();
  }

  /** Sends `TimeoutNow` to the transfer's target once the target has the leader's whole log. */
  onProgress(): void {
    const { attempt, replica } = this;
    const { node, group, state } = replica;
    if (attempt === undefined || attempt.isSent) return;
    if (replica.matchIndexOf(attempt.target) < state.log.lastIndex) return;
    attempt.isSent = true;
    this.hasSentTimeoutNow = true;
    node.call(attempt.target, 'TimeoutNow', { group, term: state.currentTerm }, () => {});
    node.env.point('leader:timeout-now-sent');
  }

  /** Resumes normal operation if the target has not taken over within an election timeout. */
  tick(nowMs: number): void {
    const { electionMs } = this.replica.node.config;
    if (this.attempt === undefined || nowMs - this.attempt.startedAt < electionMs) return;
    this.finish(
      rejected(`${this.attempt.target} did not become the leader within ${electionMs} ms`),
    );
  }

  /**
   * Ends the transfer when this replica stops leading. The replica does not know which server won
   * the election, so it replies `retry` and the caller finds out by repeating the request.
   */
  end(): void {
    this.finish({ status: 'retry' });
  }

  private finish(outcome: Outcome): void {
    const { attempt } = this;
    this.attempt = undefined;
    attempt?.done(outcome);
  }
}
