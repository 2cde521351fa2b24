import { lowerBound } from '../../report/lists.ts';
import { drawBar, drawSelected, type BarLook } from '../canvas/bar.ts';
import { xOf } from '../canvas/frame.ts';
import type { HistoryRow } from './history-rows.ts';
import { barsIn, calmRole, inWindow, roleOf, type Role, type Scene } from './scene.ts';

/** Adjacent bars of the same style are merged if they are narrower than this, in px. */
const THIN_PX = 3;
/** The minimum width of a highlighted bar, in px. */
const SPECIAL_PX = 5;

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
      drawBar(scene, { left, right, top, height }, lookOf(scene, operation, role));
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
    if (SPECIAL.has(role)) drawBar(scene, box, lookOf(scene, operation, role));
    if (operation === state.selected) drawSelected(scene, box);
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

function lookOf(scene: Scene, operation: number, role: Role): BarLook {
  const { data, palette } = scene;
  return {
    hue: hueOf(scene, role),
    alpha: FILLS[role],
    text: () => `${MARKS[role] ?? ''}${data.textOf(operation)}`,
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
