import type { TraceRecord } from '../../../sim/index.ts';
import type { LastEntry, LogChange, RowChange, View } from '../../pack/view.ts';
import type { Revealed } from '../../definitions/define/revealed.ts';

type Fields = Record<string, unknown>;

/** Tracks the visible state of each node along a trace: fields, last log entries and table rows. */
export class Shown {
  private readonly revealed: readonly Revealed[];
  private readonly kinds: ReadonlyMap<string, View['kind']>;
  private readonly nodes = new Map<string, Fields>();
  /** The group of each log entry, such as its Raft term, by node and by the name of the log. */
  private readonly groups = new Map<string, number[]>();
  private next = 0;

  constructor(revealed: readonly Revealed[], views: readonly View[]) {
    this.revealed = revealed;
    this.kinds = new Map(views.map((view) => ['name' in view ? view.name : view.kind, view.kind]));
  }

  of(node: string): Readonly<Fields> {
    let fields = this.nodes.get(node);
    if (fields === undefined) this.nodes.set(node, (fields = {}));
    return fields;
  }

  /** Applies an event's trace records, and all changes to logs and tables up to that event. */
  follow(event: number, records: readonly TraceRecord[]): void {
    for (const { kind, node = '', payload } of records) {
      if (kind === 'state') Object.assign(this.of(node), payload);
    }
    for (; (this.revealed[this.next]?.event ?? Infinity) <= event; this.next++) {
      this.reveal(this.revealed[this.next]!);
    }
  }

  private reveal({ view, node, change }: Revealed): void {
    const fields: Fields = this.of(node);
    switch (this.kinds.get(view)) {
      case 'fields':
        Object.assign(fields, change);
        break;
      case 'log':
        fields[view] = this.lastEntry(`${node} ${view}`, change as LogChange);
        break;
      case 'table':
        fields[view] = rowsAfter(fields[view] as Fields, change as readonly RowChange[]);
        break;
      default:
    }
  }

  private lastEntry(log: string, { base, from, entries }: LogChange): LastEntry {
    const groups = this.groups.get(log) ?? [];
    this.groups.set(log, groups);
    for (const [i, [group]] of entries.entries()) groups[from + i] = group;
    const index = Math.max(base, from + entries.length - 1);
    return { index, group: groups[index] ?? 0 };
  }
}

/** Applies changes to a table. An empty list of changes clears it. */
function rowsAfter(before: Fields | undefined, changes: readonly RowChange[]): Fields {
  if (changes.length === 0) return {};
  const rows = before ?? {};
  for (const { row, cells } of changes) {
    if (cells === undefined) delete rows[row];
    else rows[row] = cells;
  }
  return rows;
}
