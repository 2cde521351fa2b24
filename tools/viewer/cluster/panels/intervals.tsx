import type { VNode } from 'preact';
import type { IntervalBar, IntervalRow, TimeIntervals } from '../../../../framework/pack/panels.ts';
import { niceStep } from '../../time/ticks.ts';
import { styleClass, textWidth } from '../drawing.ts';
import type { Point } from '../layout.ts';
import { Empty } from './lists.tsx';
import { markClass, type PanelProps } from './panel-props.ts';

const TOP = 20;
const ROW = 52;
const BAR = 20;
const AXIS = 24;
const FONT_PX = 12;

/**
 * Draws rows of time intervals, such as leases, as bars on a time axis with a label above each row.
 */
export function IntervalsPanel(props: PanelProps<TimeIntervals>): VNode {
  const { content, highlights, width, nowMs, named } = props;
  const { rows, rangeMs } = currentPartOf(content, nowMs);
  if (rows.length === 0) return <Empty />;
  const [fromMs, untilMs] = rangeMs ?? rangeOf(rows, nowMs);
  const xOf = (ms: number): number =>
    Math.min(width, Math.max(0, ((ms - fromMs) / (untilMs - fromMs)) * width));
  const bottom = TOP + rows.length * ROW;
  const stepUs = niceStep(((untilMs - fromMs) * 1000 * 85) / width);
  const ticks: number[] = [];
  for (let i = Math.ceil((fromMs * 1000) / stepUs); i * stepUs <= untilMs * 1000; i++) {
    ticks.push((i * stepUs) / 1000);
  }
  const centered = (x: number, text: string): number => {
    const half = textWidth(text, FONT_PX) / 2 + 2;
    return Math.min(Math.max(x, half), width - half);
  };
  return (
    <svg width={width} height={bottom + AXIS} role="img" aria-label={named(summaryOf(rows))}>
      {ticks.map((ms) => (
        <g key={ms}>
          <path class="grid-line" d={`M${xOf(ms)} ${TOP}V${bottom}`} />
          <text class="axis-label middle" x={centered(xOf(ms), `${ms} ms`)} y={bottom + 16}>
            {ms} ms
          </text>
        </g>
      ))}
      {nowMs >= fromMs && nowMs <= untilMs && (
        <g class="now">
          <path d={`M${xOf(nowMs)} ${TOP - 4}V${bottom}`} />
          <text class="middle" x={centered(xOf(nowMs), 'now')} y={11}>
            now
          </text>
        </g>
      )}
      {rows
        .flatMap(({ marks = [] }) => marks)
        .filter(({ atMs }) => atMs > fromMs && atMs < untilMs)
        .map((mark, i) => (
          <path
            key={`guide ${i}`}
            class={`mark-guide ${styleClass(mark)}`}
            d={`M${xOf(mark.atMs)} ${TOP}V${bottom}`}
          />
        ))}
      {rows.map((row, i) => (
        <g key={row.id} transform={`translate(0 ${TOP + i * ROW})`}>
          {markClass(highlights, row.id) !== '' && (
            <rect class="outline" x={-5} y={1} width={width + 10} height={ROW - 3} rx={8} />
          )}
          <Row {...{ row, xOf, nowMs, width, named }} />
        </g>
      ))}
    </svg>
  );
}

interface PlateProps extends Point {
  readonly text: string;
  readonly fontPx: number;
  readonly class?: string;
}

/** Draws a text on an opaque rectangle, so that no vertical line runs through it. */
function Plate({ x, y, text, fontPx, class: classes }: PlateProps): VNode {
  return (
    <>
      <rect class="plate" x={x - 2} y={y - 12} width={textWidth(text, fontPx) + 4} height={16} />
      <text class={classes} x={x} y={y}>
        {text}
      </text>
    </>
  );
}

interface RowProps extends Pick<PanelProps<unknown>, 'nowMs' | 'width' | 'named'> {
  readonly row: IntervalRow;
  readonly xOf: (ms: number) => number;
}

function Row({ row: { id, bars = [], marks = [] }, xOf, nowMs, width, named }: RowProps): VNode {
  /** Returns an SVG label to the right of an interval's bar, or to its left if there is no room. */
  const beside = (from: number, until: number, text: string): VNode => {
    const fitsRight = until + 8 + textWidth(text, FONT_PX) <= width;
    const x = fitsRight ? until + 8 : Math.max(from - 8, textWidth(text, FONT_PX));
    const left = fitsRight ? x : x - textWidth(text, FONT_PX);
    return <Plate x={left} y={23 + BAR / 2 + 4} text={text} fontPx={FONT_PX} />;
  };
  return (
    <>
      <Plate x={0} y={17} text={named(id)} fontPx={FONT_PX * 1.18} class="row-label small" />
      {bars.map((bar, i) => {
        const [from, until] = extentOf(bar, nowMs).map(xOf) as [number, number];
        if (until <= 0 || from >= width) return null;
        const text = named(bar.label ?? '');
        return (
          <g key={i} class={`bar-mark ${styleClass(bar)}`}>
            <title>{text}</title>
            <rect x={from} y={23} width={Math.max(2, until - from)} height={BAR} rx={4} />
            {textWidth(text, FONT_PX) + 6 <= until - from ? (
              <text class="middle" x={(from + until) / 2} y={23 + BAR / 2 + 4}>
                {text}
              </text>
            ) : (
              i === bars.length - 1 && marks.length === 0 && beside(from, until, text)
            )}
          </g>
        );
      })}
      {marks.map((mark, i) => {
        const x = xOf(mark.atMs);
        if (x <= 0 || x >= width) return null;
        return (
          <g key={i} class={`point-mark ${styleClass(mark)}`}>
            <path d={`M${x} 25l7 8l-7 8l-7 -8Z`} />
            {beside(x - 3, x + 3, named(mark.label))}
          </g>
        );
      })}
    </>
  );
}

/**
 * Returns the rows and time range to draw at `nowMs`. The system updates the range only at events,
 * so playback can move past its end while the run is idle. In that case, the result has no fixed
 * range and contains only the rows whose bars follow the current time.
 */
function currentPartOf(content: TimeIntervals, nowMs: number): TimeIntervals {
  const moving = content.rows.filter(({ bars = [] }) => bars.some(({ isRelative }) => isRelative));
  const isPast = nowMs > (content.rangeMs?.[1] ?? Infinity);
  return isPast && moving.length > 0 ? { rows: moving } : content;
}

function extentOf({ fromMs, untilMs, isRelative }: IntervalBar, nowMs: number): [number, number] {
  if (isRelative === true) return [nowMs + fromMs, nowMs + (untilMs ?? 0)];
  return [fromMs, untilMs ?? Math.max(fromMs, nowMs)];
}

/** Returns the [start, end] of a time axis, in ms, that fits `nowMs` and everything in `rows`. */
function rangeOf(rows: readonly IntervalRow[], nowMs: number): [number, number] {
  const times = rows.flatMap(({ bars = [], marks = [] }) => [
    ...bars.flatMap((bar) => extentOf(bar, nowMs)),
    ...marks.map(({ atMs }) => atMs),
  ]);
  const [from, until] = [Math.min(nowMs, ...times), Math.max(nowMs, ...times)];
  const margin = Math.max(0.5, (until - from) * 0.06);
  return [from - margin, until + margin];
}

function summaryOf(rows: readonly IntervalRow[]): string {
  const labels = ({ bars = [], marks = [] }: IntervalRow): string =>
    [...bars, ...marks].map(({ label }) => label).join(', ');
  return rows.map((row) => `${row.id}: ${labels(row)}`).join('; ');
}
