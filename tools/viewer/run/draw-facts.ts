import { lowerBound } from '../../../framework/common/lists.ts';
import type { MembersOverTime, NumberOverTime, WordsOverTime } from '../model/over-time.ts';
import { spanKinds } from './draw-spans.ts';
import { drawLog } from './draw-log.ts';
import { fitted, topOf } from '../canvas/frame.ts';
import { forEachVisible, type Band, type DiagramFrame } from './diagram-frame.ts';
import type { Row } from './row.ts';

type FactRow = Extract<Row, { kind: 'fact' }>;

/** The minimum width, in px, at which an interval of node state gets a text label. */
const TEXT_PX = 14;

/** Draws the timeline row for one piece of a node's state, such as its term or its log. */
export function drawFact(diagram: DiagramFrame, row: FactRow): void {
  const { context, palette, width } = diagram;
  const band = { top: topOf(diagram, row) + 3, height: row.height - 6 };
  // Paint a nearly opaque background, to fade the message arrows that merely cross this row.
  context.globalAlpha = 0.88;
  context.fillStyle = row.isInner ? palette.page : palette.card;
  context.fillRect(0, band.top - 3, width, row.height);
  context.globalAlpha = 1;
  context.fillStyle = palette.grid;
  context.fillRect(0, band.top - 3 + row.height - 1, width, 1);
  const { drawn } = row.fact;
  context.font = `11px ${palette.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  switch (drawn.kind) {
    case 'words':
      return drawWords(diagram, drawn, band);
    case 'number':
      return drawNumber(diagram, drawn, band);
    case 'members':
      return drawMembers(diagram, drawn, band, row.title);
    case 'log':
      return drawLog(diagram, drawn, band);
  }
}

function drawWords(diagram: DiagramFrame, words: WordsOverTime, { top, height }: Band): void {
  const { context, palette } = diagram;
  forEachVisible(diagram, words, (i, x, end) => {
    const hue = words.hues[i] as number;
    const width = Math.max(1.5, end - x - 0.75);
    const colour = hue < 0 ? palette.raised : (palette.hues[hue] as string);
    context.globalAlpha = hue < 0 ? 1 : 0.28;
    context.fillStyle = colour;
    context.fillRect(x, top, width, height);
    context.globalAlpha = 1;
    if (hue >= 0) context.fillRect(x, top, Math.min(2.5, width / 3), height);
    if (width < TEXT_PX) return;
    context.fillStyle = hue < 0 ? palette.dim : palette.text;
    const left = Math.max(x, 0) + 6;
    const room = end - left - 3;
    const texts = words.texts[i]!;
    const text =
      texts.find((each) => context.measureText(diagram.named(each)).width <= room) ?? texts.at(-1);
    fitted(diagram, text ?? '', left, top + height / 2 + 0.5, room);
  });
}

/** Draws a step chart that is scaled to the visible values, with labels where they fit. */
function drawNumber(diagram: DiagramFrame, number: NumberOverTime, { top, height }: Band): void {
  const { context, palette } = diagram;
  const [least, most] = rangeIn(diagram, number);
  const yOf = (value: number): number => {
    const share = most === least ? 0.35 : (value - least) / (most - least);
    return top + height - 2 - share * (height - 5);
  };
  let [lastEnd, lastY] = [-Infinity, 0];
  context.fillStyle = palette.hues[0] as string;
  forEachVisible(diagram, number, (i, x, end) => {
    const y = yOf(number.values[i] as number);
    const width = Math.max(1, end - x);
    context.globalAlpha = 0.16;
    context.fillRect(x, y, width, top + height - y);
    context.globalAlpha = 1;
    context.fillRect(x, y - 1, width, 2);
    const isNext = x - lastEnd < 1.5;
    if (isNext) context.fillRect(x - 0.75, Math.min(y, lastY) - 1, 1.5, Math.abs(y - lastY) + 2);
    [lastEnd, lastY] = [end, y];
  });
  context.fillStyle = palette.text;
  forEachVisible(diagram, number, (i, x, end) => {
    const left = Math.max(x, 0) + 4;
    const text = String(number.values[i]);
    if (end - left < TEXT_PX || context.measureText(text).width > end - left - 2) return;
    const y = yOf(number.values[i] as number);
    context.fillText(text, left, y - top > 8.5 ? y - 7 : y + 8);
  });
}

/** Returns the minimum and maximum of a numeric state field within the visible time range. */
function rangeIn(
  { window }: DiagramFrame,
  { fromUs, untilUs, values }: NumberOverTime,
): [number, number] {
  let [least, most] = [Infinity, -Infinity];
  const end = lowerBound(fromUs, window.untilUs);
  for (let i = lowerBound(untilUs, window.fromUs); i < end; i++) {
    least = Math.min(least, values[i] as number);
    most = Math.max(most, values[i] as number);
  }
  return [least, most];
}

/** Draws a set over time, with one horizontal line per element while the set contains it. */
function drawMembers(
  diagram: DiagramFrame,
  members: MembersOverTime,
  { top, height }: Band,
  owner: string,
): void {
  const { context, palette, model } = diagram;
  const places = new Map(members.members.map((member, i) => [member, i]));
  const linePx = height / Math.max(1, places.size);
  const hue = spanKinds(model).get(owner) ?? 0;
  forEachVisible(diagram, members, (i, x, end) => {
    context.fillStyle = palette.hues[hue % palette.hues.length] as string;
    context.globalAlpha = 0.75;
    for (const member of members.sets[i]!) {
      const y = top + (places.get(member) ?? 0) * linePx;
      context.fillRect(x, y, Math.max(1.5, end - x - 1), Math.max(1, linePx - 1));
    }
    context.globalAlpha = 1;
    const had = members.members.filter((member) => members.sets[i]!.has(member));
    if (had.length === 0) return;
    label(diagram, `${had.length}: ${had.map(shortName).join(' ')}`, x, end, top + height / 2);
  });
}

/** Draws a label on an opaque background if there is room for it. */
function label(diagram: DiagramFrame, text: string, x: number, end: number, y: number): void {
  const { context, palette } = diagram;
  const left = Math.max(x, 0) + 4;
  const room = end - left - 8;
  if (room < 40) return;
  context.globalAlpha = 0.85;
  context.fillStyle = palette.card;
  context.fillRect(left, y - 7, Math.min(room, context.measureText(text).width) + 6, 14);
  context.globalAlpha = 1;
  context.fillStyle = palette.text;
  fitted(diagram, text, left + 3, y + 0.5, room + 1);
}

/** Returns the number at the end of a name, such as `11` for `shard 11`. */
function shortName(member: string): string {
  return /\d+$/.exec(member)?.[0] ?? member;
}
