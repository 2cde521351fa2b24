import { lowerBound } from '../../../framework/common/lists.ts';
import { topOf, usAt, xOf, type Frame } from '../canvas/frame.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import type { Cone } from '../model/causality.ts';
import { fates } from '../model/flights.ts';
import type { Spotlight } from '../model/moments.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Row } from './row.ts';
import type { RunApp } from './run-app.ts';
import type { RunState } from './run-state.ts';

/** The context for drawing one frame of a run's diagram. */
export interface DiagramFrame extends Frame {
  readonly model: RunModel;
  readonly state: RunState;
  readonly rows: readonly Row[];
  readonly cone: Cone | undefined;
  readonly spotlight: Spotlight | undefined;
  /** For each node, the y coordinate of its horizontal line, or NaN if the node is hidden. */
  readonly laneY: Float64Array;
  /** For each node, the y coordinate of the top of its row in the diagram. */
  readonly laneTop: Float64Array;
  readonly laneHeight: Float64Array;
  /** True if too many messages are in view to tell their arrows apart. */
  readonly isCrowded: boolean;
  /** The messages that are drawn as arrows. In a crowded view, these are the highlighted ones. */
  readonly arrows: readonly number[];
  /** The places of the texts that have been drawn on the lanes so far. */
  readonly texts: { readonly left: number; readonly right: number; readonly y: number }[];
}

/** Arrows can be told apart if each has at least this much of the diagram's width, in px. */
const ARROW_PX = 2;
/** The height of a line of text on the lanes, in px. */
export const TEXT_LINE_PX = 13;

export function diagramFrameOf(app: RunApp, frame: Frame): DiagramFrame {
  const { cone, spotlight, model, rows, state } = app;
  const lanes = model.lanes.length;
  const laneY = new Float64Array(lanes).fill(NaN);
  const laneTop = new Float64Array(lanes).fill(NaN);
  const laneHeight = new Float64Array(lanes);
  for (const row of rows) {
    const top = topOf(frame, row);
    if (row.kind === 'folded') for (const lane of row.lanes) laneY[lane] = top + row.height / 2;
    if (row.kind !== 'lane') continue;
    laneTop[row.lane] = top;
    laneHeight[row.lane] = row.height;
    laneY[row.lane] = top + row.stripHeight + (row.height - row.stripHeight) / 2;
  }
  const places = { laneY, laneTop, laneHeight, texts: [] };
  return { ...frame, model, state, rows, cone, spotlight, ...places, ...arrowsOf(app, frame) };
}

function arrowsOf(
  app: RunApp,
  { window, width }: Frame,
): Pick<DiagramFrame, 'arrows' | 'isCrowded'> {
  const { flights, focus } = app.model;
  const [first, end] = flights.during(window.fromUs, window.untilUs);
  // One slow message extends the range back over many that have long ended.
  const isVisible = (i: number): boolean =>
    i < end && flights.untilUs[i]! >= window.fromUs && isShown(app, i);
  const most = width / ARROW_PX;
  const arrows: number[] = [];
  for (let i = first; i < end && arrows.length <= most; i++) if (isVisible(i)) arrows.push(i);
  if (arrows.length <= most) return { arrows, isCrowded: false };
  const lit = [...(app.spotlight?.flights ?? [])].filter(isVisible);
  const numbered = [...(focus?.numbers.keys() ?? [])].filter(isVisible);
  return {
    arrows: [...new Set([...numbered, ...(lit.length <= most ? lit : [])])],
    isCrowded: true,
  };
}

/** Returns false if the user's filter hides the type or the outcome of message `i`. */
export function isShown(
  { model, state }: Pick<DiagramFrame, 'model' | 'state'>,
  i: number,
): boolean {
  const { data, flights, typeOf, types } = model;
  const { hiddenFates, hiddenTypes } = state;
  if (hiddenFates.size > 0 && hiddenFates.has(flights.fateOf(i))) return false;
  if (hiddenTypes.size === 0) return true;
  const type = typeOf[data.label[flights.sent[i] as number] as number] as number;
  return !hiddenTypes.has(types[type] ?? '');
}

/**
 * Reserves the place of a line of text that is centred on `y`. Returns false, and reserves nothing,
 * if the text would cover another one or leave the diagram.
 */
export function reserveText(
  diagram: DiagramFrame,
  left: number,
  right: number,
  y: number,
): boolean {
  const { texts, width, height } = diagram;
  const isFree = texts.every(
    (other) => right < other.left || left > other.right || Math.abs(y - other.y) >= TEXT_LINE_PX,
  );
  if (!isFree || left < 0 || right > width || y < AXIS_PX || y > height) return false;
  texts.push({ left, right, y });
  return true;
}

/** Intervals whose start times and end times are both sorted. */
interface Ascending {
  readonly fromUs: Float64Array;
  readonly untilUs: Float64Array;
}

/**
 * Calls `draw` for each interval in the visible time range, with the x coordinates of its ends.
 * Intervals that end within `leastPx` of the previous one are skipped, to bound the drawing time.
 */
export function forEachVisible(
  diagram: DiagramFrame,
  { fromUs, untilUs }: Ascending,
  draw: (i: number, x: number, end: number) => void,
  leastPx: number = 0.5,
): void {
  const { window, width } = diagram;
  let last = -Infinity;
  for (let i = lowerBound(untilUs, window.fromUs); i < fromUs.length; i++) {
    if ((fromUs[i] as number) > window.untilUs) break;
    const x = Math.max(-4, xOf(diagram, fromUs[i] as number));
    const end = Math.min(width + 4, xOf(diagram, untilUs[i] as number));
    if (end < last + leastPx) {
      // Skip ahead past all intervals that end within `leastPx` of the one just drawn.
      const nextUs = usAt(diagram, last + leastPx);
      i = Math.max(i, lowerBound(untilUs, nextUs) - 1);
      continue;
    }
    draw(i, x, end);
    last = Math.max(end, x + 1);
  }
}

/** Returns the colour of a message type, given its index in the model's `types`. */
export function hueOfType({ palette, model }: DiagramFrame, type: number): string {
  return palette.hues[model.messageHues[type] ?? -1] ?? palette.grey;
}

export const LOST: number = fates.indexOf('lost');
export const DUPLICATED: number = fates.indexOf('duplicated');
export const DELAYED: number = fates.indexOf('delayed');
export const DAMAGED: number = fates.indexOf('damaged');
export const DELIVERED: number = fates.indexOf('delivered');

/**
 * The dash pattern for each outcome of a message, such as lost or delayed, so that outcomes can be
 * distinguished without colour.
 */
export const DASHES: readonly (readonly number[])[] = [
  [],
  [4, 3],
  [9, 2, 2, 2],
  [10, 4],
  [2, 3],
  [6, 2, 1, 2],
  [1, 3],
];

/** The vertical extent of a row's content, in px. */
export interface Band {
  readonly top: number;
  readonly height: number;
}
