import { lowerBound } from '../../../framework/common/lists.ts';
import { hueOf } from '../model/colors.ts';
import type { LogView } from '../../../framework/pack/view.ts';
import type { LogOverTime } from '../model/over-time.ts';
import { forEachVisible, type Band, type DiagramFrame } from './diagram-frame.ts';

/** Changes of a log that are fewer than this many px apart are drawn as a single change. */
const MOMENT_PX = 2;
/** Log entries are separated by lines only if each entry is at least this many px high. */
const ENTRY_PX = 5;
/** The opacity of uncommitted entries. */
const OPEN = 0.25;
/** The empty space below the first entry, as a fraction of the visible range of indexes. */
const BELOW = 0.08;
const COMMITTED = 0.62;

/** The range of visible log indexes. */
interface Range {
  readonly first: number;
  readonly last: number;
}

/**
 * Draws a log over time, with indexes increasing upwards. Entries are coloured by group, such as
 * their Raft term. They are pale if uncommitted, and grey if a snapshot has replaced them.
 * Positions such as the commit index are drawn as lines.
 */
export function drawLog(diagram: DiagramFrame, log: LogOverTime, band: Band): void {
  const range = rangeIn(diagram, log);
  const { top, height } = band;
  const yOf = (index: number): number =>
    top + height - ((index - range.first) / Math.max(1, range.last - range.first)) * height;
  drawEntries(diagram, log, yOf, range.first);
  for (const i of log.marks.keys()) drawMark(diagram, log, i, yOf);
  drawRange(diagram, range, band);
}

/** Caches the visible range of indexes of each kind of log, for the duration of one frame. */
const ranges = new WeakMap<DiagramFrame, Map<LogView, Range>>();

/**
 * Returns one range of indexes for the logs of all servers, so that they are drawn to one scale.
 */
function rangeIn(diagram: DiagramFrame, { view }: LogOverTime): Range {
  let known = ranges.get(diagram);
  if (known === undefined) ranges.set(diagram, (known = new Map()));
  let range = known.get(view);
  if (range === undefined) known.set(view, (range = rangeOf(diagram, view)));
  return range;
}

function rangeOf(diagram: DiagramFrame, view: LogView): Range {
  const { window, rows } = diagram;
  let [first, last] = [Infinity, 0];
  for (const row of rows) {
    if (row.kind !== 'fact' || row.fact.drawn.kind !== 'log') continue;
    const { drawn } = row.fact;
    if (drawn.view !== view) continue;
    const end = lowerBound(drawn.fromUs, window.untilUs);
    for (let i = lowerBound(drawn.untilUs, window.fromUs); i < end; i++) {
      const moment = drawn.moments[i]!;
      first = Math.min(first, moment.base);
      last = Math.max(last, moment.last);
    }
  }
  return { first: Math.max(0, Math.min(first, last) - Math.ceil((last - first) * BELOW)), last };
}

type YOf = (index: number) => number;

function drawEntries(diagram: DiagramFrame, log: LogOverTime, yOf: YOf, lowest: number): void {
  const { context, palette } = diagram;
  const isCoarse = yOf(0) - yOf(1) >= ENTRY_PX;
  const [committed] = log.marks;
  let lastEnd = -Infinity;
  forEachVisible(
    diagram,
    log,
    (i, from, end) => {
      // Very short intervals are not drawn. If some were just skipped, extend this interval back to
      // the end of the last drawn one, so that there is no gap.
      const x = from - lastEnd < MOMENT_PX + 1 ? lastEnd : from;
      lastEnd = end;
      const { base, last, runs } = log.moments[i]!;
      const width = Math.max(1, end - x);
      const until = committed?.[i] ?? NaN;
      // Draw the entries that a snapshot has replaced.
      context.fillStyle = palette.line;
      context.globalAlpha = 0.6;
      context.fillRect(x, yOf(base), width, Math.max(0, yOf(lowest) - yOf(base)));
      for (const [r, { first, group }] of runs.entries()) {
        const bottom = Math.max(base, first - 1);
        const top = Math.min(last, (runs[r + 1]?.first ?? Infinity) - 1);
        if (top <= bottom) continue;
        const split = Math.min(top, Math.max(bottom, Number.isNaN(until) ? bottom : until));
        context.fillStyle = palette.hues[hueOf(group)] as string;
        context.globalAlpha = COMMITTED;
        context.fillRect(x, yOf(split), width, yOf(bottom) - yOf(split));
        context.globalAlpha = OPEN;
        context.fillRect(x, yOf(top), width, yOf(split) - yOf(top));
      }
      context.globalAlpha = 1;
      if (!isCoarse || width < 3) return;
      context.fillStyle = palette.page;
      for (let index = base; index <= last; index++)
        context.fillRect(x, yOf(index) - 0.5, width, 1);
    },
    MOMENT_PX,
  );
}

/**
 * Draws a log position, such as the commit index, as a line over time. The log's first tracked
 * position (`mark` 0) gets a solid line, and any others are dashed.
 */
function drawMark(diagram: DiagramFrame, log: LogOverTime, mark: number, yOf: YOf): void {
  const { context, palette } = diagram;
  const values = log.marks[mark]!;
  context.strokeStyle = mark === 0 ? palette.text : palette.select;
  context.lineWidth = 1.5;
  context.setLineDash(mark === 0 ? [] : [3, 3]);
  context.beginPath();
  let lastEnd = -Infinity;
  forEachVisible(
    diagram,
    log,
    (i, x, end) => {
      const value = values[i] as number;
      if (Number.isNaN(value)) return;
      const y = yOf(value);
      if (x - lastEnd < MOMENT_PX + 1) context.lineTo(x, y);
      else context.moveTo(x, y);
      context.lineTo(end, y);
      lastEnd = end;
    },
    MOMENT_PX,
  );
  context.stroke();
  context.setLineDash([]);
}

function drawRange({ context, palette }: DiagramFrame, { first, last }: Range, band: Band): void {
  context.font = `10px ${palette.sans}`;
  context.fillStyle = palette.dim;
  const { top, height } = band;
  for (const [text, y] of [
    [String(last), top + 5],
    [String(first), top + height - 4],
  ] as const) {
    const width = context.measureText(text).width + 4;
    context.globalAlpha = 0.8;
    context.fillStyle = palette.page;
    context.fillRect(2, y - 5, width, 11);
    context.globalAlpha = 1;
    context.fillStyle = palette.dim;
    context.fillText(text, 4, y + 0.5);
  }
}
