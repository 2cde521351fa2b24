import type { FaultBase, FaultKind } from './fault-kind.ts';
import { flapping, flapProblem, flapText, type FlapMs } from './flapping.ts';

/**
 * Partitions the network: two nodes that are in groups but share none cannot communicate. A node
 * that is in no group keeps all its links. Groups may overlap. A node in two groups is a bridge
 * between them, and a ring of overlapping pairs gives every node a different majority.
 */
export interface Partition extends FaultBase {
  readonly kind: 'partition';
  readonly groups: readonly (readonly string[])[];
  /** If set, the network alternates between partitioned and connected for these durations. */
  readonly flapMs?: FlapMs | undefined;
}

/** Returns a function that returns true if the groups separate two nodes. */
export function areSeparated(groups: Partition['groups']): (from: string, to: string) => boolean {
  const groupsOf = new Map<string, Set<number>>();
  for (const [i, group] of groups.entries()) {
    for (const node of group) groupsOf.set(node, (groupsOf.get(node) ?? new Set()).add(i));
  }
  return (from, to) => {
    const [a, b] = [groupsOf.get(from), groupsOf.get(to)];
    return a !== undefined && b !== undefined && [...a].every((group) => !b.has(group));
  };
}

export const partition: FaultKind<Partition> = {
  isAwaited: () => true,
  problem: ({ flapMs }) => flapProblem(flapMs),
  describe: ({ groups, flapMs }) =>
    `partition ${groups.map((group) => group.join(' ')).join(' | ')}${flapText(flapMs)}`,
  start(site, { id, groups, flapMs }) {
    const covers = areSeparated(groups);
    const meets = (): void => site.matched(id);
    const begin = (): (() => void) =>
      site.addRule({ covers, effectOn: () => ({ isCut: true, meets }) });
    return flapping(site, id, flapMs, begin);
  },
};
