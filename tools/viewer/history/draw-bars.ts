import { lowerBound } from '../../../framework/common/lists.ts';
import { drawBar, drawSelected, type BarLook } from '../canvas/bar.ts';
import { fitted, xOf } from '../canvas/frame.ts';
import type { HistoryRow } from './history-rows.ts';
import { barsIn, calmRole, hasCaptions, inWindow, roleOf, type Role, type Scene } from './scene.ts';

/** Adjacent bars of the same style are merged if they are narrower than this, in px. */
const THIN_PX = 3;
/** The minimum width of a highlighted bar, in px. */
const SPECIAL_PX = 5;
/** Labels are written below the bars only if there is this much room per operation, in px. */
const MIN_CAPTION_PX = 80;
/** The room that a bar needs in addition to its label, for its padding and a mark, in px. */
const LABEL_MARGIN_PX = 38;

const SPECIAL: ReadonlySet<Role> = new Set(['culprit', 'stuck', 'about', 'current']);
const FAINT: ReadonlySet<Role> = new Set(['left', 'elsewhere', 'doubtful']);

/** Draws a client's operations, merging the bars that are too narrow to distinguish. */
export function drawBars(scene: Scene, row: HistoryRow): void {
  const { data, shown, state, width, window } = scene;
  const { top, height } = barsIn(scene, row);
  const [first, end] = inWindow(scene, row);
  const unitsAPixel = (window.untilUs - window.fromUs) / width;
  let run: { x: number; end: number; role: Role } | undefined;
  const flush = (): void => {
    if (run !== undefined) drawRun(scene, run, top, height);
    run = undefined;
  };
  for (let i = first; i < end; i++) {
    const operation = row.operations[i] as number;
    const left = Math.max(-4, xOf(scene, row.from[i] as number));
    const right = Math.min(width + 4, xOf(scene, row.until[i] as number));
    const role = calmRole(data, shown, state, operation);
    if (right - left >= THIN_PX) {
      flush();
      drawBar(
        scene,
        { left, right, top, height },
        lookOf(scene, operation, role, roomIn(scene, row, i)),
      );
      continue;
    }
    if (run?.role === role && left <= run.end + 1) run.end = Math.max(run.end, right);
    else {
      flush();
      run = { x: left, end: Math.max(right, left + 1), role };
    }
    // For speed, skip the operations that end within the pixel that was just drawn.
    const next = lowerBound(row.until, window.fromUs + (run.end + 0.5) * unitsAPixel) - 1;
    if (next > i) i = Math.min(next, end - 1);
  }
  flush();
}

/**
 * Draws the operations that are illegal, selected or found by the search. Their bars go on top of
 * the others, and are widened so that they stay visible when zoomed out.
 */
export function drawSpecials(scene: Scene, row: HistoryRow, wanted: Iterable<number>): void {
  const { state, width } = scene;
  const { top, height } = barsIn(scene, row);
  for (const operation of wanted) {
    const i = lowerBound(row.operations, operation);
    if (row.operations[i] !== operation) continue;
    const left = xOf(scene, row.from[i] as number);
    const right = xOf(scene, row.until[i] as number);
    if (right < -SPECIAL_PX || left > width + SPECIAL_PX) continue;
    const wide = Math.max(right, left + SPECIAL_PX);
    const box = { left: Math.max(-4, left), right: Math.min(wide, width + 4), top, height };
    const role = roleOf(scene, operation);
    if (SPECIAL.has(role))
      drawBar(scene, box, lookOf(scene, operation, role, roomIn(scene, row, i)));
    if (operation === state.selected) drawSelected(scene, box);
  }
}

/** Writes the labels that do not fit inside their bars below them, as far as there is room. */
export function drawCaptions(scene: Scene, row: HistoryRow): void {
  const { context, data, palette, width } = scene;
  const [first, end] = inWindow(scene, row);
  if (roomIn(scene, row, first) === Infinity) return;
  const { top, height } = barsIn(scene, row);
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  context.fillStyle = palette.text;
  let free = 2;
  for (let i = first; i < end; i++) {
    const text = data.textOf(row.operations[i] as number);
    const textPx = widthOf(scene, text);
    const left = Math.max(0, xOf(scene, row.from[i] as number));
    if (textPx <= roomIn(scene, row, i)) continue;
    const limit = (i + 1 < end ? xOf(scene, row.from[i + 1] as number) : width) - 6;
    // Start below the bar, or further left if the label would reach the next operation.
    const x = Math.max(free, Math.min(left, limit - textPx));
    fitted(scene, text, x, top + height + 13, limit - x);
    free = Math.min(limit, x + textPx) + 12;
  }
}

