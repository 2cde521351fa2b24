import { lengthOf, zoomed, panned, toUs, type TimeWindow } from '../time/time-window.ts';
import { scaleOf } from './scale.ts';
import { Palette } from './palette.ts';
import { onTheme } from '../parts/theme.ts';

/** Draws on a {@link Surface} and receives its pointer events. Coordinates are unscaled px. */
export interface Painter {
  draw(context: CanvasRenderingContext2D, width: number, height: number, palette: Palette): void;
  /** Called with the mouse position when it moves, and with undefined when it leaves the canvas. */
  hover?(at: Place | undefined): void;
  click?(at: Place, event: MouseEvent): void;
  doubleClick?(at: Place): void;
  /** Returns the draggable item at a point. If there is none, dragging pans the canvas. */
  grab?(at: Place): Grip | undefined;
  /** Called to scroll vertically, after a drag or a turn of the wheel. */
  scroll?(byPx: number): void;
}

/** An item that is being dragged. */
export interface Grip {
  move(to: Place): void;
  drop(): void;
}

export interface Place {
  readonly x: number;
  readonly y: number;
}

/** The part of an app that a {@link Surface} follows, and whose visible time range it changes. */
interface SurfaceApp {
  readonly store: { listen(listener: () => void): () => void };
  readonly state: { readonly window: TimeWindow };
  readonly axis: { readonly bounds: TimeWindow };
  setWindow(window: TimeWindow): void;
}

interface Drag {
  readonly x: number;
  readonly y: number;
  readonly isMoved: boolean;
  readonly grip: Grip | undefined;
}

/** The natural logarithm of the zoom factor per pixel of wheel movement. */
const ZOOM_PER_PIXEL = 0.0022;
/** A press counts as a click if the pointer moves less than this, in px. */
const CLICK_PX = 4;

/**
 * Returns true if a wheel event should scroll the surrounding page instead of zooming. That is the
 * case if the viewer is embedded in an iframe and no modifier key is pressed.
 */
export function scrollsOuterPage({ ctrlKey, shiftKey, altKey }: WheelEvent): boolean {
  return globalThis.self !== globalThis.top && !ctrlKey && !shiftKey && !altKey;
}

/**
 * A canvas with a horizontal time axis. It follows the size of its element and the screen's pixel
 * density, and redraws at most once per frame when the app's state or the theme changes. The wheel
 * zooms at the pointer. A drag, a sideways scroll or the wheel with Shift pans.
 */
export class Surface {
  readonly canvas: HTMLCanvasElement;
  width = 1;
  height = 1;
  private readonly context: CanvasRenderingContext2D;
  private readonly painter: Painter;
  private readonly app: SurfaceApp;
  private readonly observer: ResizeObserver;
  private readonly ends: (() => void)[];
  private palette = new Palette();
  /** The number of CSS pixels per unscaled px. */
  private scale = 1;
  private frame = 0;
  private drag: Drag | undefined = undefined;

  constructor(canvas: HTMLCanvasElement, painter: Painter, app: SurfaceApp) {
    const context = canvas.getContext('2d');
    if (context === null) throw new Error('this browser does not support canvas');
    this.canvas = canvas;
    this.context = context;
    this.painter = painter;
    this.app = app;
    this.observer = new ResizeObserver(() => this.resize());
    this.observer.observe(canvas);
    canvas.addEventListener('wheel', this.onWheel, { passive: false });
    canvas.addEventListener('pointerdown', this.onDown);
    canvas.addEventListener('pointermove', this.onMove);
    canvas.addEventListener('pointerup', this.onUp);
    canvas.addEventListener('pointercancel', this.onUp);
    canvas.addEventListener('pointerleave', this.onLeave);
    canvas.addEventListener('dblclick', this.onDouble);
    this.resize();
    this.ends = [
      app.store.listen(() => this.invalidate()),
      onTheme(() => {
        this.palette = new Palette();
        this.invalidate();
      }),
    ];
  }

