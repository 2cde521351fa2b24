import { byName } from '../../../framework/common/lists.ts';
import type { Annotation } from '../../../porcupine-ts/index.ts';
import { stacked, type PlacedRow } from '../canvas/frame.ts';
import { tracksOf } from '../model/operations.ts';
import { unitAt, type Axes, type HistoryAxis } from './axes.ts';
import type { HistoryData } from './history-data.ts';

/**
 * An annotation of the history, such as a fault, with its axis coordinates. `track` is the line
 * within its row on which it is drawn, so that simultaneous annotations do not overlap.
 */
export interface Remark {
  readonly annotation: Annotation;
  readonly from: number;
  readonly until: number;
  readonly track: number;
}

/** A row of the diagram. It shows one client's operations, or all annotations with the same tag. */
export interface HistoryRow extends PlacedRow {
  /** The row's annotations, such as crashes, which are drawn above the bars of its operations. */
  readonly remarks: readonly Remark[];
  /** The row's operations, in call order. */
  readonly operations: Uint32Array;
  /**
   * The axis coordinate at which each operation's bar starts. `until` has the ends. The bar of an
   * operation that never returned ends at its client's next call.
   */
  readonly from: Float64Array;
  readonly until: Float64Array;
  /** True if the row belongs to no client, and shows only the annotations that share one tag. */
  readonly isTag: boolean;
}

export const TRACK_PX = 20;
/** The height of a row that has room for captions below its bars, in px. */
export const CAPTIONED_PX = 84;

/** Returns the height in px of a client's row without annotations. It shrinks with more clients. */
function rowHeight(clients: number): number {
  if (clients <= 5) return CAPTIONED_PX;
  return clients <= 8 ? 46 : clients <= 18 ? 34 : 26;
}

/** Builds the diagram's rows for all operations, or for the operations of one partition. */
export function historyRows(
  data: HistoryData,
  axes: Axes,
  axis: HistoryAxis,
  part: number | undefined,
): HistoryRow[] {
  const shown = Array.from(data.client.keys()).filter(
    (operation) => part === undefined || data.partOf[operation] === part,
  );
  const byClient = Map.groupBy(shown, (operation) => data.client[operation] as number);
  const clients = [...byClient.keys()].toSorted((a, b) =>
    byName(data.clients[a] ?? '', data.clients[b] ?? ''),
  );
  const remarks = remarksBy(data, axes, axis);
  const rowPx = rowHeight(clients.length);
  const rows: Omit<HistoryRow, 'y'>[] = [];
  const none = { operations: new Uint32Array(0), from: EMPTY, until: EMPTY };
  const titles = new Set(clients.map((client) => data.clients[client] ?? ''));
  // Also add a row for each client that has annotations but no operations to show. An annotation
  // such as a crash may explain why the client has no operations.
  const others = [...remarks.clients].filter(([client]) => !titles.has(client));
  for (const [tag, rowRemarks] of [...remarks.tags, ...others]) {
    const height = tracksIn(rowRemarks) * TRACK_PX + 6;
    rows.push({
      key: `tag ${rows.length}`,
      title: tag,
      remarks: rowRemarks,
      isTag: true,
      ...none,
      height,
    });
  }
  for (const client of clients) {
    const title = data.clients[client] ?? '';
    const rowRemarks = remarks.clients.get(title) ?? [];
    const bars = barsOf(data, axis, byClient.get(client) ?? []);
    const height = tracksIn(rowRemarks) * TRACK_PX + rowPx;
    rows.push({
      key: `client ${client}`,
      title,
      remarks: rowRemarks,
      isTag: false,
      ...bars,
      height,
    });
  }
  return stacked(rows);
}

const EMPTY = new Float64Array(0);

export function tracksIn(remarks: readonly Remark[]): number {
  return remarks.reduce((most, { track }) => Math.max(most, track + 1), 0);
}

function barsOf(
  data: HistoryData,
  axis: HistoryAxis,
  operations: readonly number[],
): Pick<HistoryRow, 'operations' | 'from' | 'until'> {
  const from = Float64Array.from(operations, (operation) => axis.from[operation] as number);
  const until = Float64Array.from(operations, (operation, i) =>
    data.isPending(operation)
      ? (from[i + 1] ?? axis.bounds.untilUs)
      : (axis.until[operation] as number),
  );
  return { operations: Uint32Array.from(operations), from, until };
}

function remarksBy(
  { annotations }: HistoryData,
  axes: Axes,
  axis: HistoryAxis,
): { tags: Map<string, Remark[]>; clients: Map<string, Remark[]> } {
  const place = (stamp: number): number => unitAt(axis, axes.positionOf(stamp));
  const placed = (given: readonly Annotation[]): Remark[] => {
    const spans = given
      .toSorted((a, b) => a.start - b.start)
      .map((annotation) => {
        const { start, end = start } = annotation;
        return { annotation, from: place(start), until: place(end) };
      });
    const tracks = tracksOf(spans.map(({ from, until }) => ({ fromUs: from, untilUs: until })));
    return spans.map((span, i) => ({ ...span, track: tracks[i] ?? 0 }));
  };
  const [tagged, others] = [true, false].map((isTagged) =>
    annotations.filter(({ tag }) => (tag !== undefined) === isTagged),
  ) as [Annotation[], Annotation[]];
  const each = (
    given: readonly Annotation[],
    nameOf: (annotation: Annotation) => string,
  ): Map<string, Remark[]> =>
    new Map([...Map.groupBy(given, nameOf)].map(([name, group]) => [name, placed(group)]));
  return {
    tags: each(tagged, ({ tag }) => tag ?? ''),
    clients: each(others, ({ clientId }) => String(clientId)),
  };
}
