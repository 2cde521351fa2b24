/** Keeps the behaviour of the shared parts for stored plans. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import { raftRules, type RaftRules } from '../../raft/index.ts';
import { announcingRaftRules } from './service.ts';

/** Returns Raft's rules for a system whose followers reply to clients. */
export function plannedRaftRules(plan: Plan): RaftRules {
  const rules = predates(plan, 'leaders announce commits') ? raftRules : announcingRaftRules;
  const isUnlimited = predates(plan, 'Raft survives bursts');
  return isUnlimited ? { ...rules, repeatsVoteRequest: () => true } : rules;
}
