import type { Span } from '../../definitions/define/span.ts';
import { byName } from '../../common/lists.ts';

/** The character for time in which a row is idle. */
const IDLE = '.';

/** Maximum number of rows, so that the timeline fits on a screen. */
const ROWS = 40;

/**
 * Draws spans as a text timeline, with one line per row and one column per time slice. If spans
 * share a column, the last one is drawn. If there are too many rows, those with rare kinds of span
 * are preferred. Returns '' if there are no spans.
 * @param width the total width, in columns
 */
export function timelineText(spans: readonly Span[], width: number): string {
  if (spans.length === 0) return '';
  const byRow = Map.groupBy(spans, ({ row }) => row);
  const rows = representativeRows(byRow).toSorted(byName);
  const margin = Math.max(...rows.map((row) => row.length)) + 4;
  const columns = Math.max(10, width - margin);
  const endMs = spans.reduce((end, { toMs }) => Math.max(end, toMs), 1);
  const columnOf = (ms: number): number =>
    Math.min(columns - 1, Math.floor((ms * columns) / endMs));
  const drawn = new Set<string>();
  let hasGap = false;
  const lines = rows.map((row) => {
    const cells = Array.from({ length: columns }, () => IDLE);
    for (const span of byRow.get(row)!) {
      // A span always gets at least one column, however short it is.
      const [from, to] = [columnOf(span.fromMs), columnOf(span.toMs)];
      cells.fill(span.label === undefined ? span.mark : ' ', from, to + 1);
      cells[from] = span.mark;
      // Draw the label only if all of it fits. It must not use the span's last column, because the
      // next span may start there.
      const room = (to === columns - 1 ? to : to - 1) - from;
      const { label = '' } = span;
      if (label.length <= room) cells.splice(from + 1, label.length, ...label.split(''));
    }
    for (const cell of cells) drawn.add(cell);
    hasGap ||= cells.lastIndexOf(IDLE) > cells.findIndex((cell) => cell !== IDLE);
    return `  ${row.padEnd(margin - 4)}  ${cells.join('')}`;
  });
  const kinds = new Map(spans.map(({ mark, what }) => [mark, what]));
  const legend = [...kinds]
    .filter(([mark]) => drawn.has(mark))
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([mark, what]) => `${mark} ${what}`);
  if (drawn.has(IDLE)) legend.push(`${IDLE} ${hasGap ? 'idle' : 'not started'}`);
  const scale = `(${(endMs / 1000).toFixed(3)} s in ${columns} columns)`;
  const more = byRow.size - rows.length;
  if (more > 0)
    lines.push(`  and ${more.toLocaleString('en-US')} more rows with the same kinds of marks`);
  return [...lines, ...filled([...legend, scale], width)].join('\n');
}

/** Picks the rows to show by taking one row per kind of span in turn, rarest kind first. */
function representativeRows(byRow: ReadonlyMap<string, readonly Span[]>): string[] {
  if (byRow.size <= ROWS) return [...byRow.keys()];
  const byMark = new Map<string, Set<string>>();
  for (const { row, mark } of [...byRow.values()].flat()) {
    byMark.set(mark, (byMark.get(mark) ?? new Set<string>()).add(row));
  }
  const queues = [...byMark.values()]
    .toSorted((a, b) => a.size - b.size)
    .map((rows) => [...rows].toSorted(byName));
  const shown = new Set<string>();
  for (let turn = 0; shown.size < ROWS; turn++) {
    const queue = queues[turn % queues.length]!;
    const next = queue.findIndex((row) => !shown.has(row));
    if (next !== -1) shown.add(queue[next]!);
  }
  return [...shown];
}

/** Packs strings side by side into lines of at most `width` columns. */
function filled(texts: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const text of texts) {
    const joined = `${lines.at(-1)}   ${text}`;
    if (lines.length > 0 && joined.length <= width) lines[lines.length - 1] = joined;
    else lines.push(`  ${text}`);
  }
  return lines;
}
