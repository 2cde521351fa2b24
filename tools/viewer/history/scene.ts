import { lowerBound } from '../../../framework/common/lists.ts';
import { topOf, type Frame } from '../canvas/frame.ts';
import type { HistoryApp, HistoryState, Shown } from './history-app.ts';
import type { HistoryData } from './history-data.ts';
import { CAPTIONED_PX, TRACK_PX, tracksIn, type HistoryRow } from './history-rows.ts';

/** The data needed to draw one frame. */
export interface Scene extends Frame {
  readonly data: HistoryData;
  readonly state: HistoryState;
  readonly rows: readonly HistoryRow[];
  readonly shown: Shown | undefined;
  /** The coordinate at which the history ends. */
  readonly endUs: number;
  readonly stuck: ReadonlySet<number>;
  readonly about: ReadonlySet<number>;
  readonly culprit: number;
}

export function sceneOf(app: HistoryApp, frame: Frame): Scene {
  const { axis, data, rows, shown, state } = app;
  return {
    ...frame,
    data,
    state,
    rows,
    shown,
    endUs: axis.events.at(-1) ?? 0,
    stuck: new Set(shown?.order.stuck),
    about: new Set(app.aboutOf(state.part)),
    culprit: data.violationOf(state.part)?.culprit ?? -1,
  };
}

/** Returns true if a row has room below its bars for the labels that do not fit inside them. */
export function hasCaptions(row: HistoryRow): boolean {
  return row.height - tracksIn(row.remarks) * TRACK_PX >= CAPTIONED_PX;
}

/** Returns the top and the height of a row's bars. */
export function barsIn(scene: Scene, row: HistoryRow): { top: number; height: number } {
  const above = tracksIn(row.remarks) * TRACK_PX;
  const rest = row.height - above;
  if (hasCaptions(row)) return { top: topOf(scene, row) + above + 24, height: 32 };
  const height = rest > 40 ? 26 : rest > 30 ? 19 : 15;
  return { top: topOf(scene, row) + row.height - height - (rest > 40 ? 6 : 3), height };
}

/**
 * The role of an operation, which determines its bar's style. The first role that applies is used.
 */
export type Role =
  | 'culprit'
  | 'stuck'
  | 'about'
  | 'current'
  | 'done'
  | 'later'
  | 'left'
  | 'elsewhere'
  | 'doubtful';

export function roleOf(scene: Scene, operation: number): Role {
  const { data, shown, state } = scene;
  if (operation === scene.culprit) return 'culprit';
  if (scene.stuck.has(operation)) return 'stuck';
  if (scene.about.has(operation)) return 'about';
  return calmRole(data, shown, state, operation);
}

/** Returns the style of an operation's bar, ignoring whether it is involved in a violation. */
export function calmRole(
  data: HistoryData,
  shown: Shown | undefined,
  { part, step }: HistoryState,
  operation: number,
): Role {
  const own = data.partOf[operation] as number;
  if (own !== part) return data.verdicts[own] === 'ok' ? 'elsewhere' : 'doubtful';
  const place = shown?.placeOf[operation] ?? 0;
  if (place === 0) return 'left';
  if (place === step) return 'current';
  return place < step ? 'done' : 'later';
}

/**
 * Returns the index range [first, end) of a row's operations that are in the visible time range.
 */
export function inWindow({ window }: Scene, { from, until }: HistoryRow): [number, number] {
  return [lowerBound(until, window.fromUs), lowerBound(from, window.untilUs + 1e-9)];
}
