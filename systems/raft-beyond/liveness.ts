import type { Tester } from '../../framework/authoring/index.ts';
import { formatServers, membersOf, votersOf } from './configuration.ts';
import type { Configuration } from './contract.ts';
import type { RaftObserver } from './invariants.ts';
import type { RaftSettings } from './workload.ts';

/**
 * How long the Raft groups may take to converge after the clients have finished, in election
 * timeouts.
 */
const SETTLE_TIMEOUTS = 20;

function describeConfiguration({ voters, learners }: Configuration): string {
  return `voters ${formatServers(voters)} and learners ${formatServers(learners)}`;
}

/**
 * Asserts that every Raft group converges: leadership transfers and joint configurations end, the
 * leader is a voter, and all members apply the leader's entries and adopt its configuration.
 */
export async function expectGroupsSettle(
  t: Tester<RaftSettings, unknown>,
  observer: RaftObserver,
): Promise<void> {
  const { groups, electionMs, heartbeatMs } = t.params;
  const limitMs = SETTLE_TIMEOUTS * electionMs;
  const expectSoon = async (check: string, problemOf: () => string | undefined): Promise<void> => {
    const untilMs = t.now() + limitMs;
    while (problemOf() !== undefined && t.now() < untilMs) await t.sleep(heartbeatMs);
    const problem = problemOf();
    t.expectInTime(check, problem === undefined, () => `${problem} after ${limitMs} ms`);
  };
  for (let group = 0; group < groups; group++) {
    await expectSoon('every leadership transfer ends', () => {
      const leader = observer.leaderOf(group);
      if (leader?.isTransferring !== true) return undefined;
      return `${leader.id} is still transferring the leadership of group ${group}`;
    });
    await expectSoon('every joint configuration ends', () => {
      const leader = observer.leaderOf(group);
      if (leader?.oldVoters === undefined) return undefined;
      return `${leader.id} still leads group ${group} in a joint configuration`;
    });
    await expectSoon('a removed leader steps down', () => {
      const leader = observer.leaderOf(group);
      if (leader === undefined || votersOf(leader).includes(leader.id)) return undefined;
      return `${leader.id} is not a voter of group ${group}, but still leads it`;
    });
    await expectSoon('every replica catches up', () => {
      const leader = observer.leaderOf(group);
      if (leader === undefined) return `group ${group} still has no leader`;
      const appliedOn = (id: string): number => observer.statusOf(id, group)?.lastApplied ?? 0;
      const behind = membersOf(leader).find((id) => appliedOn(id) < leader.lastApplied);
      if (behind === undefined) return undefined;
      return (
        `${behind} has applied ${appliedOn(behind)} of ` +
        `${leader.lastApplied} entries of group ${group}`
      );
    });
    await expectSoon('the members agree on the configuration', () => {
      const leader = observer.leaderOf(group);
      if (leader === undefined) return `group ${group} still has no leader`;
      const leaderConfig = describeConfiguration(leader);
      for (const id of membersOf(leader)) {
        const memberConfig = describeConfiguration(observer.statusOf(id, group) ?? leader);
        if (memberConfig === leaderConfig) continue;
        return (
          `in group ${group}, the leader ${leader.id} has the configuration ${leaderConfig}, but ` +
          `${id} has ${memberConfig}`
        );
      }
      return undefined;
    });
  }
}
