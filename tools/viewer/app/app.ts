import { heightOf, type PlacedRow } from '../canvas/frame.ts';
import { withNames, withoutName, type DisplayNames } from '../model/display-names.ts';
import type { Axis } from '../time/axis.ts';
import { everyFrame } from '../time/every-frame.ts';
import { SPEEDS } from '../time/speeds.ts';
import {
  around,
  lengthOf,
  panned,
  toUs,
  toX,
  within,
  zoomed,
  type TimeWindow,
} from '../time/time-window.ts';
import type { Store } from './store.ts';

/** The state of the user interface that the run page and the history page share. */
export interface AppState {
  readonly window: TimeWindow;
  /**
   * The index of the selected trace record (in a run) or operation (in a history), or -1 if nothing
   * is selected.
   */
  readonly selected: number;
  /**
   * The time that the mouse pointer is over, in µs, or NaN if the pointer is outside the diagram.
   */
  readonly pointerUs: number;
  readonly isPlaying: boolean;
  /** The playback speed, as a multiple of the normal speed. */
  readonly speed: number;
  readonly names: DisplayNames;
  readonly tab: string;
  readonly query: string;
  /** The indexes of the search results, in ascending order. */
  readonly found: readonly number[];
  /** The vertical scroll offset of the diagram's rows, in px. */
  readonly scroll: number;
  /** The height of the scrollable area in which the diagram's rows are visible, in px. */
  readonly viewHeight: number;
  readonly open: 'none' | 'help' | 'filter';
  /** True while the page shows only a failure's explanation, and hides its other controls. */
  readonly isCalm?: boolean;
}

/** The initial state of a page. */
export const FIRST_STATE: Omit<AppState, 'window' | 'tab'> = {
  speed: 1,
  names: {},
  selected: -1,
  pointerUs: NaN,
  isPlaying: false,
  query: '',
  found: [],
  scroll: 0,
  viewHeight: 400,
  open: 'none',
};

/** The content of a page's header. */
export interface Head {
  readonly verdict: string;
  readonly name: string;
  readonly note: string;
  /** The full form of `name`, which is shown as a tooltip. */
  readonly title?: string;
  readonly violation?: { readonly kind: string; readonly reason: string } | undefined;
  /** The reason why the checker reached no verdict. Undefined if it reached one. */
  readonly undecided?: string | undefined;
}

/**
 * The margin at the edge of the visible time window, as a fraction of its width. During playback,
 * the window scrolls when the cursor enters this margin.
 */
const EDGE = 0.1;

/**
 * The base class for the state and actions of a timeline page. Keyboard shortcuts, buttons and
 * clicks in the diagram all call its methods.
 */
export abstract class App<R extends PlacedRow = PlacedRow> {
  abstract readonly store: Store<AppState>;
  abstract readonly head: Head;
  abstract readonly axis: Axis;
  abstract readonly rows: readonly R[];
  /** The playback time in µs, or NaN if there is none, as before a history's first operation. */
  abstract readonly cursorUs: number;
  abstract readonly isAtEnd: boolean;
  /** The time intervals, such as those of faults, that are shaded in the page's overview strip. */
  abstract readonly shades: readonly TimeWindow[];
  abstract readonly violations: readonly number[];

  /** Returns the time of the trace record or operation with the index `item`. */
  abstract momentOf(item: number): number;
  /** Formats the cursor's position. */
  abstract cursorText(): string;
  /** Moves to the next or the previous event. */
  abstract stepBy(by: 1 | -1): void;
  abstract moveCursor(us: number): void;
  abstract clearSelection(): void;
  /** Selects the violation with this index, or the next violation if no index is given. */
  abstract toViolation(number?: number): void;
  abstract showSelection(): void;
  protected abstract find(query: string): readonly number[];
  abstract showFound(item: number): void;
  /** Describes a search result. Without this method, the results are only counted. */
  describeFound?(item: number): { readonly time: string; readonly text: string };
  /** Advances playback by a number of wall-clock seconds. */
  protected abstract playOn(seconds: number): void;

  get state(): AppState {
    return this.store.get();
  }

  /** Replaces the IDs and values in a string with their display names. */
  named(text: string): string {
    return withNames(text, this.state.names);
  }

