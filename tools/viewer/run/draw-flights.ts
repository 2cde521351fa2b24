import { xOf } from '../canvas/frame.ts';
import { isReply } from '../model/run-model.ts';
import { cross } from './draw-lanes.ts';
import {
  DAMAGED,
  DELAYED,
  DUPLICATED,
  DASHES,
  DELIVERED,
  LOST,
  hueOfType,
  type DiagramFrame,
} from './diagram-frame.ts';

/** The minimum horizontal length of the line that shows a lost message, in px. */
const STUB_PX = 10;
/** The fraction of the distance to the receiver that the short line of a lost message covers. */
const STUB = 0.42;

/** The line of one message. */
export interface Arrow {
  readonly x: number;
  readonly y: number;
  readonly toX: number;
  readonly toY: number;
  readonly fate: number;
}

/** Returns the line of a message, or undefined if its nodes are hidden or share a row. */
export function arrowOf(diagram: DiagramFrame, i: number): Arrow | undefined {
  const { model, laneY } = diagram;
  const { data, flights, laneOfNode } = model;
  const sent = flights.sent[i] as number;
  const from = laneOfNode[data.from[sent] as number] as number;
  const to = laneOfNode[data.to[sent] as number] as number;
  const y = laneY[from] ?? NaN;
  const endY = laneY[to] ?? NaN;
  if (Number.isNaN(y) || Number.isNaN(endY) || y === endY) return undefined;
  const x = xOf(diagram, flights.fromUs[i] as number);
  const end = xOf(diagram, flights.untilUs[i] as number);
  const fate = flights.fate[i] as number;
  if (fate !== LOST) return { x, y, toX: end, toY: endY, fate };
  const toX = Math.max(end, x + STUB_PX);
  return { x, y, toX, toY: y + (endY - y) * (end - x > STUB_PX ? 0.85 : STUB), fate };
}

export function drawFlights(diagram: DiagramFrame): void {
  for (const [key, members] of Map.groupBy(diagram.arrows, (i) => styleKey(diagram, i)))
    drawGroup(diagram, key, members);
}

/** Returns a key for grouping messages by line style. Each group is drawn as one canvas path. */
function styleKey(diagram: DiagramFrame, i: number): string {
  const { data, failure, focus, flights, typeOf } = diagram.model;
  const label = data.label[flights.sent[i] as number] as number;
  const reply = isReply(data.string(label)) ? 1 : 0;
  const apart = isDimmed(diagram, i) ? 1 : 0;
  const bold = failure?.messages.has(i) === true || focus?.numbers.has(i) === true ? 1 : 0;
  return `${typeOf[label]} ${flights.fate[i]} ${reply} ${apart} ${bold}`;
}

/** Returns true if a message is outside the spotlight, or concurrent with the selected event. */
export function isDimmed({ model, cone, spotlight, state }: DiagramFrame, i: number): boolean {
  if (spotlight !== undefined) {
    const isSelected = state.selected >= 0 && model.flights.ended[i] === state.selected;
    return !isSelected && !spotlight.flights.has(i) && model.failure?.messages.has(i) !== true;
  }
  if (cone === undefined) return false;
  const { data, flights } = model;
  const isIn = (record: number): boolean => cone.of[data.event[record] as number] !== 0;
  const ended = flights.ended[i] as number;
  return !isIn(flights.sent[i] as number) || (ended >= 0 && !isIn(ended));
}

function drawGroup(diagram: DiagramFrame, key: string, members: readonly number[]): void {
  const { context, palette } = diagram;
  const [type = -1, fate = 0, reply = 0, apart = 0, bold = 0] = key.split(' ').map(Number);
  const isBad = fate === LOST || fate === DAMAGED;
  const colour = isBad ? palette.bad : hueOfType(diagram, type);
  const arrows = members.map((i) => arrowOf(diagram, i)).filter((arrow) => arrow !== undefined);
  context.strokeStyle = colour;
  context.lineWidth = bold === 1 ? 2 : fate === DELIVERED || fate === DELAYED ? 1 : 1.4;
  const plain = reply === 1 ? 0.6 : 0.9;
  const isUsual = fate === DELIVERED || fate === DELAYED || fate === DUPLICATED;
  const alpha = apart === 1 ? Math.min(0.2, plain / 4) : isUsual ? plain : 0.95;
  context.globalAlpha = alpha;
  context.setLineDash([...(DASHES[fate] ?? [])]);
  context.beginPath();
  for (const { x, y, toX, toY } of arrows) {
    context.moveTo(x, y);
    context.lineTo(toX, toY);
  }
  context.stroke();
  context.setLineDash([]);
  if (fate === LOST) for (const { toX, toY } of arrows) cross(context, toX, toY, 3, colour);
  else heads(context, arrows, colour);
  context.globalAlpha = 1;
}

