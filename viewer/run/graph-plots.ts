import { Palette } from '../canvas/palette.ts';
import { Surface, type Painter, type Place } from '../canvas/surface.ts';
import { stepsOf, type Graph, type Steps } from '../model/graphs.ts';
import { onTheme } from '../parts/theme.ts';
import { clamp, toX, type TimeWindow } from '../time/time-window.ts';
import type { RunApp } from './run-app.ts';

/** The height of one graph, in px. This includes `FREE_PX` of padding above the highest value. */
export const GRAPH_PX = 56;
const FREE_PX = 5;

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
  readonly least: number;
  readonly most: number;
  /** Returns the y coordinate of a value, measured from the top of the first graph. */
  readonly y: (value: number) => number;
}

/** Draws the graphs of a run below each other, on the diagram's time axis. */
export class GraphPlots implements Painter {
  private readonly app: RunApp;
  private readonly surface: Surface;
  private palette = new Palette();
  private numbers: Numbers | undefined = undefined;
  private readonly ends: (() => void)[];

  constructor(canvas: HTMLCanvasElement, app: RunApp) {
    this.app = app;
    this.surface = new Surface(canvas, this, {
      window: () => app.state.window,
      bounds: () => app.axis.bounds,
      setWindow: (window) => app.setWindow(window),
    });
    this.ends = [
      app.store.listen(() => this.surface.invalidate()),
      onTheme(() => {
        this.palette = new Palette();
        this.surface.invalidate();
      }),
    ];
  }

  close(): void {
    for (const end of this.ends) end();
    this.surface.close();
  }

  hover(at: Place | undefined): void {
    this.app.store.set({ pointerUs: at === undefined ? NaN : this.surface.momentAt(at.x) });
  }

  click({ x }: Place): void {
    this.app.moveCursor(this.surface.momentAt(x));
  }

  draw(context: CanvasRenderingContext2D, width: number, height: number): void {
    const { app, palette } = this;
    const { graphs } = app.model;
    const { window, cursorUs, pointerUs } = app.state;
    const { steps, values } = this.numbersOf(window, width);
    const edges = [...steps.fromUs, steps.untilUs.at(-1)!].map((us) => toX(us, window, width));
    for (const [i, graph] of graphs.entries()) {
      const scale = scaleOf(graph, values[i]!.flat(), i * GRAPH_PX);
      for (const [j, line] of values[i]!.entries()) {
        const { hue, isDashed } = graph.lines[j]!;
        context.strokeStyle = palette.hues[hue] as string;
        context.fillStyle = isDashed ? palette.card : context.strokeStyle;
        if (graph.unit === 'ms') drawDots(context, line, edges, scale);
        else drawSteps(context, line, edges, scale, isDashed);
      }
      context.fillStyle = palette.grid;
      context.fillRect(0, (i + 1) * GRAPH_PX - 1, width, 1);
      context.fillStyle = palette.dim;
      context.font = `10px ${palette.sans}`;
      context.textBaseline = 'top';
      context.strokeStyle = palette.card;
      context.lineWidth = 4;
      context.lineJoin = 'round';
      context.strokeText(rangeText(graph, scale), 4, i * GRAPH_PX + 4);
      context.fillText(rangeText(graph, scale), 4, i * GRAPH_PX + 4);
    }
    context.fillStyle = palette.dim;
    if (!Number.isNaN(pointerUs)) context.fillRect(toX(pointerUs, window, width), 0, 1, height);
    context.fillStyle = palette.select;
    context.fillRect(toX(cursorUs, window, width) - 0.75, 0, 1.5, height);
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

/** Returns a linear scale from 0 for counts, and a logarithmic scale for durations. */
function scaleOf({ unit }: Graph, values: readonly Value[], top: number): Scale {
  const known = values.filter((value) => value !== null);
  const bottom = top + GRAPH_PX;
  const room = GRAPH_PX - FREE_PX;
  if (unit !== 'ms') {
    const most = Math.max(1, ...known);
    return { least: 0, most, y: (value) => bottom - (value / most) * room };
  }
  const least = Math.max(0.01, Math.min(...known));
  const most = Math.max(least, ...known);
  const tens = Math.max(1, Math.log10(most / least));
  const share = (value: number): number => clamp(Math.log10(value / least) / tens, 0, 1);
  return { least, most, y: (value) => bottom - FREE_PX - share(value) * (room - FREE_PX) };
}

/** Draws counts as a step chart. */
function drawSteps(
  context: CanvasRenderingContext2D,
  line: readonly Value[],
  edges: readonly number[],
  { y }: Scale,
  isDashed: boolean,
): void {
  context.beginPath();
  context.moveTo(edges[0]!, y(0));
  for (const [i, value] of line.entries()) {
    context.lineTo(edges[i]!, y(value ?? 0));
    context.lineTo(edges[i + 1]!, y(value ?? 0));
  }
  context.lineTo(edges.at(-1)!, y(0));
  context.lineWidth = 1.5;
  context.setLineDash(isDashed ? [4, 3] : []);
  context.stroke();
  context.setLineDash([]);
  if (isDashed) return;
  context.globalAlpha = 0.22;
  context.fill();
  context.globalAlpha = 1;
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

/** Formats the maximum of a graph, and for durations also the minimum. */
function rangeText({ unit }: Graph, { least, most }: Scale): string {
  const short = (value: number): string =>
    value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(2)));
  if (unit !== 'ms') return short(most);
  return Number.isFinite(least) ? `${short(least)} to ${short(most)}` : '';
}
