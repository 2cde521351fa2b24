import { isEqual } from '../../../framework/explain/timeline/differences.ts';
import { byName, lowerBound } from '../../../framework/common/lists.ts';
import { NodeStatuses, type NodeStatus } from '../../../framework/report/trace/statuses.ts';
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

  show(record: number, fields: Fields): void {
    const before = this.shown[this.shown.length - 1];
    const changed = Object.keys(fields).filter(
      (name) => !isEqual(before?.fields[name], fields[name]),
    );
    if (changed.length === 0) return;
    if (before?.record === record) this.shown.pop();
    const all = before?.record === record ? [...before.changed, ...changed] : changed;
    this.shown.push({ record, fields: { ...before?.fields, ...fields }, changed: all });
  }

  setStatus(record: number, status: Status, incarnation: number): void {
    this.statuses.push({ record, status, incarnation });
    // A crash discards the node's fields.
    if (status === 'down') this.shown.push({ record, fields: {}, changed: [] });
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
  const of = (id: string): NodeHistory => {
    let history = histories.get(id);
    if (history === undefined) histories.set(id, (history = new NodeHistory(id)));
    return history;
  };
  const revealed = data.revealed.filter(({ view }) => view === 'fields');
  const statuses = new NodeStatuses();
  let next = 0;
  for (let i = 0; i < data.length; i++) {
    // Apply the node state that the scenario recorded during an event at that event's last trace
    // record, when the event is complete.
    const event = data.event[i] as number;
    for (; next < revealed.length && (revealed[next]?.event ?? 0) < event; next++) {
      const { node, change } = revealed[next]!;
      of(node).show(Math.max(0, i - 1), change as Fields);
    }
    const id = data.node[i] as number;
    if (id === 0) continue;
    const [node, kind] = [data.string(id), data.kindAt(i)];
    const status = statuses.apply(node, kind);
    if (status !== undefined) of(node).setStatus(i, status, data.record(i).incarnation ?? 0);
    const fields = kind === 'state' ? data.payloadAt(i) : undefined;
    if (typeof fields === 'object' && fields !== null) of(node).show(i, fields as Fields);
  }
  for (const { node, change } of revealed.slice(next)) {
    of(node).show(Math.max(0, data.length - 1), change as Fields);
  }
  return new Map([...histories].toSorted(([a], [b]) => byName(a, b)));
}
