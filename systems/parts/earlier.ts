/** Keeps the behaviour of the shared parts for stored plans. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { RaftRules } from '../../raft/index.ts';
import { announcingRaftRules, serviceRaftRules } from './service.ts';

/** Returns Raft's rules for a system whose followers reply to clients. */
export function plannedRaftRules(plan: Plan): RaftRules {
  return predates(plan, 'leaders announce commits') ? serviceRaftRules : announcingRaftRules;
}
