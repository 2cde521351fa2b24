import { statusText, type Operation } from '../model/operations.ts';
import type { TimedSpan, Tracks, Row } from './row.ts';
import { TRACK_PX } from './rows.ts';
import { drawBar, drawSelected, type BarLook, type Box } from '../canvas/bar.ts';
import { fitted, topOf } from '../canvas/frame.ts';
import { forEachVisible, type DiagramFrame } from './diagram-frame.ts';

const BAR_PX = TRACK_PX - 3;
const LABEL_GAP_PX = 5;

/**
 * Calls `draw` for each interval, such as an operation, that is on screen, with the box of its bar.
 */
function eachBar<T>(
  diagram: DiagramFrame,
  tracks: Tracks<T>,
  top: number,
  draw: (item: T, box: Box) => void,
): void {
  for (const [track, items] of tracks.items.entries()) {
    const place = { top: top + track * TRACK_PX, height: BAR_PX };
    const intervals = { fromUs: tracks.fromUs[track]!, untilUs: tracks.untilUs[track]! };
    forEachVisible(diagram, intervals, (i, x, end) => {
      draw(items[i] as T, { ...place, left: x, right: Math.max(x + 1.5, end) });
    });
  }
}

export function drawFaultRow(diagram: DiagramFrame, row: Extract<Row, { kind: 'faults' }>): void {
  const { shade, shadeEdge, text } = diagram.palette;
  drawNamedBars(diagram, row.tracks, topOf(diagram, row) + 3, (fault) => {
    const look = { hue: shade, alpha: 1, edgeHue: shadeEdge, text: () => fault.text };
    return { ...look, isSpecial: true, besideHue: text };
  });
}

export function drawOperationRow(
  diagram: DiagramFrame,
  row: Extract<Row, { kind: 'operations' }>,
): void {
  drawNamedBars(diagram, row.tracks, topOf(diagram, row) + 2, (one) => lookOf(diagram, one));
}

interface NamedLook extends BarLook {
  /** If set, a text that does not fit into its bar is written next to it in this colour. */
  readonly besideHue?: string | undefined;
  readonly isSelected?: boolean;
}

function drawNamedBars<T>(
  diagram: DiagramFrame,
  tracks: Tracks<T>,
  top: number,
  look: (item: T) => NamedLook,
): void {
  const bars: (readonly [NamedLook, Box])[] = [];
  eachBar(diagram, tracks, top, (item, box) => void bars.push([look(item), box]));
  // The right end of everything that has been drawn in each track, by the track's top.
  const taken = new Map<number, number>();
  for (const [i, [bar, box]] of bars.entries()) {
    const next = bars[i + 1]?.[1];
    const free = {
      left: taken.get(box.top) ?? 0,
      right: next?.top === box.top ? next.left : diagram.width,
    };
    const end = labelBeside(diagram, bar, box, free);
    drawBar(diagram, box, end === undefined ? bar : { ...bar, text: () => '' });
    taken.set(box.top, Math.max(box.right, end ?? 0));
    if (bar.isSelected === true) drawSelected(diagram, box);
  }
}

/**
 * Writes a text next to its bar, if it does not fit into the bar and a side has more room. Returns
 * the right end of the text, or undefined if the text belongs into the bar.
 */
function labelBeside(
  diagram: DiagramFrame,
  { text, besideHue }: NamedLook,
  box: Box,
  free: Pick<Box, 'left' | 'right'>,
): number | undefined {
  const { context, palette } = diagram;
  if (besideHue === undefined) return undefined;
  context.font = `11px ${palette.sans}`;
  const wanted = Math.ceil(context.measureText(diagram.named(text())).width) + 2 * LABEL_GAP_PX;
  const [before, after] = [box.left - free.left, free.right - box.right];
  const inside = Math.min(box.right, diagram.width) - Math.max(box.left, 0);
  const room = Math.min(wanted, Math.max(before, after));
  if (room <= inside) return undefined;
  const left = after >= room ? box.right : box.left - room;
  context.fillStyle = besideHue;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  const y = box.top + box.height / 2 + 0.5;
  fitted(diagram, text(), left + LABEL_GAP_PX, y, room - 2 * LABEL_GAP_PX);
  return left + room;
}

function conflicts({ model }: DiagramFrame, { id, checked }: Operation): boolean {
  return checked?.blame !== undefined || model.failure?.operations.has(id) === true;
}

function lookOf(diagram: DiagramFrame, operation: Operation): NamedLook {
  const { palette } = diagram;
  const { result, status, text } = operation;
  const isConflicting = conflicts(diagram, operation);
  const outcome =
    result === '' ? (status === 'ok' ? '' : `  (${statusText(status)})`) : ` returns ${result}`;
  return {
    hue: isConflicting ? palette.bad : status === 'ok' ? palette.good : palette.grey,
    alpha: isConflicting ? 0.85 : 0.18,
    text: () => `${isConflicting ? '✗ ' : ''}${text}${outcome}`,
    textHue: isConflicting ? palette.card : undefined,
    besideHue: isConflicting ? palette.bad : undefined,
    isSelected: operation.id === diagram.state.operation,
    // An operation that never returned or had no effect has a dashed outline.
    dash: status === 'ok' ? [] : [3, 3],
  };
}

export function drawSpanRow(diagram: DiagramFrame, row: Extract<Row, { kind: 'spans' }>): void {
  const { context, palette } = diagram;
  context.font = `11px ${palette.sans}`;
  context.textBaseline = 'middle';
  const top = topOf(diagram, row) + 1;
  eachBar(diagram, row.tracks, top, ({ span }: TimedSpan, { left: x, right, top: y }) => {
    const width = right - x;
    if (row.isNumbers) {
      context.fillStyle = palette.dim;
      context.fillRect(Math.round(x), y, 1, BAR_PX + 2);
      const text = span.label ?? span.what;
      if (width >= 15) fitted(diagram, text, x + 4, y + BAR_PX / 2 + 1, width - 5);
      return;
    }
    const hue = hueOfSpan(diagram, span.what);
    context.globalAlpha = 0.28;
    context.fillStyle = hue;
    context.fillRect(x, y, width, BAR_PX);
    context.globalAlpha = 1;
    if (width < 3) return;
    context.fillStyle = hue;
    context.fillRect(x, y, Math.min(2.5, width), BAR_PX);
    if (width < 10) return;
    context.fillStyle = palette.text;
    const left = Math.max(x, 0);
    const room = x + width - left - 6;
    const words = span.label ?? span.what;
    const text = [words, span.mark]
      .map(diagram.named)
      .find((one) => context.measureText(one).width <= room);
    if (text !== undefined) context.fillText(text, left + 5, y + BAR_PX / 2 + 0.5);
  });
}

const hues = new WeakMap<DiagramFrame['model'], Map<string, number>>();

/** Assigns a colour (a palette index) to each kind of long-running work, such as a map task. */
export function spanKinds(model: DiagramFrame['model']): Map<string, number> {
  let kinds = hues.get(model);
  if (kinds === undefined) {
    const marks = new Map(model.data.about.spans.map(({ what, mark }) => [what, mark]));
    // Sort the kinds by their one-character symbols, so that their colours do not depend on the
    // order in which they occur in the run.
    const sorted = [...marks].toSorted(([, a], [, b]) => (a < b ? -1 : a > b ? 1 : 0));
    hues.set(model, (kinds = new Map(sorted.map(([what], i) => [what, i]))));
  }
  return kinds;
}

function hueOfSpan({ model, palette }: DiagramFrame, what: string): string {
  const place = spanKinds(model).get(what) ?? 0;
  return palette.hues[place % palette.hues.length] as string;
}
