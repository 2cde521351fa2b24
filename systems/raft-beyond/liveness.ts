import type { Tester } from '../../harness/index.ts';
import { membersOf } from './configuration.ts';
import type { Configuration } from './contract.ts';
import type { RaftObserver } from './invariants.ts';
import type { RaftSettings } from './workload.ts';

/** The groups get this many election timeouts to settle after the clients have finished. */
const SETTLE_TIMEOUTS = 20;

function describeConfiguration({ voters, learners }: Configuration): string {
  const list = (servers: readonly string[]): string => servers.toSorted().join(', ');
  return `the voters [${list(voters)}] and learners [${list(learners)}]`;
}

/**
 * Asserts that in every group all transfers end, and that all members apply the leader's entries
 * and adopt its configuration.
 */
export async function expectGroupsSettle(
  t: Tester<RaftSettings, unknown>,
  observer: RaftObserver,
): Promise<void> {
  const { groups, electionMs, heartbeatMs } = t.params;
  const limitMs = SETTLE_TIMEOUTS * electionMs;
  const expectSoon = async (check: string, problemOf: () => string | undefined): Promise<void> => {
    const untilMs = t.world.now() + limitMs;
    while (problemOf() !== undefined && t.world.now() < untilMs) await t.sleep(heartbeatMs);
    const problem = problemOf();
    t.expectInTime(check, problem === undefined, () => `${problem} after ${limitMs} ms`);
  };
  for (let group = 0; group < groups; group++) {
    await expectSoon('a transfer ends', () => {
      const leader = observer.leaderOf(group);
      if (leader?.isTransferring !== true) return undefined;
      return `${leader.id} is still transferring the leadership of group ${group}`;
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
      const expected = describeConfiguration(leader);
      for (const id of membersOf(leader)) {
        const actual = describeConfiguration(observer.statusOf(id, group) ?? leader);
        if (actual === expected) continue;
        return `the leader ${leader.id} of group ${group} has ${expected}, but ${id} has ${actual}`;
      }
      return undefined;
    });
  }
}
