import type { Frame } from '../canvas/frame.ts';
import type { Palette } from '../canvas/palette.ts';
import { Surface, type Grip, type Painter, type Place } from '../canvas/surface.ts';
import { AXIS_PX, drawAxis, drawGapLengths, drawGrid, type Flag } from '../canvas/time-axis.ts';
import { lengthOf, toX } from '../time/time-window.ts';
import type { App } from './app.ts';

/**
 * Draws the rows below a time axis (one per node of a run, or one per client of a history), and
 * finds the item under the pointer.
 */
export interface Drawing<A, F extends Frame, H> {
  frameOf(app: A, frame: Frame): F;
  draw(frame: F): void;
  /** Returns the item at a point, if there is one. */
  hitAt(frame: F, x: number, y: number): H | undefined;
  click(app: A, hit: H): void;
  /** Returns the draggable item at (x, y). If there is none, dragging pans the diagram. */
  grabAt?(frame: F, x: number, y: number): Grip | undefined;
}

/** Receives the item under the pointer, or undefined if there is none. */
export type OnHover<H> = (hit: H | undefined, at: Place) => void;

/** Draws the time axis, a {@link Drawing} and the cursor on a canvas, and handles the pointer. */
export class Timeline<A extends App, F extends Frame, H> implements Painter {
  private readonly surface: Surface;
  private readonly app: A;
  private readonly drawing: Drawing<A, F, H>;
  private readonly onHover: OnHover<H>;
  private last: F | undefined = undefined;

  constructor(canvas: HTMLCanvasElement, app: A, drawing: Drawing<A, F, H>, onHover: OnHover<H>) {
    this.app = app;
    this.drawing = drawing;
    this.onHover = onHover;
    this.surface = new Surface(canvas, this, app);
  }

  close(): void {
    this.surface.close();
  }

  draw(context: CanvasRenderingContext2D, width: number, height: number, palette: Palette): void {
    const { app } = this;
    app.setViewHeight(height - AXIS_PX);
    const { window, scroll } = app.state;
    const named = (text: string): string => app.named(text);
    const frame = { context, width, height, palette, window, scroll, named };
    const now = this.drawing.frameOf(app, frame);
    this.last = now;
    context.fillStyle = palette.card;
    context.fillRect(0, 0, width, height);
    context.save();
    context.beginPath();
    context.rect(0, AXIS_PX, width, height - AXIS_PX);
    context.clip();
    drawGrid(context, window, { width, height }, palette);
    this.drawing.draw(now);
    // The lengths are written into the first heading. Any other row has its own text there.
    if (scroll === 0) drawGapLengths(context, window, width, palette);
    this.drawLines(frame);
    context.restore();
    this.drawHead(frame);
  }

  hover(at: Place | undefined): void {
    const pointerUs = at === undefined ? NaN : this.surface.momentAt(at.x);
    this.app.store.set({ pointerUs });
    const hit = at && this.hit(at);
    this.surface.canvas.style.cursor = hit === undefined ? '' : 'pointer';
    this.onHover(hit, at ?? { x: 0, y: 0 });
  }

  click(at: Place): void {
    const hit = this.hit(at);
    if (hit !== undefined) return this.drawing.click(this.app, hit);
    this.app.clearSelection();
    this.app.moveCursor(this.surface.momentAt(at.x));
  }

  doubleClick(at: Place): void {
    this.app.zoom(0.2, this.surface.momentAt(at.x));
  }

  grab({ x, y }: Place): Grip | undefined {
    return this.last && this.drawing.grabAt?.(this.last, x, y);
  }

  scroll(byPx: number): void {
    this.app.scrollBy(byPx);
  }

  private hit({ x, y }: Place): H | undefined {
    return this.last && this.drawing.hitAt(this.last, x, y);
  }

  /** Draws one vertical line at the playback cursor and one at the mouse pointer. */
  private drawLines({ context, palette, height, window, width }: Frame): void {
    const line = (us: number, colour: string, thick: number): void => {
      context.fillStyle = colour;
      context.fillRect(Math.round(toX(us, window, width) - thick / 2), AXIS_PX, thick, height);
    };
    context.globalAlpha = 0.35;
    line(this.app.state.pointerUs, palette.dim, 1);
    context.globalAlpha = 1;
    line(this.app.cursorUs, palette.select, 1.5);
  }

  /** Draws the time axis, with highlighted labels for the playback cursor and the mouse pointer. */
  private drawHead({ context, palette, width, window }: Frame): void {
    const { axis, cursorUs, state } = this.app;
    // Round the time labels to the duration of one pixel, because further digits would be noise.
    let step = axis.least;
    while (step * 10 <= lengthOf(window) / width) step *= 10;
    const flagAt = (us: number, text: string, fill: string): Flag => {
      return { x: toX(us, window, width), width, text, fill };
    };
    const cursor = flagAt(cursorUs, this.app.cursorText(), palette.select);
    const us = Math.round(state.pointerUs / step) * step;
    const label = Number.isNaN(us) ? '' : axis.label(us, step);
    const sign = us < cursorUs ? '−' : '+';
    const gap = Number.isNaN(cursorUs) ? '' : `  ${sign}${axis.distance(Math.abs(us - cursorUs))}`;
    const pointer = label === '' ? [] : [flagAt(us, `${label}${gap}`, palette.dim)];
    drawAxis(context, window, width, palette, (at, by) => axis.label(at, by), [...pointer, cursor]);
  }
}
