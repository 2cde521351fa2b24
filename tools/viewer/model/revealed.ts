import { lowerBound } from '../../../framework/common/lists.ts';
import type { LogChange, RowChange, View } from '../../../framework/pack/view.ts';
import type { RunData } from './run-data.ts';

export interface LogEntry {
  readonly index: number;
  readonly group: number;
  readonly text: string;
  /** The number of the simulation event that wrote this entry to the log. */
  readonly event: number;
}

/** A log at one moment. */
export interface LogState {
  readonly base: number;
  /** The index of the last log entry. If the log is empty, this is `base`, the snapshot's index. */
  readonly last: number;
  /** Returns the last `max` log entries in order of index. By default it returns all entries. */
  entries(max?: number): LogEntry[];
}

/**
 * Consecutive log entries of the same group, such as a Raft term. The sequence ends where the next
 * one starts.
 */
export interface GroupRun {
  readonly first: number;
  readonly group: number;
}

/** A summary of a log after one event: its range of indexes, and where each group (term) starts. */
export interface LogMoment {
  readonly event: number;
  readonly base: number;
  readonly last: number;
  /** The sequences of consecutive entries that share a group, such as a Raft term, in log order. */
  readonly runs: readonly GroupRun[];
}

/** The history of one node's log. Any moment can be looked up without replaying earlier ones. */
export class LogHistory {
  readonly moments: LogMoment[] = [];
  private readonly events: number[] = [];
  /** For each log index, all entries that were ever stored at that index, oldest first. */
  private readonly byIndex = new Map<number, LogEntry[]>();

  apply(event: number, { base, from, entries }: LogChange): void {
    const before = this.moments[this.moments.length - 1];
    const last = Math.max(base, from + entries.length - 1);
    const runs = (before?.runs ?? []).filter(({ first }) => first < from);
    for (const [i, [group, text]] of entries.entries()) {
      const index = from + i;
      if (runs[runs.length - 1]?.group !== group) runs.push({ first: index, group });
      const earlier = this.byIndex.get(index);
      const entry = { index, group, text, event };
      if (earlier === undefined) this.byIndex.set(index, [entry]);
      else earlier.push(entry);
    }
    // `runs` are the sequences of entries with the same group, such as a term. Drop those that a
    // snapshot has replaced, but keep the one that contains the first entry after the snapshot.
    const first = Math.max(
      0,
      runs.findLastIndex((run) => run.first <= base + 1),
    );
    const left = runs.slice(first);
    // Most changes only append entries of the same group, which leaves `runs` unchanged. Reuse the
    // previous array in that case, to save memory.
    const isSame = before !== undefined && isAlike(left, before.runs);
    this.moments.push({ event, base, last, runs: isSame ? before.runs : left });
    this.events.push(event);
  }

  /** Returns the log after an event, or undefined if the scenario had not recorded the log yet. */
  after(event: number): LogState | undefined {
    const moment = this.moments[lowerBound(this.events, event + 1) - 1];
    if (moment === undefined) return undefined;
    const { base, last } = moment;
    return {
      base,
      last,
      entries: (max = Infinity) => {
        const found: LogEntry[] = [];
        for (let index = Math.max(base, last - max) + 1; index <= last; index++) {
          const entry = this.byIndex.get(index)?.findLast((each) => each.event <= event);
          if (entry !== undefined) found.push(entry);
        }
        return found;
      },
    };
  }
}

function isAlike(a: readonly GroupRun[], b: readonly GroupRun[]): boolean {
  if (a.length !== b.length) return false;
  return a.every(({ first, group }, i) => first === b[i]?.first && group === b[i].group);
}

type Cells = NonNullable<RowChange['cells']>;

/** A row of a table, and the event in which it last changed. */
export interface TableRow {
  readonly row: string;
  readonly cells: Cells;
  readonly event: number;
}

/** The history of one table row: its values after each change, or undefined after a deletion. */
export interface RowHistory {
  readonly events: number[];
  readonly cells: (Cells | undefined)[];
}

/** The history of one node's table. */
export class TableHistory {
  /** The rows, in the order in which they first appeared. */
  readonly rows: Map<string, RowHistory> = new Map<string, RowHistory>();
  private since = Infinity;

  apply(event: number, changes: readonly RowChange[]): void {
    this.since = Math.min(this.since, event);
    if (changes.length === 0) for (const row of this.rows.values()) note(row, event, undefined);
    for (const { row, cells } of changes) {
      let history = this.rows.get(row);
      if (history === undefined) this.rows.set(row, (history = { events: [], cells: [] }));
      note(history, event, cells);
    }
  }

  /**
   * Returns the rows after an event, or undefined if the scenario had not recorded the table yet.
   */
  after(event: number): TableRow[] | undefined {
    if (event < this.since) return undefined;
    const found: TableRow[] = [];
    for (const [row, { events, cells }] of this.rows) {
      const at = lowerBound(events, event + 1) - 1;
      const now = cells[at];
      if (now !== undefined) found.push({ row, cells: now, event: events[at] as number });
    }
    return found;
  }
}

function note({ events, cells }: RowHistory, event: number, now: Cells | undefined): void {
  const last = events.length - 1;
  if (events[last] === event) cells[last] = now;
  else if (now !== undefined || cells[last] !== undefined) {
    events.push(event);
    cells.push(now);
  }
}

/**
 * Maps the name of a log or table, and then a node's ID, to that node's history of it. Both maps
 * are in order of first appearance.
 */
type ByNode<T> = ReadonlyMap<string, ReadonlyMap<string, T>>;

/**
 * The nodes' logs and tables, as the scenario recorded them for the viewer. They are indexed so
 * that their contents at any moment can be looked up.
 */
export class RevealedState {
  readonly tables: ByNode<TableHistory>;
  /** The nodes for which the scenario recorded any state. */
  readonly nodes: ReadonlySet<string>;
  private readonly data: RunData;
  private made: ByNode<LogHistory> | undefined = undefined;

  constructor(data: RunData) {
    this.data = data;
    this.nodes = new Set(data.revealed.map(({ node }) => node));
    this.tables = collected(
      data,
      'table',
      () => new TableHistory(),
      (table, event, change) => table.apply(event, change as readonly RowChange[]),
    );
  }

  /** The history of each log. It is built on first use, because logs make up most of the data. */
  get logs(): ByNode<LogHistory> {
    this.made ??= collected(
      this.data,
      'log',
      () => new LogHistory(),
      (log, event, change) => log.apply(event, change as LogChange),
    );
    return this.made;
  }
}

function collected<T>(
  { about, revealed }: RunData,
  kind: View['kind'],
  make: () => T,
  apply: (history: T, event: number, change: unknown) => void,
): ByNode<T> {
  const all = new Map<string, Map<string, T>>();
  for (const view of about.views) {
    if (view.kind === kind && 'name' in view) all.set(view.name, new Map<string, T>());
  }
  for (const { view, node, event, change } of revealed) {
    const ofView = all.get(view);
    if (ofView === undefined) continue;
    let history = ofView.get(node);
    if (history === undefined) ofView.set(node, (history = make()));
    apply(history, event, change);
  }
  return all;
}
