import { drawBar, type Box } from '../canvas/bar.ts';
import { fitted, topOf, xOf } from '../canvas/frame.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import { TRACK_PX, type HistoryRow, type Remark } from './history-rows.ts';
import { type Scene } from './scene.ts';

/** The width of an annotation that marks a single instant, in px. */
const POINT_PX = 5;

/** Shades the diagram's background during each annotation that has a tag, such as a fault. */
export function drawShades(scene: Scene): void {
  const { context, palette, rows, width, height } = scene;
  for (const row of rows) {
    if (!row.isTag) continue;
    for (const { from, until } of row.remarks) {
      const left = Math.max(0, xOf(scene, from));
      const right = Math.min(width, xOf(scene, until));
      if (right < 0 || left > width || until === from) continue;
      context.fillStyle = palette.shade;
      context.fillRect(left, AXIS_PX, Math.max(1, right - left), height);
    }
  }
}

/** Draws the annotations of a row. Annotations that overlap in time go on separate lines. */
export function drawRemarks(scene: Scene, row: HistoryRow): void {
  for (const remark of row.remarks) drawRemark(scene, row, remark);
}

/** Returns the rectangle of an annotation. */
export function boxOf(scene: Scene, row: HistoryRow, { from, until, track }: Remark): Box {
  const left = xOf(scene, from);
  return {
    left,
    right: Math.max(xOf(scene, until), left + POINT_PX),
    top: topOf(scene, row) + 3 + track * TRACK_PX,
    height: TRACK_PX - 3,
  };
}

function drawRemark(scene: Scene, row: HistoryRow, remark: Remark): void {
  const { palette, width } = scene;
  const box = boxOf(scene, row, remark);
  if (box.right < 0 || box.left > width) return;
  const { backgroundColor, description, textColor } = remark.annotation;
  const look = { hue: backgroundColor ?? palette.shade, alpha: 1, edgeHue: palette.shadeEdge };
  if (remark.from < remark.until) {
    const shown = { ...box, left: Math.max(-2, box.left), right: Math.min(width + 2, box.right) };
    return drawBar(scene, shown, { ...look, text: () => description, textHue: textColor });
  }
  // An annotation without duration is too narrow for its label, so draw the label next to it.
  drawBar(scene, box, { ...look, text: () => '' });
  const { context } = scene;
  context.fillStyle = palette.text;
  context.font = `11px ${palette.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  const start = box.right + 4;
  const room = Math.min(180, width - start);
  fitted(scene, description, start, box.top + box.height / 2 + 0.5, room);
}
