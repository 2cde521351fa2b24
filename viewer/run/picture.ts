import { lowerBound } from '../../report/lists.ts';
import { topOf, usAt, xOf, type Frame } from '../canvas/frame.ts';
import type { Cone } from '../model/causality.ts';
import { fates } from '../model/flights.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Row } from './rows.ts';
import type { RunApp } from './run-app.ts';
import type { RunState } from './run-state.ts';

/** All that drawing needs to know, for one frame. */
export interface Picture extends Frame {
  readonly model: RunModel;
  readonly state: RunState;
  readonly rows: readonly Row[];
  readonly cone: Cone | undefined;
  /** By lane: where its events stand, from the top; NaN if the lane is not shown. */
  readonly laneY: Float64Array;
  /** By lane: top and height of its row. */
  readonly laneTop: Float64Array;
  readonly laneHeight: Float64Array;
}

export function pictureOf({ cone, model, rows, state }: RunApp, frame: Frame): Picture {
  const lanes = model.lanes.length;
  const laneY = new Float64Array(lanes).fill(NaN);
  const laneTop = new Float64Array(lanes).fill(NaN);
  const laneHeight = new Float64Array(lanes);
  for (const row of rows) {
    if (row.kind !== 'lane') continue;
    const top = topOf(frame, row);
    laneTop[row.lane] = top;
    laneHeight[row.lane] = row.height;
    laneY[row.lane] = top + row.stripHeight + (row.height - row.stripHeight) / 2;
  }
  return { ...frame, model, state, rows, cone, laneY, laneTop, laneHeight };
}

/** Stretches of time, of which none ends before one that begins before it. */
interface Ascending {
  readonly fromUs: Float64Array;
  readonly untilUs: Float64Array;
}

/**
 * Calls for each stretch that is in the window, with where it begins and ends. Of several that fall
 * on one pixel, or on so many, one is drawn: what cannot be seen costs nothing.
 */
export function eachInSight(
  picture: Picture,
  { fromUs, untilUs }: Ascending,
  draw: (i: number, x: number, end: number) => void,
  leastPx: number = 0.5,
): void {
  const { window, width } = picture;
  let last = -Infinity;
  for (let i = lowerBound(untilUs, window.fromUs); i < fromUs.length; i++) {
    if ((fromUs[i] as number) > window.untilUs) break;
    const x = Math.max(-4, xOf(picture, fromUs[i] as number));
    const end = Math.min(width + 4, xOf(picture, untilUs[i] as number));
    if (end < last + leastPx) {
      // All that end on this pixel are skipped at once.
      const nextUs = usAt(picture, last + leastPx);
      i = Math.max(i, lowerBound(untilUs, nextUs) - 1);
      continue;
    }
    draw(i, x, end);
    last = Math.max(end, x + 1);
  }
}

/** Returns the colour of a message type, given its index in the model's `types`. */
export function hueOfType({ palette, model }: Picture, type: number): string {
  return palette.hues[model.messageHues[type] ?? -1] ?? palette.grey;
}

export const LOST: number = fates.indexOf('lost');
export const DUPLICATED: number = fates.indexOf('duplicated');
export const DELAYED: number = fates.indexOf('delayed');
export const DAMAGED: number = fates.indexOf('damaged');
export const DELIVERED: number = fates.indexOf('delivered');

/** How the line of a fate is broken: the second way to tell them apart. */
export const DASHES: readonly (readonly number[])[] = [
  [],
  [4, 3],
  [9, 2, 2, 2],
  [10, 4],
  [2, 3],
  [6, 2, 1, 2],
  [1, 3],
];

/** Where something is drawn: below the upper edge of its row, and above the lower one. */
export interface Band {
  readonly top: number;
  readonly height: number;
}
