import type { TimerCause } from './rules.ts';
import type { Progress } from './state.ts';
import type { Step } from './step.ts';

/** The rules about terms that apply to all servers (§5.1). */

/** "If RPC request or response contains term T > currentTerm ... convert to follower" (§5.1). */
export function adoptTerm(step: Step, term: number, seenIn: 'request' | 'reply'): void {
  if (step.rules.adoptsTerm(step.state, term, seenIn)) stepDown(step, term);
}

/** Becomes a follower in `term`, which is the current term or a newer one. */
export function stepDown(step: Step, term: number): void {
  const { state, rules } = step;
  const votedFor = rules.voteAfterSteppingDown(state, term);
  if (term !== state.currentTerm || votedFor !== state.votedFor) {
    if (term !== state.currentTerm) state.leaderId = undefined;
    state.currentTerm = term;
    state.votedFor = votedFor;
    step.voteChanged();
  }
  state.role = 'follower';
}

export function restartTimerOn(step: Step, cause: TimerCause): void {
  if (step.rules.restartsElectionTimer(step.state, cause)) step.resetElectionTimer = true;
}

/**
 * Handles the term in a follower's reply, and returns that follower's progress. Returns undefined
 * if the request was sent in an earlier term or this server is no longer the leader.
 */
export function handleReplyTerm(
  step: Step,
  from: number,
  args: { readonly term: number },
  reply: { readonly term: number } | undefined,
): Progress | undefined {
  const { state, rules } = step;
  if (reply !== undefined) adoptTerm(step, reply.term, 'reply');
  if (state.role !== 'leader' || !rules.isCurrentReply(state, args.term)) return undefined;
  return state.progress[from];
}
