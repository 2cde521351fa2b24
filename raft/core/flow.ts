import { lastIndexOf, type LeaderArgs } from './messages.ts';
import { sendEntries, sendSnapshot } from './sending.ts';
import type { Flow, Progress } from './state.ts';
import type { Step } from './step.ts';

/**
 * Flow control, which the paper leaves open. A leader has at most one transfer in flight to each
 * follower: a batch of entries, or a snapshot. `Flow` in state.ts names the follower's states.
 */

/** A batch up to this size is cheap to repeat, which saves a round trip if it was lost. */
const SMALL_BYTES = 1000;

/**
 * The initial limit of a batch. Heartbeats queue behind a batch, so it must cross the link within
 * an election timeout. The limit doubles as long as the follower's replies keep coming.
 */
const FIRST_BATCH_BYTES = 4096;

/** A follower is unreachable after this many heartbeats and failed calls without any reply. */
const MAX_MISSES = 5;

/** The number of heartbeats for which a leader waits before it asks whether a snapshot was lost. */
const SNAPSHOT_BEATS = 5;

/** The state of flow control for each follower of a new leader. */
export const FIRST_FLOW: Omit<Progress, 'nextIndex' | 'matchIndex'> = {
  flow: 'idle',
  sendingTo: undefined,
  snapshotBeats: undefined,
  batchBytes: 0,
  maxBatchBytes: FIRST_BATCH_BYTES,
  misses: 0,
};

/** Sends a request even if the follower lacks nothing, so that it starts no election (§5.2). */
export function heartbeat(step: Step, to: number): void {
  const follower = step.state.progress[to]!;
  // A heartbeat counts as missed until the follower replies.
  countMiss(follower);
  if (follower.flow === 'sending') retryOrProbe(follower);
  if (follower.flow === 'snapshot' && ++follower.snapshotBeats! > SNAPSHOT_BEATS) {
    retryOrProbe(follower);
  }
  if (!sendMore(step, to)) sendEmpty(step, to);
}

/** Sends an idle follower the next part of what it lacks. Returns true if it sent a request. */
export function sendMore(step: Step, to: number): boolean {
  const { log, progress } = step.state;
  const follower = progress[to]!;
  if (follower.flow !== 'idle' || follower.nextIndex > log.lastIndex) return false;
  if (follower.nextIndex <= log.snapshotIndex) startSnapshot(step, to);
  else startBatch(step, to);
  return true;
}

export function sendEmpty(step: Step, to: number): void {
  const { log, progress } = step.state;
  const { sendingTo, nextIndex } = progress[to]!;
  // During a transfer, the follower accepts this request only if the transfer has arrived.
  sendEntries(step, to, Math.max(sendingTo ?? nextIndex - 1, log.snapshotIndex), []);
}

/** Handles an accepted request, whose save has taken `diskBeats` heartbeat intervals. */
export function accepted(step: Step, to: number, args: LeaderArgs, diskBeats: number = 0): void {
  const follower = step.state.progress[to]!;
  if (concernsTransfer(follower, args)) {
    // If at most one heartbeat has passed without a reply, the link has room for a larger batch.
    // Heartbeats during the follower's save do not count, since larger batches help a slow disk.
    if (follower.misses - diskBeats <= 1) {
      follower.maxBatchBytes = Math.max(follower.maxBatchBytes, 2 * follower.batchBytes);
    }
    enter(follower, 'idle');
  }
  follower.misses = 0;
}

/** Backs up to `nextIndex` and retries (§5.3). The index is omitted for a stale rejection. */
export function rejected(
  step: Step,
  to: number,
  args: LeaderArgs,
  nextIndex: number = Infinity,
): void {
  const follower = step.state.progress[to]!;
  const isLost = follower.flow === 'probing' && concernsTransfer(follower, args);
  const startsTooLate = follower.flow !== 'snapshot' && nextIndex < follower.nextIndex;
  if (isLost || startsTooLate) enter(follower, 'idle');
  follower.nextIndex = Math.min(follower.nextIndex, nextIndex);
  follower.misses = 0;
  sendMore(step, to);
}

/** Handles a call that ended without a reply. Its request may still have arrived. */
export function failed(step: Step, to: number, args: LeaderArgs): void {
  const follower = step.state.progress[to]!;
  countMiss(follower);
  if (lastIndexOf(args) !== follower.sendingTo || follower.misses >= MAX_MISSES) return;
  retryOrProbe(follower);
  if (follower.flow === 'probing') sendEmpty(step, to);
}

/** "If last log index >= nextIndex for a follower: send AppendEntries" (Figure 2, leaders). */
function startBatch(step: Step, to: number): void {
  const follower = step.state.progress[to]!;
  const prevLogIndex = follower.nextIndex - 1;
  const { entries, bytes } = step.state.log.batchFrom(follower.nextIndex, follower.maxBatchBytes);
  enter(follower, 'sending');
  follower.sendingTo = prevLogIndex + entries.length;
  follower.batchBytes = bytes;
  sendEntries(step, to, prevLogIndex, entries);
}

/** "Send InstallSnapshot RPC if the leader has already discarded the next entry" (§7). */
function startSnapshot(step: Step, to: number): void {
  const follower = step.state.progress[to]!;
  enter(follower, 'snapshot');
  follower.sendingTo = step.state.log.snapshotIndex;
  sendSnapshot(step, to);
}

/** Handles a transfer that may be lost. Only a small batch is repeated without asking first. */
function retryOrProbe(follower: Progress): void {
  const isSmall = follower.flow === 'sending' && follower.batchBytes <= SMALL_BYTES;
  enter(follower, isSmall ? 'idle' : 'probing');
}

/** Counts a heartbeat or a failed call, and stops sending data to an unreachable follower. */
function countMiss(follower: Progress): void {
  if (++follower.misses < MAX_MISSES) return;
  enter(follower, 'probing');
  follower.maxBatchBytes = FIRST_BATCH_BYTES;
}

/** Returns false for a request that ends before the transfer in flight, and so is older. */
function concernsTransfer({ sendingTo = 0 }: Progress, args: LeaderArgs): boolean {
  return lastIndexOf(args) >= sendingTo;
}

function enter(follower: Progress, flow: Flow): void {
  follower.flow = flow;
  follower.snapshotBeats = flow === 'snapshot' ? 0 : undefined;
  if (flow !== 'idle') return;
  follower.sendingTo = undefined;
  follower.batchBytes = 0;
}
