import type { Palette } from '../canvas/palette.ts';
import { Surface, type Painter, type Place } from '../canvas/surface.ts';
import { stepsOf, type Graph, type Steps } from '../model/graphs.ts';
import { clamp, toX, type TimeWindow } from '../time/time-window.ts';
import type { RunApp } from './run-app.ts';
import { scaleOf, tickText } from '../../../framework/report/figure/scale.ts';
import { lowerBound } from '../../../framework/common/lists.ts';

/** The padding above a graph's highest tick and below its lowest, in px. */
const FREE_PX = 8;

/** Returns the height of a graph in px, which leaves room for its legend. */
export function heightOf({ unit, lines }: Graph): number {
  return Math.max(unit === 'ms' ? 80 : 60, 22 + 16 * lines.length);
}

type Value = number | null;

/** The plotted values for one visible time range, indexed by graph, line and time bucket. */
interface Numbers {
  readonly of: TimeWindow;
  readonly width: number;
  readonly steps: Steps;
  readonly values: readonly (readonly (readonly Value[])[])[];
}

/** The vertical scale of a graph. */
interface Scale {
  readonly ticks: readonly (readonly [value: number, label: string])[];
  /** Returns the y coordinate of a value, measured from the top of the first graph. */
  readonly y: (value: number) => number;
}

/** Draws the graphs of a run below each other, on the diagram's time axis. */
export class GraphPlots implements Painter {
  private readonly app: RunApp;
  private readonly surface: Surface;
  private numbers: Numbers | undefined = undefined;

  constructor(canvas: HTMLCanvasElement, app: RunApp) {
    this.app = app;
    this.surface = new Surface(canvas, this, app);
  }

  close(): void {
    this.surface.close();
  }

  hover(at: Place | undefined): void {
    this.app.store.set({ pointerUs: at === undefined ? NaN : this.surface.momentAt(at.x) });
  }

  click({ x }: Place): void {
    this.app.moveCursor(this.surface.momentAt(x));
  }

  draw(context: CanvasRenderingContext2D, width: number, height: number, palette: Palette): void {
    const { app } = this;
    const { graphs } = app.model;
    const { window, cursorUs, pointerUs } = app.state;
    const { steps, values } = this.numbersOf(window, width);
    const edges = [...steps.fromUs, steps.untilUs.at(-1)!].map((us) => toX(us, window, width));
    const scales: Scale[] = [];
    // The burst after the start-up is cut off, unless the start-up is most of what is shown.
    const early = lowerBound(steps.fromUs, app.model.data.work.startUpUs ?? 0);
    const skipped = 2 * early < steps.fromUs.length ? early : 0;
    let top = 0;
    for (const [i, graph] of graphs.entries()) {
      const isRate = graph.unit === '/s';
      const lines = isRate ? stacked(values[i]!) : values[i]!;
      const known = lines
        .flatMap((line) => line.slice(isRate ? skipped : 0))
        .filter((value) => value !== null);
      const scale = (isRate ? rateScale : timeScale)(
        known,
        top + FREE_PX,
        heightOf(graph) - 2 * FREE_PX,
      );
      context.fillStyle = palette.grid;
      for (const [tick] of scale.ticks) context.fillRect(0, Math.round(scale.y(tick)), width, 1);
      for (const [j, { hue, isHollow }] of [...graph.lines.entries()].toReversed()) {
        context.strokeStyle = palette.hues[hue] as string;
        context.fillStyle = isHollow === true ? palette.card : context.strokeStyle;
        (isRate ? drawArea : drawDots)(context, lines[j]!, edges, scale);
      }
      scales.push(scale);
      top += heightOf(graph);
      context.fillStyle = palette.line;
      context.fillRect(0, top - 1, width, 1);
    }
    context.fillStyle = palette.dim;
    if (!Number.isNaN(pointerUs)) context.fillRect(toX(pointerUs, window, width), 0, 1, height);
    context.fillStyle = palette.select;
    context.fillRect(toX(cursorUs, window, width) - 0.75, 0, 1.5, height);
    for (const scale of scales) drawTicks(context, scale, palette);
  }

  /**
   * Returns the values to plot for the time range `of`. They are cached until the range changes.
   */
  private numbersOf(of: TimeWindow, width: number): Numbers {
    if (this.numbers?.of === of && this.numbers.width === width) return this.numbers;
    const steps = stepsOf(of, width);
    const values = this.app.model.graphs.map(({ lines }) =>
      lines.map((line) => steps.fromUs.map((from, i) => line.in(from, steps.untilUs[i]!))),
    );
    return (this.numbers = { of, width, steps, values });
  }
}

/** Adds to each line all the lines before it. */
function stacked(lines: readonly (readonly Value[])[]): Value[][] {
  let below: number[] = [];
  return lines.map((line) => (below = line.map((value, i) => (value ?? 0) + (below[i] ?? 0))));
}

/** Returns a linear scale from 0. */
function rateScale(values: readonly number[], top: number, height: number): Scale {
  const scale = scaleOf([0, ...values], Infinity, Math.floor(height / 13));
  const ticks = scale.ticks.map((tick) => [tick, `${tickText(tick, scale)}/s`] as const);
  return {
    ticks,
    y: (value) => top + height * (1 - Math.min(1 + FREE_PX / height, scale.shareOf(value))),
  };
}

/** Returns a logarithmic scale for durations in ms, with ticks at powers of ten. */
function timeScale(values: readonly number[], top: number, height: number): Scale {
  if (values.length === 0) return { ticks: [], y: () => top };
  const low = Math.floor(Math.log10(Math.max(0.01, Math.min(...values))));
  const tens = Math.max(1, Math.ceil(Math.log10(Math.max(...values))) - low);
  const ticks = Array.from({ length: tens + 1 }, (_, i) => Number(`1e${low + i}`))
    .filter((_ms, i) => tens <= 5 || i % 2 === 0)
    .map((ms) => [ms, ms < 1000 ? `${ms} ms` : `${ms / 1000} s`] as const);
  return {
    ticks,
    y: (value) => top + height * (1 - clamp((Math.log10(value) - low) / tens, 0, 1)),
  };
}

function drawTicks(context: CanvasRenderingContext2D, { ticks, y }: Scale, palette: Palette): void {
  context.font = `10px ${palette.sans}`;
  context.textBaseline = 'middle';
  for (const [value, label] of ticks) {
    context.fillStyle = palette.card;
    context.fillRect(0, y(value) - 6, context.measureText(label).width + 6, 12);
    context.fillStyle = palette.dim;
    context.fillText(label, 3, y(value) + 1);
  }
}

/** Draws a rate as a filled step chart. */
function drawArea(
  context: CanvasRenderingContext2D,
  line: readonly Value[],
  edges: readonly number[],
  { y }: Scale,
): void {
  context.beginPath();
  context.moveTo(edges[0]!, y(0));
  for (const [i, value] of line.entries()) {
    context.lineTo(edges[i]!, y(value ?? 0));
    context.lineTo(edges[i + 1]!, y(value ?? 0));
  }
  context.lineTo(edges.at(-1)!, y(0));
  context.fill();
}

/** Draws measurements, such as latencies, as one dot per time bucket. */
function drawDots(
  context: CanvasRenderingContext2D,
  line: readonly Value[],
  edges: readonly number[],
  { y }: Scale,
): void {
  context.lineWidth = 1.25;
  for (const [i, value] of line.entries()) {
    if (value === null) continue;
    context.beginPath();
    context.arc((edges[i]! + edges[i + 1]!) / 2, y(value), 2.5, 0, 2 * Math.PI);
    context.fill();
    context.stroke();
  }
}
