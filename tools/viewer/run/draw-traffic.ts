/** Draws the amount of traffic and loss on each lane, at a zoom where arrows would be a tangle. */
import { lowerBound } from '../../../framework/common/lists.ts';
import { percentile } from '../../../framework/common/percentile.ts';
import { usAt } from '../canvas/frame.ts';
import { isShown, LOST, type DiagramFrame } from './diagram-frame.ts';

const COLUMN_PX = 4;
/** The maximum height of a bar, in px. */
const BAR_PX = 18;

export const TRAFFIC_LEGEND: string =
  'Grey bars count the messages of a node that arrived, and red bars those that were lost. ' +
  'Zoom in for arrows.';

/** Draws the messages from and to each node: above its line if they arrived, and below if not. */
export function drawTraffic(diagram: DiagramFrame): void {
  const { context, palette, laneY, rows, spotlight } = diagram;
  const { arrived, lost } = countMessages(diagram);
  // Bursts are cut off, so that the usual traffic stays visible.
  const busiest = [...arrived, ...lost].map((counts) => percentile(counts.toSorted(), 95));
  const most = Math.max(1, ...busiest);
  context.globalAlpha = spotlight === undefined ? 0.8 : 0.3;
  for (const row of rows) {
    if (row.kind !== 'lane') continue;
    const y = Math.round(laneY[row.lane]!);
    const room = Math.min(BAR_PX, (row.height - row.stripHeight) / 2 - 3);
    const heightOf = (count: number): number => Math.ceil(room * Math.min(1, count / most));
    for (const [column, count] of arrived[row.lane]!.entries()) {
      const x = column * COLUMN_PX;
      context.fillStyle = palette.dim;
      context.fillRect(x, y, COLUMN_PX - 1, -heightOf(count));
      context.fillStyle = palette.bad;
      context.fillRect(x, y + 1, COLUMN_PX - 1, heightOf(lost[row.lane]![column]!));
    }
  }
  context.globalAlpha = 1;
}

/** Counts the messages that the filter shows, by lane and by the column in which they were sent. */
function countMessages(diagram: DiagramFrame): Record<'arrived' | 'lost', Uint32Array[]> {
  const { data, flights, lanes, laneOfNode } = diagram.model;
  const columns = Math.ceil(diagram.width / COLUMN_PX);
  const arrived = lanes.map(() => new Uint32Array(columns));
  const lost = lanes.map(() => new Uint32Array(columns));
  let i = lowerBound(flights.fromUs, diagram.window.fromUs);
  for (let column = 0; column < columns; column++) {
    const end = lowerBound(flights.fromUs, usAt(diagram, (column + 1) * COLUMN_PX));
    for (; i < end; i++) {
      if (!isShown(diagram, i)) continue;
      const sent = flights.sent[i]!;
      for (const node of [data.from[sent]!, data.to[sent]!]) {
        const lane = laneOfNode[node]!;
        if (lane >= 0) (flights.fate[i] === LOST ? lost : arrived)[lane]![column]!++;
      }
    }
  }
  return { arrived, lost };
}
