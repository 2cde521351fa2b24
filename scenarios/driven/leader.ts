import type { ServerState } from '../../raft/index.ts';
import { areSeparated } from '../../sim/faults/partition.ts';
import { nodesOf } from '../../sim/faults/target.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

const POLL_MS = 10;

/** Returns the sides that a fault separates. The option `partition: 'leader'` makes a cut. */
function sidesOf(fault: FaultAction): readonly (readonly string[])[] {
  if (fault.kind === 'partition') return fault.groups;
  if (fault.kind !== 'cut') return [];
  const [inside = [], all = []] = (fault.between ?? []).map((target) => nodesOf(target ?? []));
  return [inside, all.filter((id) => !inside.includes(id))];
}

/**
 * Waits for a leader that can commit, and returns its name. A server that was cut off still claims
 * to lead, so the leader must also reach a majority that is in its term.
 * @param stateOf resolves with undefined if the server is down
 */
export async function waitForLeader(
  t: Tester<unknown, unknown>,
  ids: readonly string[],
  stateOf: (server: number) => Promise<ServerState | undefined>,
): Promise<string> {
  const isCut = (from: string, to: string): boolean =>
    t.world.activeFaults.some((fault) => areSeparated(sidesOf(fault))(from, to));
  // Even the first poll takes time, so that a test can call this in a loop.
  for (let pauseMs = 1; ; pauseMs = Math.min(pauseMs + POLL_MS, 10 * POLL_MS)) {
    await t.sleep(pauseMs);
    const states = await Promise.all(ids.map((_, i) => stateOf(i)));
    const leader = ids.find((id, i) => {
      const own = states[i];
      if (own?.isLeader !== true) return false;
      const terms = states.flatMap((state, j) => (state && !isCut(id, ids[j]!) ? state.term : []));
      const followers = terms.filter((term) => term === own.term).length;
      return 2 * followers > ids.length && Math.max(...terms) === own.term;
    });
    if (leader !== undefined) return leader;
  }
}
