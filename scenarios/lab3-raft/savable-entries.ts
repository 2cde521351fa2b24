import { paperMethod } from '../../raft/checking/rpc-names.ts';
import type { ObservedMessage } from './invariants/observed-message.ts';

/**
 * Bounds the log that a server can have saved, without looking into the server. An entry cannot be
 * on the disk unless the server has called its persister since a message first brought the entry.
 */
export class SavableEntries {
  /** No entry after this index can be saved. Infinity after a message of an unknown format. */
  lastIndex = 0;
  private lastReceived = 0;

  onMessage({ method, args, reply, isOwn }: ObservedMessage): void {
    if (reply !== undefined) return;
    const index = lastIndexIn(method, args);
    this.lastReceived = Math.max(this.lastReceived, index);
    // A leader may have saved its own entries before it sent them.
    if (isOwn) this.lastIndex = Math.max(this.lastIndex, index);
  }

  onWrite(): void {
    this.lastIndex = this.lastReceived;
  }
}

/** Returns the highest index that a request or its reply can bring. */
function lastIndexIn(method: string, args: unknown): number {
  const { prevLogIndex, entries, lastIncludedIndex } = (args ?? {}) as Record<string, unknown>;
  if (typeof prevLogIndex === 'number' && Array.isArray(entries)) {
    return prevLogIndex + entries.length;
  }
  if (typeof lastIncludedIndex === 'number') return lastIncludedIndex;
  return paperMethod(method) === 'RequestVote' ? 0 : Infinity;
}
