/** Recognizes Raft's RPCs under the names that solutions commonly give them. */

export type PaperMethod = 'RequestVote' | 'AppendEntries' | 'InstallSnapshot';

/** Returns the RPC of the paper that a method implements, judging by its name. */
export function paperMethod(method: string): PaperMethod | undefined {
  if (/append_?(entr|log)|heart_?beat/i.test(method)) return 'AppendEntries';
  if (/request_?vote/i.test(method) && !/pre/i.test(method)) return 'RequestVote';
  return /install_?snap/i.test(method) ? 'InstallSnapshot' : undefined;
}

/**
 * Matches Raft's RPCs, the persister's files, and the fields that the harness publishes for it. It
 * leaves out InstallSnapshot, which replaces the state of the service.
 */
export const RAFT_NAMES: RegExp =
  /append_?(entr|log)|heart_?beat|vote|^raft\b|^(role|term|\w*Index|lastApplied)$/i;
