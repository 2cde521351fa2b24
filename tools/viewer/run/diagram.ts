import type { Drawing } from '../app/timeline.ts';
import { fitted, isInSight, topOf, xOf } from '../canvas/frame.ts';
import { drawFact } from './draw-facts.ts';
import { drawCausalChain, drawFlights } from './draw-flights.ts';
import { drawLabels } from './draw-labels.ts';
import {
  drawFaultShades,
  drawLane,
  drawLine,
  drawMarks,
  drawOutageLabels,
  drawOutages,
  drawVeil,
} from './draw-lanes.ts';
import { drawMoments, placeMoments } from './draw-moments.ts';
import { drawFaultRow, drawOperationRow, drawSpanRow } from './draw-spans.ts';
import { drawTraffic, TRAFFIC_LEGEND } from './draw-traffic.ts';
import { hitAt, type Hit } from './hit.ts';
import { diagramFrameOf, type DiagramFrame } from './diagram-frame.ts';
import type { Row } from './row.ts';
import type { RunApp } from './run-app.ts';

/** The space-time diagram: one horizontal line per node, with messages as arrows between them. */
export const DIAGRAM: Drawing<RunApp, DiagramFrame, Hit> = {
  frameOf: diagramFrameOf,
  draw,
  hitAt,
  click,
};

function draw(now: DiagramFrame): void {
  const visible = now.rows.filter((row) => isInSight(now, row));
  const lanes = visible.filter((row) => row.kind === 'lane');
  drawFaultShades(now);
  for (const row of lanes) {
    drawLine(now, row.lane);
    drawOutages(now, row);
  }
  for (const row of visible) if (row.kind === 'folded') drawLine(now, row.lanes[0]!);
  if (now.isCrowded) drawTraffic(now);
  drawFlights(now);
  for (const row of visible) drawRow(now, row);
  const marks = placeMoments(now);
  drawVeil(now);
  drawCausalChain(now);
  for (const row of lanes) drawOutageLabels(now, row);
  drawUnrecorded(now, visible);
  drawLabels(now);
  drawMoments(now, marks);
  for (const row of visible) if (row.kind === 'section') drawSection(now, row);
}

function click(app: RunApp, hit: Hit): void {
  const { flights } = app.model;
  switch (hit.kind) {
    case 'record':
      return app.select(hit.record, 'Event');
    case 'flight': {
      const ended = flights.ended[hit.flight] as number;
      return app.select(ended < 0 ? (flights.sent[hit.flight] as number) : ended, 'Event');
    }
    case 'operation':
      return app.selectOperation(hit.operation, 'Operations');
    case 'fault':
      return app.moveCursor(hit.fault.fromUs);
    case 'fact':
      return app.select(hit.fact.drawn.records[hit.at] as number, 'Event');
    case 'span':
      return app.moveCursor(hit.timed.fromUs);
  }
}

function drawRow(now: DiagramFrame, row: Row): void {
  switch (row.kind) {
    case 'lane':
      drawLane(now, row);
      return drawMarks(now, row.lane);
    case 'folded':
      return row.lanes.forEach((lane) => drawMarks(now, lane));
    case 'operations':
      return drawOperationRow(now, row);
    case 'spans':
      return drawSpanRow(now, row);
    case 'faults':
      return drawFaultRow(now, row);
    case 'fact':
      return drawFact(now, row);
    case 'section':
  }
}

/** Covers the rows outside the window of a long run, where their states are unknown. */
function drawUnrecorded(now: DiagramFrame, rows: readonly Row[]): void {
  const { context, palette, width, model } = now;
  const { window } = model.data.about;
  const covered = rows.filter(({ kind }) => ['lane', 'fact', 'operations'].includes(kind));
  if (window === undefined || covered.length === 0) return;
  const text = 'Not recorded. Choose the time with faultlab view --window FROM..TO';
  const before = [0, Math.min(width, xOf(now, window.fromUs))] as const;
  const after = [Math.max(0, xOf(now, window.untilUs)), width] as const;
  for (const [left, right] of [before, after].filter(([from, to]) => from < to)) {
    context.fillStyle = palette.page;
    for (const row of covered)
      context.fillRect(left, topOf(now, row), right - left, row.height + 1);
    context.fillStyle = palette.dim;
    context.font = `12px ${palette.sans}`;
    context.textAlign = 'center';
    if (context.measureText(text).width < right - left)
      context.fillText(text, (left + right) / 2, now.height / 2 + 40);
  }
}

function drawSection(now: DiagramFrame, row: Row): void {
  const { context, palette, width } = now;
  const top = topOf(now, row);
  context.fillStyle = palette.page;
  context.fillRect(0, top, width, row.height);
  context.fillStyle = palette.line;
  context.fillRect(0, top, width, 1);
  context.fillRect(0, top + row.height - 1, width, 1);
  if (row.key !== 'nodes' || !now.isCrowded) return;
  context.fillStyle = palette.dim;
  context.font = `11px ${palette.sans}`;
  context.textBaseline = 'middle';
  fitted(now, TRAFFIC_LEGEND, 24, top + row.height / 2 + 0.5, width - 30);
}
