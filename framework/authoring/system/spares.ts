/** Describes independent sets of nodes, where a list of all their outages would be too long. */

/** A set of nodes, of which a system can lose any `count`, whatever it loses in its other sets. */
export interface Spares {
  readonly nodes: readonly string[];
  readonly count: number;
}

/** Returns a set of replicas that needs only a majority. */
export function minorityOf(nodes: readonly string[]): Spares {
  return { nodes, count: (nodes.length - 1) >> 1 };
}

/** Returns true if each lost node is in some set, and no set has lost too many. */
export function areSpare(sets: readonly Spares[], lost: readonly string[]): boolean {
  return (
    lost.every((id) => sets.some(({ nodes }) => nodes.includes(id))) &&
    sets.every(({ nodes, count }) => nodes.filter((id) => lost.includes(id)).length <= count)
  );
}
