import { type DependencyGraph, Edge, NONE } from './graph.ts';
import type { Versions } from './problem.ts';
import type { Reachability } from './reachability.ts';

/**
 * Adds edges that every serial order must respect. Suppose that the read r returned the value of
 * the write w. No other write x of that key can come between w and r. Therefore:
 *
 * - If x precedes r, it must also precede w. This adds a write-write edge, labelled with r.
 * - If x follows w, it must also follow r. This adds a read-write edge.
 *
 * Among writes that are already totally ordered (a chain in `Reachability`), it is enough to
 * consider the last x before r and the first x after w.
 *
 * @param kinds - a mask that selects which of the two kinds of edge to add
 */
export function inferEdges(
  graph: DependencyGraph,
  versions: Versions,
  reachability: Reachability,
  kinds: number,
): void {
  const writersOf = writersByKey(versions, reachability);
  for (const [version, readers] of versions.readersOf.entries()) {
    if (readers.length === 0) continue;
    const writer = versions.writerOf[version]!;
    for (const group of writersOf.get(versions.keyOf[version]!) ?? []) {
      if ((kinds & Edge.writeWrite) !== 0 && writer !== NONE) {
        let [count, witness] = [0, NONE];
        for (const reader of readers) {
          const before = reachability.countBefore(group, reader);
          if (before > count) [count, witness] = [before, reader];
        }
        const earlier = group[count - 1] ?? writer;
        if (earlier !== writer && !reachability.precedes(earlier, writer)) {
          graph.addEdge(earlier, writer, Edge.writeWrite, witness);
        }
      }
      if ((kinds & Edge.readWrite) === 0) continue;
      const later = writer === NONE ? group[0] : reachability.firstAfter(group, writer);
      if (later === undefined) continue;
      for (const reader of readers) {
        if (reader === later || reachability.precedes(reader, later)) continue;
        graph.addEdge(reader, later, Edge.readWrite);
      }
    }
  }
}

/**
 * For each key, returns the operations that write it. They are split into groups that are each
 * totally ordered in the graph (the chains of {@link Reachability}).
 */
export function writersByKey(
  { keyOf, writerOf }: Versions,
  reachability: Reachability,
): Map<number, number[][]> {
  const writers = new Map<number, number[]>();
  for (const [version, key] of keyOf.entries()) {
    if (version === key) writers.set(key, []);
    else writers.get(key)!.push(writerOf[version]!);
  }
  return new Map(Array.from(writers, ([key, nodes]) => [key, reachability.groupByChain(nodes)]));
}