  /** Moves the cursor to a time, and scrolls the diagram if that time is off screen. */
  showMoment(us: number): void {
    const { fromUs, untilUs } = this.state.window;
    this.moveCursor(us);
    if (us < fromUs || us > untilUs) this.showAround(us);
  }

  setWindow(window: TimeWindow): void {
    this.store.set({ window: within(window, this.axis.bounds) });
  }

  /**
   * Zooms the time axis around `aroundUs`. By default it zooms around the playback cursor, or
   * around the centre of the diagram if the cursor is off screen.
   */
  zoom(factor: number, aroundUs?: number): void {
    const { window } = this.state;
    const { fromUs, untilUs } = window;
    const { cursorUs } = this;
    const isInside = cursorUs >= fromUs && cursorUs <= untilUs;
    const moment = aroundUs ?? (isInside ? cursorUs : (fromUs + untilUs) / 2);
    this.setWindow(zoomed(window, factor, moment, this.axis.bounds));
  }

  pan(share: number): void {
    const { window } = this.state;
    this.setWindow(panned(window, share * lengthOf(window), this.axis.bounds));
  }

  showAll(): void {
    this.setWindow(this.axis.bounds);
  }

  /** Centres the visible time range on `momentUs`. By default the zoom level stays the same. */
  showAround(momentUs: number, length: number = lengthOf(this.state.window)): void {
    this.setWindow(around(momentUs, length, this.axis.bounds));
  }

  /** Scrolls or zooms out to an interval if little or none of it is visible. */
  protected reveal(fromUs: number, untilUs: number = fromUs): void {
    const { window } = this.state;
    // Convert both ends of the interval to screen positions, from 0 (left edge) to 1 (right edge).
    const [from, until] = [toX(fromUs, window, 1), toX(untilUs, window, 1)];
    const seen = Math.min(until, 1) - Math.max(from, 0);
    if (seen >= Math.min(until - from, EDGE)) return;
    const half = Math.max(1, (until - from) * 1.3) / 2;
    const middle = (from + until) / 2;
    this.setWindow({
      fromUs: toUs(middle - half, window, 1),
      untilUs: toUs(middle + half, window, 1),
    });
  }

  /** Scrolls the visible time window during playback, when the cursor is about to leave it. */
  protected follow(): void {
    const { cursorUs } = this;
    const { window } = this.state;
    const at = toX(cursorUs, window, 1);
    if (Number.isNaN(at) || (at >= 0 && at <= 1 - EDGE)) return;
    const to = at < 0 ? at - 0.75 : at - 0.25;
    this.setWindow(panned(window, to * lengthOf(window), this.axis.bounds));
  }

  /** Sets the height of the scrollable area in which the diagram's rows are visible, in px. */
  setViewHeight(viewHeight: number): void {
    this.store.set({ viewHeight });
    this.scrollBy(0);
  }

  scrollBy(px: number): void {
    const most = Math.max(0, heightOf(this.rows) - this.state.viewHeight);
    this.store.set({ scroll: Math.min(most, Math.max(0, this.state.scroll + px)) });
  }

  /** Starts or stops playback. If the cursor is at the end, playback starts from the beginning. */
  play(isPlaying: boolean = !this.state.isPlaying): void {
    this.store.set({ isPlaying });
    if (!isPlaying) return;
    this.clearSelection();
    if (this.isAtEnd) this.moveCursor(this.axis.bounds.fromUs);
    everyFrame((seconds) => {
      if (!this.state.isPlaying) return false;
      this.playOn(seconds);
      if (this.isAtEnd) this.store.set({ isPlaying: false });
      return !this.isAtEnd;
    });
  }

  changeSpeed(by: 1 | -1): void {
    const i = SPEEDS.indexOf(this.state.speed) + by;
    this.store.set({ speed: SPEEDS[Math.min(Math.max(i, 0), SPEEDS.length - 1)]! });
  }

  search(query: string): void {
    if (query === this.state.query) return;
    this.store.set({ query, found: this.find(withoutName(query, this.state.names)) });
  }

  /** Selects the next or previous search result, and wraps around at the ends. */
  stepFound(by: 1 | -1): void {
    const { found, selected } = this.state;
    const next =
      by > 0
        ? (found.find((item) => item > selected) ?? found[0])
        : (found.findLast((item) => item < selected) ?? found.at(-1));
    if (next !== undefined) this.showFound(next);
  }
}
