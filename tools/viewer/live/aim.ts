import { topOf, usAt, rowAt } from '../canvas/frame.ts';
import type { RunModel } from '../model/run-model.ts';
import type { DiagramFrame } from '../run/diagram-frame.ts';

/** A node and a time that the user clicked in the timeline, where no event or message is drawn. */
export interface Spot {
  readonly kind: 'spot';
  readonly node: string;
  readonly us: number;
}

/** The target of the timeline's fault injection menu: a node at some time, a message or a fault. */
export interface Aim {
  readonly us: number;
  readonly node?: string | undefined;
  /** The index of the message in `RunModel.flights`. */
  readonly flight?: number | undefined;
  /** The ID of the fault that the user clicked, if any. */
  readonly fault?: string | undefined;
}

export function spotAt(diagram: DiagramFrame, x: number, y: number): Spot | undefined {
  const row = rowAt(diagram, diagram.rows, y);
  if (row?.kind !== 'lane' || y < topOf(diagram, row)) return undefined;
  const us = plainUs(diagram, x);
  const { id: node } = diagram.model.lanes[row.lane]!;
  if (us < 0 || us > diagram.model.data.endUs) return undefined;
  return { kind: 'spot', node, us };
}

/**
 * Returns the time at an x coordinate, in µs. It is rounded to about one pixel, so that a fault
 * injected there has a short, readable timestamp.
 */
export function plainUs(diagram: DiagramFrame, x: number): number {
  const us = usAt(diagram, x);
  const pixelUs = usAt(diagram, x + 1) - us;
  let step = 1;
  while (step * 10 <= pixelUs) step *= 10;
  return Math.round(us / step) * step;
}

/**
 * Returns the target of the fault injection menu for a trace record. The target is the record's
 * node, and the message that was sent or delivered, if any.
 */
export function aimAt({ data, flights }: RunModel, record: number): Omit<Aim, 'us'> {
  const node = data.string(data.node[record] as number);
  const flight = flights.endedBy(record) ?? flights.begunBy(record)[0];
  return { node, flight };
}
