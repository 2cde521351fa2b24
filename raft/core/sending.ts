import type { LogEntry } from './messages.ts';
import type { Step } from './step.ts';

/** The requests of a leader (§5.3, §7). flow.ts decides when to send them. */

/** Sends the entries that follow `prevLogIndex`. Without entries, the request is a heartbeat. */
export function sendEntries(
  step: Step,
  to: number,
  prevLogIndex: number,
  entries: readonly LogEntry[],
): void {
  const { me, currentTerm, log, commitIndex } = step.state;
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

/** Sends the whole snapshot in one request. */
export function sendSnapshot(step: Step, to: number): void {
  const { me, currentTerm, log, snapshot } = step.state;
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
