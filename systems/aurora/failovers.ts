/**
 * Generates sequences of failovers in which every step reaches as few storage nodes as it can.
 * Gossip repairs only one node per term, so the segments keep their differences. Each recovery
 * hears first from the nodes that the sequence chooses.
 */
import { FaultSwitch, nthMessage, type Tester } from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import type { Volume } from './contract.ts';
import { WRITERS } from './reference.ts';

/** The nodes that one writer reaches, as positions within each protection group. */
interface Term {
  /** All nodes, in the order in which their replies to `fence` arrive. */
  readonly replies: readonly number[];
  /** The nodes that receive the records that recovery adopts. */
  readonly adopted: readonly number[];
  /** The nodes that receive the truncation and the commits. Fewer than four interrupt recovery. */
  readonly committed: readonly number[];
  /** The nodes that receive the writer's last records before it crashes. */
  readonly last: readonly number[];
}

const POSITIONS = [0, 1, 2, 3, 4, 5];
/** The time for which a writer commits, and then for which it sends its last records, in ms. */
const PHASE_MS = 200;
/** The time between two replies to `fence`, in ms. */
const REPLY_GAP_MS = 5;

/** Returns random terms. Most recoveries hear first from the nodes that missed the last commits. */
function drawTerms(random: Random): Term[] {
  let current: readonly number[] = POSITIONS;
  return Array.from({ length: 5 }, () => {
    const some = (count: number): number[] => random.shuffle(POSITIONS).slice(0, count);
    const order = some(6);
    const isCurrent = (node: number): number => Number(current.includes(node));
    const staleFirst = order.toSorted((a, b) => isCurrent(a) - isCurrent(b));
    const adopted = some(4);
    const committed = random.pick([adopted, some(4), some(4), some(random.between(1, 3))]);
    if (committed.length === 4) current = committed;
    const replies = random.chance(3, 4) ? staleFirst : order;
    return { replies, adopted, committed, last: some(random.between(1, 3)) };
  });
}

/**
 * Returns terms in which two recoveries disagree about records that only node `f` has. The first
 * annuls them on node `a` alone, and is interrupted. The second adopts them. The third hears from
 * `a` and from two nodes that lack the records.
 */
function drawDisagreement(random: Random): Term[] {
  const order = random.shuffle(POSITIONS);
  const nodes = (letters: string): number[] =>
    letters.split('').map((letter) => order['abcdef'.indexOf(letter)]!);
  return [
    ['abcdef', 'abcdef', 'abcdef', 'f'],
    ['abcdef', 'abcd', 'a', 'a'],
    ['bcfdea', 'abcf', 'bcdf', random.pick(['b', 'bcdf'])],
    [random.pick(['adebcf', 'eadbcf']), 'abcd', 'abcd', 'abcd'],
  ].map(([replies, adopted, committed, last]) => ({
    replies: nodes(replies!),
    adopted: nodes(adopted!),
    committed: nodes(committed!),
    last: nodes(last!),
  }));
}

/** Takes the writers through a drawn sequence of terms, and crashes them after each term. */
export async function runFailovers(
  t: Tester<{ readonly leaseMs: number }, unknown>,
  { groups }: Volume,
): Promise<void> {
  const random = t.world.streams.stream('failovers');
  const faults = new FaultSwitch(t.world);
  const allowOnly = (type: string, positions: readonly number[]): (() => void) => {
    const to = groups.flatMap((nodes) => nodes.filter((_, i) => !positions.includes(i)));
    return to.length === 0 ? () => {} : faults.begin({ kind: 'cut', to, types: [type] });
  };
  for (const term of random.chance(1, 3) ? drawDisagreement(random) : drawTerms(random)) {
    for (const nodes of groups) {
      const groupDelayMs = random.pick([0, 6 * REPLY_GAP_MS]);
      for (const [rank, position] of term.replies.entries()) {
        const ms = groupDelayMs + rank * REPLY_GAP_MS;
        const from = nodes[position]!;
        faults.begin({ kind: 'delay', from, types: ['fence.reply'], extraMs: [ms, ms] });
      }
    }
    let lifts = [allowOnly('store', term.adopted), allowOnly('fill', [])];
    const truncation = nthMessage(t, { type: 'store', containing: 'ranges' });
    await t.inTime(3 * t.params.leaseMs + 500, truncation);
    for (const positions of [term.committed, term.last]) {
      for (const lift of lifts) lift();
      // The new writer needs one complete segment from which to read its pages.
      const filled = positions === term.committed ? positions.slice(0, 1) : [];
      lifts = [allowOnly('store', positions), allowOnly('fill', filled)];
      await t.sleep(PHASE_MS);
    }
    faults.begin({ kind: 'crash', node: WRITERS });
    await t.sleep(10);
    faults.liftAll();
  }
}
