import type { Problem } from '../../../sim/index.ts';
import type { RaftInvariant, MessageInvariant } from './invariant.ts';
import type { ObservedServer } from './observed-server.ts';
import type { ObservedMessage } from './observed-message.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * Checks that a leader's matchIndex never exceeds what the follower has stored: "for each server,
 * index of highest log entry known to be replicated on server" (Figure 2, leaders). The check runs
 * when a leader that exposes its matchIndex receives a reply.
 */
export class MatchIndex implements RaftInvariant, MessageInvariant {
  readonly name: string = RAFT_CHECKS.matchIndex;
  private readonly ids: readonly string[];
  /** The latest incarnation of each server, by server index. */
  private readonly all: (ObservedServer | undefined)[] = [];

  constructor(ids: readonly string[]) {
    this.ids = ids;
  }

  look({ server, before }: Parameters<RaftInvariant['look']>[0]): undefined {
    if (before === undefined) this.all[this.ids.indexOf(server.id)] = server;
  }

  onMessage(leader: ObservedServer, { reply, isOwn }: ObservedMessage): Problem | undefined {
    if (isOwn || reply === undefined) return undefined;
    const { matchIndex, role, currentTerm } = leader.view;
    if (role !== 'leader' || matchIndex === undefined) return undefined;
    for (let i = 0; i < this.all.length; i++) {
      const index = matchIndex[i] ?? 0;
      const server = this.all[i];
      // Skip crashed servers. A server can append entries in the same event in which it crashes, so
      // the last log that was observed may be incomplete.
      if (server?.isUp() !== true || holds(server, leader, index)) continue;
      const leaderText = `${leader.id}, leader of term ${currentTerm},`;
      return {
        kind:
          `${leaderText} takes ${server.id} to have its log up to index ${index}, ` +
          'which it has not',
        subject: { node: [leader.id, server.id], index, field: 'matchIndex' },
        message:
          `${leader.id}, the leader of term ${currentTerm}, has matchIndex ${index} for ` +
          `${server.id}, but the log of ${server.id} does not match the leader's up to that ` +
          'index',
      };
    }
    return undefined;
  }
}

function holds(server: ObservedServer, leader: ObservedServer, index: number): boolean {
  const { currentTerm, log } = server.view;
  // If the server is in a newer term, another leader may have changed its log.
  if (index === 0 || currentTerm > leader.view.currentTerm) return true;
  if (index > leader.view.log.lastIndex || index > log.lastIndex) return false;
  const own = leader.hash(index);
  // Entries covered by a snapshot are committed, so they are identical on all servers.
  return own === undefined || index <= log.snapshotIndex || server.hash(index) === own;
}
