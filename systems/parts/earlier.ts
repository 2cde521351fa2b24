/** Keeps the behaviour of the shared parts for stored plans. */
import { keepsEarlier, type PlannedRun } from '../../framework/harness/run/earlier-parts.ts';
import { raftRules, type RaftRules } from '../../raft/index.ts';
import { announcingRaftRules } from './service.ts';

/** Returns Raft's rules for a system whose followers reply to clients. */
export function plannedRaftRules(t: PlannedRun): RaftRules {
  const isSilent = keepsEarlier(t, 'leaders announce commits', 'announcement of commits');
  const rules = isSilent ? raftRules : announcingRaftRules;
  const isUnlimited = keepsEarlier(t, 'Raft survives bursts', 'limit of vote requests');
  return isUnlimited ? { ...rules, repeatsVoteRequest: () => true } : rules;
}
