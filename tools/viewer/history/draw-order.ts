import { lowerBound } from '../../../framework/common/lists.ts';
import { xOf } from '../canvas/frame.ts';
import type { HistoryRow } from './history-rows.ts';
import { barsIn, type Scene } from './scene.ts';

/**
 * If more linearization points than this are visible, they are drawn as one vertical line per
 * pixel.
 */
const EACH_MAX = 900;
/**
 * The minimum distance between linearization point markers (pins) at which their heads are drawn,
 * and at which their numbers are drawn, in px.
 */
const HEAD_ROOM_PX = 9;
const NUMBER_ROOM_PX = 30;
const RADIUS = 3.5;

/**
 * Draws a marker (a pin) at each operation's linearization point, and a line that connects the
 * markers in order.
 */
export function drawOrder(scene: Scene): void {
  const { shown, window, rows } = scene;
  if (shown === undefined) return;
  const { points } = shown;
  // Include one off-screen linearization point at each end, so that the line that connects the
  // points runs to the edges of the diagram.
  const first = Math.max(0, lowerBound(points, window.fromUs) - 1);
  const end = Math.min(points.length, lowerBound(points, window.untilUs) + 1);
  if (end <= first) return;
  const yOf = heightsOf(scene, rows);
  if (end - first > EACH_MAX) drawDense(scene, first, end, yOf);
  else drawEach(scene, first, end, yOf);
}

type YOf = (operation: number) => number;

/**
 * Returns a function that gives the y coordinate of an operation's linearization point marker,
 * which is at the top of the operation's bar.
 */
function heightsOf(scene: Scene, rows: readonly HistoryRow[]): YOf {
  const tops = new Map(rows.map((row) => [row.key, barsIn(scene, row).top]));
  const { data } = scene;
  const byClient = new Float64Array(data.clients.length).fill(NaN);
  return (operation) => {
    const client = data.client[operation] as number;
    if (Number.isNaN(byClient[client])) byClient[client] = tops.get(`client ${client}`) ?? -99;
    return (byClient[client] as number) - 3;
  };
}

function drawEach(scene: Scene, first: number, end: number, yOf: YOf): void {
  const { context, palette, shown, state, width, window } = scene;
  const { points, order } = shown!;
  const xAt = (place: number): number => xOf(scene, points[place] as number);
  const line = (from: number, until: number, colour: string, alpha: number): void => {
    if (until - from < 1) return;
    context.globalAlpha = alpha;
    context.strokeStyle = colour;
    context.lineWidth = 1.25;
    context.lineJoin = 'round';
    context.beginPath();
    for (let place = from; place < until; place++) {
      const y = yOf(order.operations[place] as number);
      if (place === from) context.moveTo(xAt(place), y);
      else context.lineTo(xAt(place), y);
    }
    context.stroke();
    context.globalAlpha = 1;
  };
  const now = Math.min(Math.max(state.step, first), end);
  const seen = lowerBound(points, window.untilUs) - lowerBound(points, window.fromUs);
  const room = width / Math.max(1, seen);
  // Fade the connecting line if the linearization points are dense, or it would hide the bars.
  const fade = Math.min(1, Math.max(0.25, room / 12));
  line(Math.max(first, now - 1), end, palette.dim, 0.5 * fade);
  line(first, now, palette.text, 0.75 * fade);
  for (let place = first; place < end; place++) {
    const operation = order.operations[place] as number;
    drawInstant(scene, place, xAt(place), yOf(operation), room);
  }
}

/**
 * Draws one linearization point as a pin. The pin's head is filled if the user has already stepped
 * past the operation.
 */
function drawInstant(scene: Scene, place: number, x: number, y: number, room: number): void {
  const { context, palette, state } = scene;
  const isDone = place < state.step;
  const isNow = place === state.step - 1;
  if (room < 2.5 && !isNow) return;
  const colour = isNow ? palette.select : isDone ? palette.text : palette.dim;
  context.fillStyle = colour;
  context.globalAlpha = isNow ? 1 : isDone ? 0.6 : 0.35;
  context.fillRect(x - (isNow ? 1 : 0.5), y, isNow ? 2 : 1, 16);
  context.globalAlpha = 1;
  if (room < HEAD_ROOM_PX && !isNow) return;
  context.beginPath();
  context.arc(x, y, isNow ? RADIUS + 1.5 : RADIUS, 0, 2 * Math.PI);
  context.fillStyle = isDone ? colour : palette.card;
  context.fill();
  context.strokeStyle = colour;
  context.lineWidth = 1.25;
  context.stroke();
  if (room < NUMBER_ROOM_PX && !isNow) return;
  context.fillStyle = isNow ? palette.select : palette.dim;
  context.font = `${isNow ? '600 ' : ''}10px ${palette.sans}`;
  context.textAlign = 'left';
  context.textBaseline = 'alphabetic';
  context.fillText(String(place + 1), x + RADIUS + 3, y + 3);
}

/**
 * Draws linearization points that are too dense to show individually. Each pixel column gets one
 * vertical line, which spans the rows that have a point in that column.
 */
function drawDense(scene: Scene, first: number, end: number, yOf: YOf): void {
  const { context, palette, shown, state } = scene;
  const { points, order } = shown!;
  const column = (x: number, low: number, high: number, isDone: boolean): void => {
    context.globalAlpha = isDone ? 0.22 : 0.12;
    context.fillStyle = isDone ? palette.text : palette.dim;
    context.fillRect(x, low, 0.6, Math.max(2, high - low));
  };
  let [pixel, low, high] = [-Infinity, 0, 0];
  for (let place = first; place < end; place++) {
    const x = Math.round(xOf(scene, points[place] as number));
    const y = yOf(order.operations[place] as number);
    if (x === pixel) {
      low = Math.min(low, y);
      high = Math.max(high, y);
      continue;
    }
    if (pixel > -Infinity) column(pixel, low, high, place <= state.step);
    [pixel, low, high] = [x, y, y];
  }
  column(pixel, low, high, end <= state.step);
  context.globalAlpha = 1;
}