  /** Schedules a redraw for the next animation frame. */
  invalidate(): void {
    if (this.frame === 0) this.frame = requestAnimationFrame(() => this.drawNow());
  }

  /** Returns the time at an x coordinate. */
  momentAt(x: number): number {
    return toUs(x, this.app.state.window, this.width);
  }

  close(): void {
    for (const end of this.ends) end();
    cancelAnimationFrame(this.frame);
    this.observer.disconnect();
  }

  private drawNow(): void {
    this.frame = 0;
    const scale = devicePixelRatio * this.scale;
    this.context.setTransform(scale, 0, 0, scale, 0, 0);
    this.context.clearRect(0, 0, this.width, this.height);
    this.painter.draw(this.context, this.width, this.height, this.palette);
  }

  private resize(): void {
    const { clientWidth, clientHeight } = this.canvas;
    this.scale = scaleOf(this.canvas);
    this.width = Math.max(1, clientWidth) / this.scale;
    this.height = Math.max(1, clientHeight) / this.scale;
    this.canvas.width = Math.round(this.width * this.scale * devicePixelRatio);
    this.canvas.height = Math.round(this.height * this.scale * devicePixelRatio);
    // Resizing clears a canvas, so draw immediately to avoid a flicker.
    this.drawNow();
  }

  private readonly onWheel = (event: WheelEvent): void => {
    if (scrollsOuterPage(event)) return;
    event.preventDefault();
    const unit = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? 16 : 1;
    const [dx, dy] = [event.deltaX * unit, event.deltaY * unit];
    const window = this.app.state.window;
    const isSideways = event.shiftKey || Math.abs(dx) > Math.abs(dy);
    if (event.altKey) this.painter.scroll?.(dy);
    else if (isSideways) this.pan(Math.abs(dx) > Math.abs(dy) ? dx : dy);
    else {
      const factor = Math.exp(dy * ZOOM_PER_PIXEL);
      const { x } = this.placeOf(event);
      this.app.setWindow(zoomed(window, factor, this.momentAt(x), this.app.axis.bounds));
    }
  };

  private readonly onDown = (event: PointerEvent): void => {
    if (event.button !== 0) return;
    const grip = this.painter.grab?.(this.placeOf(event));
    this.drag = { x: event.clientX, y: event.clientY, isMoved: false, grip };
    this.canvas.setPointerCapture(event.pointerId);
  };

  private readonly onMove = (event: PointerEvent): void => {
    const { drag } = this;
    if (drag === undefined) {
      this.painter.hover?.(this.placeOf(event));
      return;
    }
    const [dx, dy] = [(drag.x - event.clientX) / this.scale, (drag.y - event.clientY) / this.scale];
    if (!drag.isMoved && Math.hypot(dx, dy) < CLICK_PX) return;
    this.drag = { ...drag, x: event.clientX, y: event.clientY, isMoved: true };
    this.canvas.style.cursor = 'grabbing';
    this.painter.hover?.(undefined);
    if (drag.grip !== undefined) return drag.grip.move(this.placeOf(event));
    this.pan(dx);
    this.painter.scroll?.(dy);
  };

  private readonly onUp = (event: PointerEvent): void => {
    const { drag } = this;
    this.drag = undefined;
    this.canvas.style.cursor = '';
    if (drag?.isMoved === false) this.painter.click?.(this.placeOf(event), event);
    else drag?.grip?.drop();
  };

  private readonly onLeave = (): void => this.painter.hover?.(undefined);

  private readonly onDouble = (event: MouseEvent): void =>
    this.painter.doubleClick?.(this.placeOf(event));

  private pan(byPx: number): void {
    const window = this.app.state.window;
    const by = (byPx / this.width) * lengthOf(window);
    this.app.setWindow(panned(window, by, this.app.axis.bounds));
  }

  private placeOf(event: MouseEvent): Place {
    const { left, top } = this.canvas.getBoundingClientRect();
    return { x: (event.clientX - left) / this.scale, y: (event.clientY - top) / this.scale };
  }
}
