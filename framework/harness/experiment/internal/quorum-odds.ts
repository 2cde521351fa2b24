/** Computes how much luck the surviving servers need on a network that loses messages. */
import type { Survivors } from '../survivors.ts';
import { groupsOf, type Topology } from '../topology.ts';

interface QuorumOdds {
  /** True if some group cannot spare another server. */
  readonly isBare: boolean;
  /** The chance that one round of requests gets enough replies, in the weakest group. */
  readonly chance: number;
}

/** @param loss the share of lost messages, which must be less than 1 */
export function quorumOdds(survivors: Survivors, topology: Topology, loss: number): QuorumOdds {
  const groups = groupsOf(topology).map((group) => {
    const peers = group.filter((id) => survivors.healthy.includes(id)).slice(1);
    const spare = peers.filter((_, i) => {
      const down = [...survivors.down, ...peers.slice(0, i + 1)];
      return topology.tolerance!.excused({ ...survivors, down }) !== undefined;
    }).length;
    return { spare, chance: chanceOfAtMost(spare, peers.length, (1 - loss) * (1 - loss)) };
  });
  return {
    isBare: groups.some(({ spare }) => spare === 0),
    chance: Math.min(...groups.map(({ chance }) => chance)),
  };
}

/** Returns the chance that at most `failures` of some calls fail. */
function chanceOfAtMost(failures: number, calls: number, success: number): number {
  let exactly = 1;
  for (let i = 0; i < calls; i++) exactly *= success;
  let total = exactly;
  for (let k = 1; k <= failures; k++) {
    exactly *= ((calls - k + 1) * (1 - success)) / (k * success);
    total += exactly;
  }
  return total;
}