/** Underlines the operations that match the search. */
export function drawFound(scene: Scene, row: HistoryRow): void {
  const { context, palette, state, width } = scene;
  if (state.found.length === 0) return;
  const { top, height } = barsIn(scene, row);
  const [first, end] = inWindow(scene, row);
  context.fillStyle = palette.hues[5] as string;
  let last = -Infinity;
  for (let i = first; i < end; i++) {
    const at = lowerBound(state.found, row.operations[i] as number);
    if (state.found[at] !== row.operations[i]) continue;
    const left = Math.max(0, xOf(scene, row.from[i] as number));
    const right = Math.min(width, xOf(scene, row.until[i] as number));
    if (right < last + 0.5) continue;
    last = Math.max(right, left + 3);
    context.fillRect(left, top + height + 1, last - left, 3);
  }
}

function drawRun(
  scene: Scene,
  { x, end, role }: { readonly x: number; readonly end: number; readonly role: Role },
  top: number,
  height: number,
): void {
  const { context } = scene;
  context.globalAlpha = Math.min(1, 2 * FILLS[role]);
  context.fillStyle = hueOf(scene, role);
  context.fillRect(x, top, Math.max(1, end - x), height);
  context.globalAlpha = 1;
}

/**
 * Returns the width that the label of a row's operation `i` may have inside its bar. A wider label
 * is written below the bar. Returns Infinity if the row has no room for that.
 */
function roomIn(scene: Scene, row: HistoryRow, i: number): number {
  const [first, end] = inWindow(scene, row);
  if (!hasCaptions(row) || end - first > scene.width / MIN_CAPTION_PX) return Infinity;
  const left = Math.max(0, xOf(scene, row.from[i] as number));
  return Math.min(scene.width, xOf(scene, row.until[i] as number)) - left - LABEL_MARGIN_PX;
}

/** Returns the width of a label in px, and selects the font for labels below the bars. */
function widthOf({ context, palette }: Scene, text: string): number {
  context.font = `11px ${palette.sans}`;
  return context.measureText(text).width;
}

function lookOf(scene: Scene, operation: number, role: Role, room: number): BarLook {
  const { data, palette } = scene;
  const isBelow = room < Infinity && widthOf(scene, data.textOf(operation)) > room;
  return {
    hue: hueOf(scene, role),
    alpha: FILLS[role],
    text: () => `${MARKS[role] ?? ''}${isBelow ? '' : data.textOf(operation)}`,
    textHue: role === 'culprit' ? palette.card : FAINT.has(role) ? palette.dim : undefined,
    dash: DASHES[role],
    isSpecial: SPECIAL.has(role),
    isBold: role === 'culprit' || role === 'current',
    isOpen: data.isPending(operation),
  };
}

const MARKS: Partial<Record<Role, string>> = { culprit: '✗ ', stuck: '✗ ', about: '! ' };

const DASHES: Partial<Record<Role, readonly number[]>> = {
  stuck: [5, 3],
  left: [2, 3],
  doubtful: [2, 3],
};

const FILLS: Readonly<Record<Role, number>> = {
  culprit: 0.95,
  stuck: 0.16,
  about: 0.34,
  current: 0.45,
  done: 0.3,
  later: 0.14,
  left: 0.06,
  elsewhere: 0.1,
  doubtful: 0.12,
};

function hueOf({ palette }: Scene, role: Role): string {
  switch (role) {
    case 'culprit':
    case 'stuck':
      return palette.bad;
    case 'about':
      return palette.odd;
    case 'current':
      return palette.select;
    case 'done':
    case 'later':
    case 'elsewhere':
      return palette.hues[0] as string;
    case 'left':
    case 'doubtful':
      return palette.grey;
  }
}
