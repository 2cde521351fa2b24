import type { Palette } from '../canvas/palette.ts';
import { countsIn, drawCounts, WindowStrip, type StripSize } from '../canvas/window-strip.ts';
import { onTheme } from '../parts/theme.ts';
import { toX } from '../time/time-window.ts';
import type { App } from './app.ts';

/** The overview strip highlights at most this many search results, and this many violations. */
const MARKS = 4000;

/** A narrow strip that shows a whole run or history, and which part of it is currently visible. */
export class Overview {
  private readonly app: App;
  private readonly strip: WindowStrip;
  private readonly ends: (() => void)[];
  private drawnFor: readonly unknown[] = [];
  private counted: { readonly of: readonly unknown[]; readonly counts: Uint32Array } | undefined;

  constructor(canvas: HTMLCanvasElement, app: App) {
    this.app = app;
    this.strip = new WindowStrip(canvas, {
      window: () => app.state.window,
      bounds: () => app.axis.bounds,
      setWindow: (window) => app.setWindow(window),
      showAll: () => app.showAll(),
      cursor: () => app.cursorUs,
      draw: (context, size, palette) => this.draw(context, size, palette),
      click: (us, isInside) => {
        app.moveCursor(us);
        if (!isInside) app.showAround(us);
      },
    });
    this.ends = [app.store.listen(() => this.follow()), onTheme(() => this.strip.recolour())];
  }

  close(): void {
    for (const end of this.ends) end();
    this.strip.close();
  }

  /** Redraws the overview strip if any of the page state that it displays has changed. */
  private follow(): void {
    const { axis, cursorUs, state } = this.app;
    const now = [axis, cursorUs, state.window, state.found];
    if (now.every((value, i) => Object.is(value, this.drawnFor[i]))) return;
    this.drawnFor = now;
    this.strip.invalidate();
  }

  /** Draws the shaded intervals, the density of events, the search results and the violations. */
  private draw(context: CanvasRenderingContext2D, size: StripSize, palette: Palette): void {
    const { width, height } = size;
    const { app } = this;
    const { bounds, events } = app.axis;
    const x = (us: number): number => toX(us, bounds, width);
    context.fillStyle = palette.shade;
    for (const { fromUs, untilUs } of app.shades) {
      context.fillRect(x(fromUs), 0, Math.max(1, x(untilUs) - x(fromUs)), height);
    }
    if (this.counted?.of[0] !== events || this.counted.of[1] !== width) {
      this.counted = { of: [events, width], counts: countsIn(events, bounds, width) };
    }
    drawCounts(context, this.counted.counts, height, palette);
    context.fillStyle = palette.hues[5] as string;
    for (const item of app.state.found.slice(0, MARKS)) {
      context.fillRect(x(app.momentOf(item)), height - 5, 1.5, 5);
    }
    context.fillStyle = palette.bad;
    for (const us of app.violations.slice(0, MARKS)) context.fillRect(x(us) - 1, 0, 2, height);
  }
}
