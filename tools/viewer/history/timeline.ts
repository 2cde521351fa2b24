import type { Drawing } from '../app/timeline.ts';
import { isInSight, topOf, xOf } from '../canvas/frame.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import { drawBars, drawCaptions, drawFound, drawSpecials } from './draw-bars.ts';
import { drawOrder } from './draw-order.ts';
import { drawRemarks, drawShades } from './draw-remarks.ts';
import type { HistoryApp } from './history-app.ts';
import { hitIn, type HistoryHit } from './history-hit.ts';
import type { HistoryRow } from './history-rows.ts';
import { sceneOf, type Scene } from './scene.ts';

/** Draws one row per client, and the order in which the operations take effect. */
export const TIMELINE: Drawing<HistoryApp, Scene, HistoryHit> = {
  frameOf: sceneOf,
  draw,
  hitAt: hitIn,
  click: (app, hit) => {
    if (hit.kind === 'operation') app.select(hit.operation);
    else app.moveCursor(hit.remark.from);
  },
};

function draw(scene: Scene): void {
  const { about, culprit, rows, shown, state } = scene;
  const visible = rows.filter((row) => isInSight(scene, row));
  drawGround(scene, visible);
  const current = shown?.order.operations[state.step - 1] ?? -1;
  const stuck = shown?.order.stuck ?? [];
  const special = new Set([...stuck, ...about, culprit, current, state.selected]);
  for (const row of visible) {
    drawRemarks(scene, row);
    drawBars(scene, row);
    drawCaptions(scene, row);
    drawFound(scene, row);
  }
  for (const row of visible) drawSpecials(scene, row, special);
  drawOrder(scene);
}

function drawGround(scene: Scene, visible: readonly HistoryRow[]): void {
  const { context, palette, width, height, endUs } = scene;
  context.fillStyle = palette.grid;
  for (const row of visible) {
    context.fillRect(0, topOf(scene, row) + row.height - 1, width, 1);
  }
  drawShades(scene);
  const end = xOf(scene, endUs);
  if (end >= width) return;
  context.globalAlpha = 0.6;
  context.fillStyle = palette.page;
  context.fillRect(Math.max(0, end), AXIS_PX, width, height);
  context.globalAlpha = 1;
}
