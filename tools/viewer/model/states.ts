import { isEqual } from '../../../framework/explain/timeline/differences.ts';
import { byName, lowerBound } from '../../../framework/common/lists.ts';
import { STATUS_KINDS, type NodeStatus } from '../../../framework/report/trace/statuses.ts';
import { TraceReplay, type ReplayedNode } from '../../../framework/report/trace/trace-replay.ts';
import type { RunData } from './run-data.ts';

export type Fields = Readonly<Record<string, unknown>>;
export type Status = NodeStatus;

/** The values of a node's state fields from one trace record until they next change. */
interface FieldSnapshot {
  readonly record: number;
  readonly fields: Fields;
  /** The names of the state fields that changed since the node's previous snapshot. */
  readonly changed: readonly string[];
}

interface StatusChange {
  readonly record: number;
  readonly status: Status;
  readonly incarnation: number;
}

/**
 * A time interval in which a node's main field and an optional second field, such as its role and
 * its term, are both constant.
 */
export interface FieldInterval {
  readonly fromUs: number;
  readonly untilUs: number;
  readonly value: string;
  readonly beside: string;
}

/** The history of one node's state fields, and of whether it was up, down or paused. */
export class NodeHistory {
  readonly id: string;
  readonly shown: FieldSnapshot[] = [];
  readonly statuses: StatusChange[] = [];
  private at: number[] = [];

  constructor(id: string) {
    this.id = id;
  }

  /** Notes the node's state after a record. A node that is down has lost its fields. */
  note(record: number, { status, incarnation, fields }: ReplayedNode): void {
    if (status !== (this.statuses.at(-1)?.status ?? 'up')) {
      this.statuses.push({ record, status, incarnation });
      if (status === 'down') this.shown.push({ record, fields: {}, changed: [] });
    }
    const before = this.shown.at(-1);
    const changed = Object.keys(fields).filter(
      (name) => !isEqual(before?.fields[name], fields[name]),
    );
    if (status === 'down' || changed.length === 0) return;
    if (before?.record === record) changed.unshift(...this.shown.pop()!.changed);
    this.shown.push({ record, fields, changed });
  }

  /** True if the node published any state field for display during the run. */
  get hasShown(): boolean {
    return this.shown.some(({ changed }) => changed.length > 0);
  }

  /**
   * Returns the node's state fields after a trace record, or undefined if it had published none.
   */
  after(record: number): FieldSnapshot | undefined {
    if (this.at.length !== this.shown.length) this.at = this.shown.map((shown) => shown.record);
    const i = lowerBound(this.at, record + 1) - 1;
    return this.shown[i];
  }

  statusAfter(record: number): StatusChange | undefined {
    return this.statuses.findLast((change) => change.record <= record);
  }

  /**
   * Returns the time intervals in which `field` and the optional field `beside` are both constant.
   */
  intervals(data: RunData, field: string, beside: string | undefined): FieldInterval[] {
    const intervals: FieldInterval[] = [];
    let open: Omit<FieldInterval, 'untilUs'> | undefined;
    const close = (untilUs: number): void => {
      if (open !== undefined && untilUs > open.fromUs) intervals.push({ ...open, untilUs });
    };
    for (const { record, fields } of this.shown) {
      const raw = fields[field];
      const value = raw === undefined ? '' : String(raw);
      const also = beside === undefined ? '' : String(fields[beside] ?? '');
      if (open?.value === value && open.beside === also) continue;
      const fromUs = data.timeUs[record] as number;
      close(fromUs);
      open = value === '' ? undefined : { fromUs, value, beside: also };
    }
    close(data.endUs);
    return intervals;
  }

  /** Returns the intervals in which the node was down or paused. */
  outages(data: RunData): { record: number; fromUs: number; untilUs: number; status: Status }[] {
    const { statuses } = this;
    return statuses.flatMap(({ record, status }, i) => {
      if (status === 'up') return [];
      const next = statuses[i + 1];
      const untilUs = next === undefined ? data.endUs : (data.timeUs[next.record] as number);
      return [{ record, fromUs: data.timeUs[record] as number, untilUs, status }];
    });
  }
}

/**
 * Returns the history of each node, from the trace and from the state that the scenario recorded.
 */
export function nodeHistories(data: RunData): Map<string, NodeHistory> {
  const histories = new Map<string, NodeHistory>();
  const replay = new TraceReplay();
  const note = (id: string, record: number): void => {
    if (!histories.has(id)) histories.set(id, new NodeHistory(id));
    histories.get(id)!.note(Math.max(0, record), replay.node(id));
  };
  const revealed = data.revealed.filter(({ view }) => view === 'fields');
  for (let i = 0, next = 0; i <= data.length; i++) {
    // The fields that the scenario recorded during an event count at that event's last record.
    for (; (revealed[next]?.event ?? Infinity) < (data.event[i] ?? Infinity); next++) {
      const { node, change } = revealed[next]!;
      replay.show(node, change as Fields);
      note(node, i - 1);
    }
    // A payload that was too long for the page is a string.
    const hasFields = data.kindAt(i) === 'state' && typeof data.payloadAt(i) === 'object';
    if (!data.node[i] || !(hasFields || STATUS_KINDS.has(data.kindAt(i)))) continue;
    replay.apply([data.record(i)]);
    note(data.string(data.node[i]!), i);
  }
  return new Map([...histories].toSorted(([a], [b]) => byName(a, b)));
}
