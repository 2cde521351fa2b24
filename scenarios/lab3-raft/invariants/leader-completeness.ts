import type { Problem } from '../../../sim/index.ts';
import type { Committed } from './committed.ts';
import type { ElectedByMajority } from './elected-by-majority.ts';
import type { RaftInvariant } from './invariant.ts';
import type { ObservedServer } from './observed-server.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * Records that the log of the leader of `term` was already compared with the committed log up to
 * `index`.
 */
interface Compared {
  readonly term: number;
  readonly index: number;
}

/**
 * "If a log entry is committed in a given term, then that entry will be present in the logs of the
 * leaders for all higher-numbered terms" (§5.4).
 */
export function leaderCompleteness(
  committed: Committed,
  elected: ElectedByMajority,
): RaftInvariant {
  const compared = new Map<string, Compared>();
  let lastCommitted = 0;

  const lacking = (
    leader: ObservedServer,
    servers: ReadonlyMap<string, ObservedServer>,
  ): Problem | undefined => {
    const { id, view } = leader;
    const { role, currentTerm: term, log } = view;
    if (role !== 'leader') return undefined;
    const before = compared.get(id);
    const from = before?.term === term ? before.index : 0;
    compared.set(id, { term, index: committed.index });
    // A leader only needs the entries that were committed in earlier terms.
    let index = committed.index;
    while (index > from && committed.term(index) >= term) index--;
    if (index <= Math.max(from, log.snapshotIndex)) return undefined;
    if (leader.hash(index) === committed.hash(index)) return undefined;
    // The election restriction exists to prevent a vote by a server that has the entry (§5.4.1).
    const [voter, event] =
      [...elected.votersOf(term, id)].find(
        ([other]) => servers.get(other)?.hash(index) === committed.hash(index),
      ) ?? [];
    const isKnown = voter !== undefined && event !== undefined;
    return {
      kind: `${id}, leader of term ${term}, lacks the committed entry of index ${index}`,
      subject: isKnown
        ? { node: [id, voter], term, index, event, field: 'votedFor' }
        : { node: id, term, index, field: ['role', 'currentTerm', 'log'] },
      message:
        `${id} is the leader of term ${term}, but its log lacks the committed entry at ` +
        `index ${index}${isKnown ? `. ${voter} has that entry, and voted for ${id}` : ''}`,
    };
  };

  return {
    name: RAFT_CHECKS.leaderCompleteness,
    look({ server }, servers) {
      // If no new entry was committed, check only this server. Otherwise check every leader,
      // because an old leader can commit an entry after a newer leader was elected.
      if (committed.index === lastCommitted) return lacking(server, servers);
      lastCommitted = committed.index;
      for (const leader of servers.values()) {
        const problem = lacking(leader, servers);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
  };
}
