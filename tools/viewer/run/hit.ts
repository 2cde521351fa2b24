import { QUIET } from '../model/run-data.ts';
import { lowerBound } from '../../../framework/common/lists.ts';
import { rowAt, topOf, usAt, xOf } from '../canvas/frame.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import type { Fact } from '../model/over-time.ts';
import type { Operation } from '../model/operations.ts';
import { arrowOf } from './draw-flights.ts';
import type { DiagramFrame } from './diagram-frame.ts';
import type { Row, TimedSpan, Tracks } from './row.ts';
import { TRACK_PX } from './rows.ts';

/** An item of the diagram that is under the pointer. */
export type Hit =
  | { readonly kind: 'record'; readonly record: number }
  | { readonly kind: 'flight'; readonly flight: number }
  | { readonly kind: 'operation'; readonly operation: Operation }
  | { readonly kind: 'fault'; readonly fault: FaultSpan }
  | { readonly kind: 'fact'; readonly fact: Fact; readonly at: number }
  | { readonly kind: 'span'; readonly timed: TimedSpan };

/** An item counts as being under the pointer if it is at most this many px away. */
const NEAR_PX = 7;

export function hitAt(diagram: DiagramFrame, x: number, y: number): Hit | undefined {
  const row = rowAt(diagram, diagram.rows, y);
  if (row?.kind === 'operations') {
    const operation = barAt(diagram, row, row.tracks, x, y - 2);
    return operation && { kind: 'operation', operation };
  }
  if (row?.kind === 'faults') {
    const fault = barAt(diagram, row, row.tracks, x, y - 3);
    return fault && { kind: 'fault', fault };
  }
  if (row?.kind === 'spans') {
    const timed = barAt(diagram, row, row.tracks, x, y - 1);
    return timed && { kind: 'span', timed };
  }
  if (row?.kind === 'fact') return factAt(diagram, row.fact, x);
  return markAt(diagram, x, y) ?? flightAt(diagram, x, y);
}

function barAt<T>(
  diagram: DiagramFrame,
  row: Row,
  tracks: Tracks<T>,
  x: number,
  y: number,
): T | undefined {
  const track = Math.floor((y - topOf(diagram, row)) / TRACK_PX);
  const items = tracks.items[track];
  if (items === undefined) return undefined;
  const us = usAt(diagram, x - 2);
  const i = lowerBound(tracks.untilUs[track]!, us);
  const from = tracks.fromUs[track]![i];
  return from !== undefined && from <= usAt(diagram, x + 2) ? items[i] : undefined;
}

function factAt(diagram: DiagramFrame, fact: Fact, x: number): Hit | undefined {
  const { fromUs, untilUs } = fact.drawn;
  const at = lowerBound(untilUs, usAt(diagram, x));
  const from = fromUs[at];
  return from !== undefined && from <= usAt(diagram, x + 2)
    ? { kind: 'fact', fact, at }
    : undefined;
}

function markAt(diagram: DiagramFrame, x: number, y: number): Hit | undefined {
  const { model, laneY, state } = diagram;
  let nearest: { record: number; distance: number } | undefined;
  for (const [lane, at] of laneY.entries()) {
    if (Number.isNaN(at) || Math.abs(at - y) > NEAR_PX) continue;
    const times = model.markTimes[lane]!;
    const records = model.marks[lane]!;
    const end = lowerBound(times, usAt(diagram, x + NEAR_PX));
    for (let i = lowerBound(times, usAt(diagram, x - NEAR_PX)); i < end; i++) {
      const record = records[i] as number;
      const isQuiet = QUIET.has(model.data.kindAt(record));
      if (isQuiet && !state.hasTimers) continue;
      const dx = xOf(diagram, times[i] as number) - x;
      // Prefer a message to a timer at the same point.
      const distance = Math.hypot(dx, at - y) + (isQuiet ? 2 : 0);
      if (nearest === undefined || distance < nearest.distance) nearest = { record, distance };
    }
  }
  return nearest && { kind: 'record', record: nearest.record };
}

function flightAt(diagram: DiagramFrame, x: number, y: number): Hit | undefined {
  let best: number | undefined;
  let least = NEAR_PX - 2;
  for (const i of diagram.arrows) {
    const arrow = arrowOf(diagram, i);
    if (arrow === undefined) continue;
    const distance = toSegment(x, y, arrow.x, arrow.y, arrow.toX, arrow.toY);
    if (distance < least) [best, least] = [i, distance];
  }
  return best === undefined ? undefined : { kind: 'flight', flight: best };
}

/** Returns the distance from a point to a line segment. */
export function toSegment(
  x: number,
  y: number,
  ax: number,
  ay: number,
  bx: number,
  by: number,
): number {
  const [dx, dy] = [bx - ax, by - ay];
  const squared = dx * dx + dy * dy;
  const share = squared === 0 ? 0 : ((x - ax) * dx + (y - ay) * dy) / squared;
  const at = Math.min(1, Math.max(0, share));
  return Math.hypot(x - ax - at * dx, y - ay - at * dy);
}
