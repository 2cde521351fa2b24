import type { Step } from './step.ts';

/** How a leader sends entries and snapshots (§5.3, §7). */

/**
 * Maximum number of entries per AppendEntries. The leader sends the next batch when the follower
 * replies. Without a limit, a slow follower would be sent the same long log repeatedly.
 */
const MAX_ENTRIES = 100;

/** Number of heartbeats after which an unacknowledged snapshot is sent again. */
const RESEND_BEATS = 5;

/** Sends every follower a heartbeat, including any entries that it lacks (§5.2). */
export function broadcast(step: Step): void {
  const { state } = step;
  if (state.role !== 'leader') return;
  for (let to = 0; to < state.size; to++) if (to !== state.me) sendEntries(step, to);
}

/** "If last log index >= nextIndex for a follower: send AppendEntries" (Figure 2, leaders). */
export function sendEntries(step: Step, to: number): void {
  const { me, currentTerm, log, commitIndex, progress } = step.state;
  const follower = progress[to]!;
  const isBehind = follower.nextIndex <= log.snapshotIndex;
  if (isBehind) sendSnapshot(step, to);
  // While a snapshot is in flight, send only empty heartbeats.
  const prevLogIndex = isBehind ? log.snapshotIndex : follower.nextIndex - 1;
  const entries = isBehind ? [] : log.from(prevLogIndex + 1, MAX_ENTRIES);
  follower.sendingTo = entries.length > 0 ? prevLogIndex + entries.length : undefined;
  step.send({
    to,
    method: 'AppendEntries',
    args: {
      term: currentTerm,
      leaderId: me,
      prevLogIndex,
      prevLogTerm: log.term(prevLogIndex) ?? 0,
      entries,
      leaderCommit: commitIndex,
    },
  });
}

/**
 * Sends the entries that a follower lacks, unless entries or a snapshot are already in flight to
 * that follower. Without this condition, every reply would trigger another request. Under load,
 * each heartbeat would then add another endless chain of requests and replies.
 */
export function sendMore(step: Step, to: number): void {
  const { log, progress } = step.state;
  const { nextIndex, sendingTo, snapshotBeats } = progress[to]!;
  const isWaiting = sendingTo !== undefined || snapshotBeats !== undefined;
  if (!isWaiting && nextIndex <= log.lastIndex) sendEntries(step, to);
}

/**
 * Sends the commit index to a follower that has the whole log, if the rules ask for that. Any other
 * follower gets the index with its next entries, or after it has acknowledged them.
 */
export function announceCommit(step: Step, to: number): void {
  const { state, rules } = step;
  if (rules.announcesCommit?.(state) !== true || to === state.me) return;
  if (state.progress[to]!.matchIndex === state.log.lastIndex) sendEntries(step, to);
}

/** "Send InstallSnapshot RPC if the leader has already discarded the next entry" (§7). */
function sendSnapshot(step: Step, to: number): void {
  const { me, currentTerm, log, snapshot, progress } = step.state;
  const follower = progress[to]!;
  const waiting = follower.snapshotBeats ?? RESEND_BEATS;
  follower.snapshotBeats = waiting + 1;
  if (waiting < RESEND_BEATS) return;
  follower.snapshotBeats = 0;
  step.send({
    to,
    method: 'InstallSnapshot',
    args: {
      term: currentTerm,
      leaderId: me,
      lastIncludedIndex: log.snapshotIndex,
      lastIncludedTerm: log.snapshotTerm,
      snapshot,
    },
  });
}
