import { xOf } from '../canvas/frame.ts';
import type { Grip } from '../canvas/surface.ts';
import type { Session } from '../play/session.ts';
import { withFaultTimes, type Times } from '../play/reschedule.ts';
import { hitAt } from '../run/hit.ts';
import type { DiagramFrame } from '../run/diagram-frame.ts';
import { plainUs } from './aim.ts';

/** Dragging within this many px of either end of a fault's bar resizes it instead of moving it. */
const END_PX = 5;

type Part = 'start' | 'end' | 'all';

/** Starts to drag the fault at a point, if there is one. The run is recomputed during the drag. */
export function gripAt(
  session: Session,
  diagram: DiagramFrame,
  x: number,
  y: number,
): Grip | undefined {
  const hit = hitAt(diagram, x, y);
  if (hit?.kind !== 'fault') return undefined;
  const { id, fromUs, untilUs } = hit.fault;
  const fault = session.state.faults.find((action) => action.id === id);
  if (fault === undefined) return undefined;
  const [from, until] = [xOf(diagram, fromUs), xOf(diagram, untilUs)];
  const isWide = until - from > 3 * END_PX;
  const part = isWide && x - from < END_PX ? 'start' : isWide && until - x < END_PX ? 'end' : 'all';
  const startUs = plainUs(diagram, x);
  // A fault without an end gets one if the user drags the end of its bar.
  const drawnEndMs = Math.min(untilUs, diagram.model.data.endUs) / 1000;
  const untilMs = fault.untilMs ?? (part === 'end' ? drawnEndMs : undefined);
  const before = session.state;
  let { spec } = before;
  return {
    // Convert pixels to time with the axis from the start of the drag. The simulation reruns during
    // the drag, and each new run may have a different axis.
    move(to) {
      const byMs = (plainUs(diagram, to.x) - startUs) / 1000;
      const times = moved({ atMs: fault.atMs, untilMs }, part, byMs);
      spec = withFaultTimes(before, id, times);
      void session.show(spec, session.activityWith(spec), 'preview');
    },
    drop: () => void session.change(spec),
  };
}

function moved(fault: Times, part: Part, byMs: number): Times {
  const { atMs, untilMs } = fault;
  const later = (ms: number, least: number): number => Math.max(least, rounded(ms + byMs));
  if (part === 'end') return { ...fault, untilMs: later(untilMs ?? atMs, atMs + 1) };
  const start = later(atMs, 0);
  if (untilMs === undefined) return { ...fault, atMs: start };
  if (part === 'start') return { ...fault, atMs: Math.min(start, untilMs - 1) };
  return { ...fault, atMs: start, untilMs: rounded(untilMs + start - atMs) };
}

/** Rounds a time in ms to whole microseconds. */
function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
