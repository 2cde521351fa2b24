import { toUs, toX, type TimeWindow } from '../time/time-window.ts';
import type { Palette } from './palette.ts';
import { AXIS_PX } from './time-axis.ts';
import { partitionPoint } from '../../../framework/common/lists.ts';

/** The context for drawing one frame of a diagram. */
export interface Frame {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  readonly palette: Palette;
  readonly window: TimeWindow;
  /** The vertical scroll offset of the rows, in px. */
  readonly scroll: number;
  /** Replaces the IDs and values in a string with their display names. */
  readonly named: (text: string) => string;
}

/** A row of the diagram. `y` is its distance from the top of the first row, in px. */
export interface PlacedRow {
  readonly key: string;
  readonly title: string;
  readonly y: number;
  readonly height: number;
}

export function xOf({ window, width }: Frame, us: number): number {
  return toX(us, window, width);
}

/** Returns the time at an x coordinate of the canvas. */
export function usAt({ window, width }: Frame, x: number): number {
  return toUs(x, window, width);
}

/** Returns the y coordinate of a row's top edge on the canvas. */
export function topOf({ scroll }: Frame, { y }: PlacedRow): number {
  return y - scroll + AXIS_PX;
}

export function isInSight(frame: Frame, row: PlacedRow): boolean {
  const top = topOf(frame, row);
  return top + row.height > AXIS_PX && top < frame.height;
}

/** Places rows below each other, and returns them with their positions. */
export function stacked<R extends { readonly height: number }>(
  rows: readonly R[],
): (R & { readonly y: number })[] {
  let end = 0;
  return rows.map((row) => {
    const y = end;
    end += row.height;
    return { ...row, y };
  });
}

/** Returns the total height of the rows, in px. */
export function heightOf(rows: readonly PlacedRow[]): number {
  const last = rows.at(-1);
  return last === undefined ? 0 : last.y + last.height;
}

/** Returns the row at a y coordinate of the canvas. */
export function rowAt<R extends PlacedRow>(
  frame: Frame,
  rows: readonly R[],
  y: number,
): R | undefined {
  if (y < AXIS_PX) return undefined;
  return rows[partitionPoint(rows.length, (i) => topOf(frame, rows[i]!) + rows[i]!.height <= y)];
}

/**
 * Draws text with its display names, shortened with an ellipsis to fit `room` px. Draws nothing if
 * `room` is tiny.
 */
export function fitted(frame: Frame, raw: string, x: number, y: number, room: number): void {
  if (room < 12) return;
  const { context } = frame;
  const text = frame.named(raw);
  // Measuring is slow, so first drop the characters that cannot fit even at 2.5 px each.
  let shown = text.slice(0, Math.floor(room / 2.5));
  const isCut = shown.length < text.length;
  if (isCut || shown.length * 8 > room) {
    const wanted = context.measureText(shown).width;
    if (isCut || wanted > room) {
      const share = Math.max(0, room - 9) / Math.max(1, wanted);
      let length = Math.floor(shown.length * Math.min(1, share));
      // `length` was estimated as if all characters were equally wide, so shorten further if
      // needed.
      while (length > 1 && context.measureText(`${shown.slice(0, length)}…`).width > room) length--;
      if (length < 2) return;
      shown = `${shown.slice(0, length)}…`;
    }
  }
  context.fillText(shown, x, y);
}
