import type { VNode } from 'preact';
import type { LogGrid, LogRow } from '../../../harness/define/panels.ts';
import type { PanelHighlight } from '../../../harness/live/lesson.ts';
import { fitted, styleClass, textWidth } from '../drawing.ts';
import type { PanelProps } from './panel-props.ts';

const HEADER = 22;
const GAP = 7;
const MIN_COLUMNS = 4;

/** Draws one row of boxes per replica. If the columns do not fit, the first ones are omitted. */
export function LogPanel(props: PanelProps<LogGrid>): VNode {
  const { content, highlights, width, named, isDown } = props;
  const { rows } = content;
  const cells = rows.flatMap((row) => row.cells);
  const left = Math.max(24, ...rows.map(({ id }) => textWidth(named(id), 15))) + 14;
  const minStep = Math.max(32, ...cells.map(({ text }) => textWidth(text, 12) + 8 + GAP));
  const indexes = cells.map(({ index }) => index);
  const snapshots = rows.map(({ snapshot = 0 }) => snapshot);
  const last = Math.max(0, ...indexes, ...snapshots);
  const lowest = Math.min(last + 1, ...indexes, ...snapshots.filter((index) => index > 0));
  const first = Math.max(lowest, last + 1 - Math.max(1, Math.floor((width - left) / minStep)));
  const count = Math.max(
    Math.min(MIN_COLUMNS, Math.floor((width - left) / minStep)),
    last - first + 1,
  );
  const step = Math.min(Math.max(56, minStep + 8), (width - left - 4) / count);
  const rowStep = rows.length > 6 ? 34 : Math.min(50, step);
  const xOf = (index: number): number => left + (index - first) * step;
  const box = { width: step - GAP, height: rowStep - GAP, rx: 6 };
  const fontPx = Math.min(17, ...cells.map(({ text }) => (box.width - 6) / textWidth(text, 1)));
  const columns = Array.from({ length: count }, (_, i) => first + i);
  const label = rows.map(
    (row) => `${named(row.id)}: ${row.cells.map(({ text }) => text).join(' ')}`,
  );
  return (
    <svg
      width={width}
      height={HEADER + rows.length * rowStep + 2}
      role="img"
      aria-label={label.join('; ') || 'No logs'}
    >
      {columns.map((index) => (
        <text key={index} class="axis-label middle" x={xOf(index) + box.width / 2} y={12}>
          {index}
        </text>
      ))}
      {rows.map(({ id, cells: own, snapshot = -1 }, i) => (
        <g
          key={id}
          class={isDown(id) ? 'log-row down' : 'log-row'}
          transform={`translate(0 ${HEADER + i * rowStep})`}
        >
          <text class="row-label" y={box.height / 2 + 5}>
            {named(id)}
          </text>
          {columns.map((index) => {
            const cell = own.find((each) => each.index === index);
            const isCompacted = cell === undefined && snapshot > 0 && index <= snapshot;
            const kind =
              cell === undefined ? (isCompacted ? 'compacted' : 'vacant') : styleClass(cell);
            return (
              <g key={index} class={`cell ${kind}${cell?.isFinal ? ' final' : ''}`}>
                <title>{isCompacted ? 'in the snapshot' : cell?.detail}</title>
                <rect x={xOf(index)} {...box} />
                <text
                  class="middle"
                  x={xOf(index) + box.width / 2}
                  y={box.height / 2 + fontPx * 0.35}
                  font-size={fontPx}
                >
                  {isCompacted ? '▪' : fitted(cell?.text ?? '', fontPx, box.width)}
                </text>
              </g>
            );
          })}
        </g>
      ))}
      {highlights
        .flatMap((highlight) => outlinesOf(highlight, rows, columns))
        .map(({ top, bottom, from, until }, i) => (
          <rect
            key={i}
            class="outline"
            x={xOf(from) - GAP / 2}
            y={HEADER + top * rowStep - GAP / 2}
            width={(until - from + 1) * step}
            height={(bottom - top + 1) * rowStep}
            rx={9}
          />
        ))}
    </svg>
  );
}

/** Returns the rectangles, in rows and log indexes, that cover the cells of a highlight. */
function outlinesOf(
  { ids, indexes }: PanelHighlight,
  rows: readonly LogRow[],
  columns: readonly number[],
): Record<'top' | 'bottom' | 'from' | 'until', number>[] {
  if (ids === undefined && indexes === undefined) return [];
  const rowNumbers = [...rows.keys()].filter((i) => ids?.includes(rows[i]!.id) !== false);
  const shown = columns.filter((index) => indexes?.includes(index) !== false);
  return rangesOf(rowNumbers).flatMap(([top, bottom]) =>
    rangesOf(shown).map(([from, until]) => ({ top, bottom, from, until })),
  );
}

/** Splits sorted integers into ranges of consecutive ones. */
function rangesOf(numbers: readonly number[]): [first: number, last: number][] {
  const ranges: [number, number][] = [];
  for (const number of numbers) {
    const range = ranges.at(-1);
    if (range?.[1] === number - 1) range[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}
