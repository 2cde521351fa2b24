/** Assigns the vertices of graphs and trees to columns and rows. */
import type { Graph, GraphEdge, GraphVertex, Tree } from '../../../harness/define/panels.ts';
import { groupBy } from '../../../report/lists.ts';

export interface PlacedVertex extends GraphVertex {
  readonly column: number;
  /** The row, which may be fractional so that short columns are centred. */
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
  const incoming = groupBy(known, ({ to }) => to);
  const columns = new Map<string, number>();
  const columnOf = (id: string): number => {
    if (!columns.has(id)) {
      // While its predecessors are visited, a vertex counts as being before the first column.
      columns.set(id, -1);
      const after = (incoming.get(id) ?? []).map(({ from }) => columnOf(from) + 1);
      columns.set(id, byId.get(id)!.column ?? Math.max(0, ...after));
    }
    return columns.get(id)!;
  };
  const byColumn = [...groupBy(vertices, ({ id }) => columnOf(id))];
  const rows = Math.max(...byColumn.map(([, members]) => members.length));
  const placed = byColumn.flatMap(([column, members]) =>
    members.map((vertex, i) => ({ ...vertex, column, row: i + (rows - members.length) / 2 })),
  );
  return { vertices: placed, edges: known };
}

/** Places each item one column after its parent, and keeps only the last `maxColumns` levels. */
export function placeTree({ items }: Tree, maxColumns: number): PlacedGraph {
  const edges = items.flatMap(({ id, parent }) =>
    parent === undefined ? [] : [{ from: parent, to: id }],
  );
  const { vertices: all } = placeGraph({ vertices: items, edges });
  const first = Math.max(0, Math.max(...all.map(({ column }) => column)) + 1 - maxColumns);
  const kept = new Map(all.filter(({ column }) => column >= first).map((one) => [one.id, one]));
  const inside = edges.filter(({ from, to }) => kept.has(from) && kept.has(to));
  const vertices: PlacedVertex[] = [];
  let row = 0;
  // An item shares a row with its first child, so a chain without forks is a straight line.
  const visit = (id: string): void => {
    const vertex = kept.get(id)!;
    vertices.push({ ...vertex, column: vertex.column - first, row });
    const children = inside.filter(({ from }) => from === id);
    for (const { to } of children) visit(to);
    if (children.length === 0) row++;
  };
  for (const id of kept.keys()) if (!inside.some(({ to }) => to === id)) visit(id);
  return { vertices, edges: inside };
}
