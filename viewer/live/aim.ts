import { topOf, usAt, rowAt } from '../canvas/frame.ts';
import type { RunModel } from '../model/run-model.ts';
import type { DiagramFrame } from '../run/diagram-frame.ts';

/** A node and a time that the user clicked in the timeline, where no event or message is drawn. */
export interface Spot {
  readonly kind: 'spot';
  readonly node: string;
  readonly us: number;
}

/**
 * A message that the user clicked. It is identified by its link, its type and its sequence number
 * `n`, as in the message overrides of a fault plan.
 */
export interface AimedMessage {
  readonly link: string;
  readonly type: string;
  readonly n: number;
  /** The message's latency, in µs. */
  readonly tookUs: number;
}

/** The target of the timeline's fault injection menu: a node at some time, a message or a fault. */
export interface Aim {
  readonly us: number;
  readonly node?: string | undefined;
  readonly message?: AimedMessage | undefined;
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
 * node just after the event, and the message that was sent or delivered, if any.
 */
export function aimAt({ data, flights }: RunModel, record: number): Aim {
  const us = (data.timeUs[record] as number) + 1;
  const node = data.string(data.node[record] as number);
  const flight = flights.endedBy(record) ?? flights.begunBy(record)[0];
  if (flight === undefined) return { us, node };
  const sent = flights.sent[flight] as number;
  const name = (column: Uint32Array): string => data.string(column[sent] as number);
  const message = {
    link: `${name(data.from)}>${name(data.to)}`,
    type: name(data.label),
    n: data.n[sent] as number,
    tookUs: (flights.untilUs[flight] as number) - (flights.fromUs[flight] as number),
  };
  return { us, node, message };
}
