import type { VNode } from 'preact';
import type { LogGrid, LogRow } from '../../../../framework/pack/panels.ts';
import type { PanelHighlight } from '../../../../framework/pack/lesson.ts';
import { fitted, styleClass, textWidth } from '../drawing.ts';
import { Empty } from './lists.tsx';
import type { PanelProps } from './panel-props.ts';

const HEADER = 22;
const GAP = 7;
const MIN_COLUMNS = 4;

/** The layout of the grid that compares the replicas' logs, with one column per log index. */
interface Grid {
  /** The log index of each column. */
  readonly columns: readonly number[];
  readonly step: number;
  readonly rowStep: number;
  readonly fontPx: number;
  readonly xOf: (index: number) => number;
  /** True if some entries are omitted. */
  readonly isAbridged: boolean;
}

/**
 * Lays out the grid of log entries. If the logs are too long to fit, it shows their ends, or the
 * entries around the first highlighted index if that is earlier.
 */
function gridOf({
  content: { rows, indexLabel = '' },
  highlights,
  width,
  isCompact,
  named,
}: PanelProps<LogGrid>): Grid {
  const cells = rows.flatMap((row) => row.cells);
  const left =
    Math.max(24, textWidth(indexLabel, 12), ...rows.map(({ id }) => textWidth(named(id), 17))) + 14;
  const minStep = Math.max(32, ...cells.map(({ text }) => textWidth(text, 12) + 9 + GAP));
  const room = Math.max(1, Math.floor((width - left) / minStep));
  const snapshots = rows.map(({ snapshot = 0 }) => snapshot).filter((index) => index > 0);
  const indexes = [...cells.map(({ index }) => index), ...snapshots];
  const last = Math.max(0, ...indexes);
  const marked = Math.min(...highlights.flatMap((one) => one.indexes ?? []));
  const start = marked > last - room ? last + 1 - room : marked - Math.floor((room - 1) / 2);
  const first = Math.max(Math.min(last + 1, ...indexes), start);
  const count = Math.min(room, Math.max(MIN_COLUMNS, last - first + 1));
  const step = Math.min(Math.max(64, minStep + 24), (width - left - 4) / count);
  return {
    columns: Array.from({ length: count }, (_, i) => first + i),
    step,
    rowStep: isCompact ? 29 : rows.length > 6 ? 34 : Math.min(rows.length > 3 ? 48 : 44, step),
    fontPx: Math.min(
      isCompact ? 15 : 17,
      ...cells.map(({ text }) => (step - GAP - 9) / textWidth(text, 1)),
    ),
    xOf: (index) => left + (index - first) * step,
    isAbridged: indexes.some((index) => index < first || index >= first + count),
  };
}

/** Draws the replicas' logs as a grid, with one row per replica and one box per log entry. */
export function LogPanel(props: PanelProps<LogGrid>): VNode {
  const { content, highlights, width, named, isDown } = props;
  const rows = content.rows.map((row) => {
    return { ...row, cells: row.cells.map((cell) => ({ ...cell, text: named(cell.text) })) };
  });
  if (content.note !== undefined) return <p class="dim is-empty">{content.note}</p>;
  if (rows.length === 0) return <Empty />;
  const grid = gridOf({ ...props, content: { ...content, rows } });
  const { columns, step, rowStep, xOf } = grid;
  const dividers = (content.dividers ?? []).filter(({ index }) => columns.includes(index));
  const bottom = HEADER + rows.length * rowStep;
  const summary = rows.map(
    ({ id, cells }) => `${named(id)}: ${cells.map(({ text }) => text).join(' ')}`,
  );
  const outlines = highlights.flatMap((highlight) => outlinesOf(highlight, rows, columns));
  return (
    <svg
      width={width}
      height={bottom + (dividers.length > 0 ? HEADER : 0)}
      data-abridged={grid.isAbridged}
      role="img"
      aria-label={summary.join('; ') || 'No logs'}
    >
      <text class="axis-label" y={12}>
        {content.indexLabel}
      </text>
      {columns.map((index) => (
        <text key={index} class="axis-label middle" x={xOf(index) + (step - GAP) / 2} y={12}>
          {index}
        </text>
      ))}
      {rows.map((row, i) => (
        <g
          key={row.id}
          class={isDown(row.id) ? 'log-row down' : 'log-row'}
          transform={`translate(0 ${HEADER + i * rowStep})`}
        >
          <text class="row-label" y={(rowStep - GAP) / 2 + 5}>
            {named(row.id)}
          </text>
          {columns.map((index) => (
            <Cell key={index} {...{ grid, row, index }} />
          ))}
        </g>
      ))}
      {dividers.map(({ index, label }) => (
        <g key={index} class="divider" transform={`translate(${xOf(index) - GAP / 2} 0)`}>
          <path d={`M0 0V${bottom + 4}`} />
          <text class="axis-label middle" y={bottom + 17}>
            {label}
          </text>
        </g>
      ))}
      {outlines.map(({ top, bottom, from, until }, i) => (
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

interface CellProps {
  readonly grid: Grid;
  readonly row: LogRow;
  readonly index: number;
}

function Cell({ grid: { step, rowStep, fontPx, xOf }, row, index }: CellProps): VNode {
  const { cells, snapshot = 0, snapshotText } = row;
  const cell = cells.find((each) => each.index === index);
  const isCompacted = cell === undefined && snapshot > 0 && index <= snapshot;
  const kind = cell === undefined ? (isCompacted ? 'compacted' : 'vacant') : styleClass(cell);
  const [width, height] = [step - GAP, rowStep - GAP];
  const labels = snapshotText === undefined ? ['snapshot', 'snap'] : [snapshotText];
  const compactedText = labels.find((text) => textWidth(text, fontPx) < width) ?? '▪';
  return (
    <g class={`cell ${kind}${cell?.isFinal ? ' final' : ''}`}>
      <title>{isCompacted ? (snapshotText ?? 'in the snapshot') : cell?.detail}</title>
      <rect x={xOf(index)} width={width} height={height} rx={6} />
      <text
        class="middle"
        x={xOf(index) + width / 2}
        y={height / 2 + fontPx * 0.35}
        font-size={fontPx}
      >
        {isCompacted ? compactedText : fitted(cell?.text ?? '', fontPx, width)}
      </text>
    </g>
  );
}

/** Returns the rectangles to draw around highlighted log entries, in rows and log indexes. */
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