function heads(context: CanvasRenderingContext2D, arrows: readonly Arrow[], colour: string): void {
  context.fillStyle = colour;
  context.beginPath();
  for (const { x, y, toX, toY } of arrows) {
    const length = Math.hypot(toX - x, toY - y);
    if (length < 14) continue;
    const [dx, dy] = [(toX - x) / length, (toY - y) / length];
    // End the arrowhead before the dot that marks the arrival.
    const [tipX, tipY] = [toX - dx * 3, toY - dy * 3];
    context.moveTo(tipX, tipY);
    context.lineTo(tipX - dx * 7 - dy * 3, tipY - dy * 7 + dx * 3);
    context.lineTo(tipX - dx * 7 + dy * 3, tipY - dy * 7 - dx * 3);
    context.closePath();
  }
  context.fill();
}

/**
 * In the chain of events that caused the selected event, this many of the latest are drawn bold.
 */
const NEAREST = 16;

/** Highlights the chain of causes of the selected event, and its direct effects. */
export function drawCausalChain(diagram: DiagramFrame): void {
  const { model, state, context, palette } = diagram;
  const { data, causality, flights } = model;
  if (state.selected < 0) return;
  const event = data.event[state.selected] as number;
  const chain = causality.chainOf(event);
  const draw = (events: readonly number[], colour: string, width: number): void => {
    context.strokeStyle = colour;
    context.lineWidth = width;
    context.beginPath();
    for (const e of events) {
      const i = flights.endedBy(causality.recordOf[e] ?? -1);
      const arrow = i === undefined ? undefined : arrowOf(diagram, i);
      if (arrow !== undefined) {
        context.moveTo(arrow.x, arrow.y);
        context.lineTo(arrow.toX, arrow.toY);
      } else addLaneSegment(diagram, e);
    }
    context.stroke();
  };
  draw(causality.effectsOf(event), palette.hues[2] as string, 2);
  // Draw the older causes faintly, so that a long chain of causes does not hide the diagram.
  context.globalAlpha = 0.55;
  // The chain must not outshine the events in the spotlight either.
  const nearest = diagram.spotlight === undefined ? NEAREST : 2;
  if (diagram.spotlight === undefined) draw(chain.slice(nearest), palette.select, 1);
  context.globalAlpha = 1;
  draw(chain.slice(0, nearest), palette.select, 2.5);
  ring(diagram, state.selected);
}

/** Adds a line from an event's cause to the event, if both happened on the same node. */
function addLaneSegment(diagram: DiagramFrame, event: number): void {
  const { model, context, laneY } = diagram;
  const { causality, data } = model;
  const cause = causality.causeOf(event);
  const lane = causality.laneOf[event] ?? -1;
  if (cause === undefined || lane < 0 || causality.laneOf[cause] !== lane) return;
  const y = laneY[lane] as number;
  const at = (e: number): number =>
    xOf(diagram, data.timeUs[causality.recordOf[e] as number] as number);
  context.moveTo(at(cause), y);
  context.lineTo(at(event), y);
}

function ring(diagram: DiagramFrame, record: number): void {
  const { model, context, palette, laneY } = diagram;
  const { data, laneOfNode } = model;
  const lane = laneOfNode[data.node[record] as number] as number;
  const y = laneY[lane] ?? NaN;
  if (Number.isNaN(y)) return;
  const x = xOf(diagram, data.timeUs[record] as number);
  context.strokeStyle = palette.select;
  context.fillStyle = palette.card;
  context.lineWidth = 2.5;
  context.beginPath();
  context.arc(x, y, 6, 0, 2 * Math.PI);
  context.stroke();
}
