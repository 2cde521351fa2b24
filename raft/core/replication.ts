import type { Command } from '../contract.ts';
import * as flow from './flow.ts';
import type { AppendEntriesArgs, AppendEntriesReply } from './messages.ts';
import type { Step } from './step.ts';
import { adoptTerm, handleReplyTerm, restartTimerOn, stepDown } from './terms.ts';

/** Log replication (§5.3). */

/** "If command received from client: append entry to local log" (Figure 2, leaders). */
export function start(step: Step, command: Command): void {
  const { state } = step;
  const { currentTerm: term, log } = state;
  const isLeader = state.role === 'leader';
  const index = log.lastIndex + 1;
  step.started = { index, term, isLeader };
  if (!isLeader) return;
  log.append([{ term, command }]);
  step.logChanged(index);
  for (let to = 0; to < state.size; to++) if (to !== state.me) flow.sendMore(step, to);
}

/** Sends every follower a heartbeat (§5.2). */
export function broadcast(step: Step): void {
  const { state } = step;
  if (state.role !== 'leader') return;
  for (let to = 0; to < state.size; to++) if (to !== state.me) flow.heartbeat(step, to);
}

export function answerAppendEntries(step: Step, args: AppendEntriesArgs): void {
  const { state, rules } = step;
  adoptTerm(step, args.term, 'request');
  const term = state.currentTerm;
  if (args.term < term) {
    restartTimerOn(step, 'stale leader');
    step.reply = { term, success: false };
    return;
  }
  // A candidate that hears from the leader of its own term becomes a follower (§5.2).
  stepDown(step, term);
  // Remember the leader's id, "so follower can redirect clients" (Figure 2).
  state.leaderId = args.leaderId;
  restartTimerOn(step, 'current leader');
  if (!rules.passesConsistencyCheck(state, args)) {
    step.reply = { term, success: false, ...rules.conflictHint(state, args) };
    return;
  }
  merge(step, args);
  // Never commit past the end of the log, even if a replacement of `followerCommitIndex`
  // returns a larger index.
  state.commitIndex = Math.min(rules.followerCommitIndex(state, args), state.log.lastIndex);
  step.applyCommitted();
  step.reply = { term, success: true };
}

export function entriesAnswered(
  step: Step,
  from: number,
  args: AppendEntriesArgs,
  reply: AppendEntriesReply | undefined,
): void {
  const { state, rules } = step;
  const progress = handleReplyTerm(step, from, args, reply);
  if (progress === undefined) return;
  if (reply === undefined) return flow.failed(step, from, args);
  const { matchIndex } = progress;
  if (!reply.success) {
    // A rejection is stale if the follower has since acknowledged those entries.
    if (args.prevLogIndex <= matchIndex) return flow.rejected(step, from, args);
    const next = rules.nextIndexAfterConflict(state, from, args, reply);
    return flow.rejected(step, from, args, Math.max(matchIndex + 1, next));
  }
  flow.accepted(step, from, args, reply.diskBeats);
  progress.matchIndex = Math.max(progress.matchIndex, rules.matchIndexAfter(state, args));
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  // If a majority has replied first, this follower has missed the announcement of the commit.
  if (matchIndex < state.commitIndex && args.leaderCommit < state.commitIndex) {
    announceCommit(step, from);
  }
  advanceCommitIndex(step);
  flow.sendMore(step, from);
}

/** Updates the leader's own matchIndex once its log is durable up to `lastIndex`. */
export function persisted(step: Step, lastIndex: number, term: number): void {
  const { state } = step;
  const own = state.progress[state.me];
  if (state.role !== 'leader' || term !== state.currentTerm || own === undefined) return;
  own.matchIndex = Math.max(own.matchIndex, lastIndex);
  advanceCommitIndex(step);
}

/** Steps 3 and 4 of the AppendEntries receiver: delete conflicting entries and append new ones. */
function merge(step: Step, args: AppendEntriesArgs): void {
  const { log } = step.state;
  const conflict = step.rules.conflictAt(step.state, args);
  if (conflict !== undefined) {
    log.truncateFrom(conflict);
    step.logChanged(conflict);
  }
  const known = log.lastIndex - args.prevLogIndex;
  const fresh = args.entries.slice(Math.max(0, known));
  if (fresh.length === 0) return;
  step.logChanged(log.lastIndex + 1);
  log.append(fresh);
}

function advanceCommitIndex(step: Step): void {
  const { state } = step;
  const before = state.commitIndex;
  state.commitIndex = step.rules.leaderCommitIndex(state);
  step.applyCommitted();
  if (state.commitIndex > before) for (let to = 0; to < state.size; to++) announceCommit(step, to);
}

/**
 * Sends the commit index to a follower that has the whole log, if the rules ask for that. Any other
 * follower gets the index with its next entries, or after it has acknowledged them.
 */
function announceCommit(step: Step, to: number): void {
  const { state, rules } = step;
  if (rules.announcesCommit?.(state) !== true || to === state.me) return;
  if (state.progress[to]!.matchIndex === state.log.lastIndex) flow.sendEmpty(step, to);
}
