/** Assigns the vertices of graphs and trees to columns and rows. */
import type { Graph, GraphEdge, GraphVertex, Tree } from '../../../../framework/pack/panels.ts';

export interface PlacedVertex extends GraphVertex {
  readonly column: number;
  /** The vertex's row. It may be fractional, to centre a column that has few vertices. */
  readonly row: number;
}

export interface PlacedGraph {
  readonly vertices: readonly PlacedVertex[];
  readonly edges: readonly GraphEdge[];
}

/** Places each vertex one column after its predecessors. Edges that close a cycle are ignored. */
export function placeGraph({ vertices, edges }: Graph): PlacedGraph {
  const byId = new Map(vertices.map((vertex) => [vertex.id, vertex]));
  const known = edges.filter(({ from, to }) => byId.has(from) && byId.has(to));
  const incoming = Map.groupBy(known, ({ to }) => to);
  const columns = new Map<string, number>();
  const columnOf = (id: string): number => {
    if (!columns.has(id)) {
      // Store -1 before visiting the predecessors, so that the recursion ends if there is a cycle.
      columns.set(id, -1);
      const after = (incoming.get(id) ?? []).map(({ from }) => columnOf(from) + 1);
      columns.set(id, byId.get(id)!.column ?? Math.max(0, ...after));
    }
    return columns.get(id)!;
  };
  const byColumn = [...Map.groupBy(vertices, ({ id }) => columnOf(id))];
  const rows = Math.max(...byColumn.map(([, members]) => members.length));
  const placed = byColumn.flatMap(([column, members]) =>
    members.map((vertex, i) => ({ ...vertex, column, row: i + (rows - members.length) / 2 })),
  );
  return { vertices: placed, edges: known };
}

/**
 * Lays out a tree from left to right, with one column per level. If the tree has more than
 * `maxColumns` levels, some are omitted, and each edge across omitted levels says how many it
 * skips.
 * @param marked the IDs of highlighted items, whose levels should not be omitted
 */
export function placeTree(
  { items }: Tree,
  maxColumns: number,
  marked: readonly string[] = [],
): PlacedGraph {
  const links = items.flatMap(({ id, parent }) =>
    parent === undefined ? [] : [{ from: parent, to: id }],
  );
  const { vertices: all, edges: known } = placeGraph({ vertices: items, edges: links });
  const byId = new Map(all.map((one) => [one.id, one]));
  const children = Map.groupBy(known, ({ from }) => from);
  const levels = chooseLevels(all, children, marked).slice(0, maxColumns);
  levels.sort((a, b) => a - b);
  const vertices: PlacedVertex[] = [];
  const edges: GraphEdge[] = [];
  let row = 0;
  // An item shares a row with its first child, so a chain without forks is a straight line.
  const visit = (vertex: PlacedVertex, above: PlacedVertex | undefined): void => {
    const column = levels.indexOf(vertex.column);
    if (column >= 0) vertices.push({ ...vertex, column, row });
    if (column >= 0 && above !== undefined) {
      const skipped = vertex.column - above.column - 1;
      edges.push({ from: above.id, to: vertex.id, label: skipped > 0 ? `+${skipped}` : undefined });
    }
    const below = children.get(vertex.id) ?? [];
    for (const { to } of below) visit(byId.get(to)!, column >= 0 ? vertex : above);
    if (below.length === 0 && vertices.at(-1)?.row === row) row++;
  };
  for (const root of all) if (!known.some(({ to }) => to === root.id)) visit(root, undefined);
  return { vertices, edges };
}

/**
 * Ranks the levels of a tree, to decide which to keep if not all fit. The order is: the deepest
 * level, levels with a marked item, levels just before or after a fork, levels with a leaf, levels
 * with an item that has a detail text, and the rest. Ties go to the deeper level.
 */
function chooseLevels(
  vertices: readonly PlacedVertex[],
  children: ReadonlyMap<string, readonly GraphEdge[]>,
  marked: readonly string[],
): number[] {
  const levelsWhere = (matches: (id: string, degree: number) => boolean): number[] =>
    vertices
      .filter(({ id }) => matches(id, children.get(id)?.length ?? 0))
      .map(({ column }) => column)
      .toSorted((a, b) => b - a);
  const detailed = new Set(vertices.flatMap(({ id, detail }) => (detail === undefined ? [] : id)));
  const all = levelsWhere(() => true);
  const ranked = [
    ...all.slice(0, 1),
    ...levelsWhere((id) => marked.includes(id)),
    ...levelsWhere((_, degree) => degree > 1).flatMap((level) => [level, level + 1]),
    ...levelsWhere((_, degree) => degree === 0),
    ...levelsWhere((id) => detailed.has(id)),
    ...all,
  ];
  return [...new Set(ranked)];
}
