import { ShortTime, type Gap } from '../time/short-time.ts';
import { lowerBound } from '../../../framework/common/lists.ts';
import { fates, type Flights } from './flights.ts';
import { QUIET, type RunData } from './run-data.ts';
import { unionOf } from './spans.ts';
import { percentile } from '../../../framework/common/percentile.ts';

/**
 * The time axis compresses an idle period that lasts longer than `LONG` times the typical message
 * latency. The period is then drawn as if it lasted `KEPT` times that latency.
 */
const LONG = 2;
const KEPT = 0.6;
/** In a run without messages, the typical latency is assumed to be this share of the run. */
const SHARE = 0.02;
/**
 * Returns a time axis on which idle gaps are shortened. A gap is idle if it contains only timer
 * events, and no node is busy with a long piece of work (a span), such as a map task.
 */
export function idleTime(data: RunData, flights: Flights): ShortTime {
  const flightUs = usualUs(data, flights);
  const times: number[] = [0];
  for (let i = 0; i < data.length; i++) {
    if (!QUIET.has(data.kindAt(i))) times.push(data.timeUs[i] as number);
  }
  times.push(data.endUs);
  const isTimeline = data.about.views.some(({ kind }) => kind === 'timeline');
  const work = isTimeline
    ? data.about.spans.map(({ fromMs, toMs }) => ({ fromUs: fromMs * 1000, untilUs: toMs * 1000 }))
    : [];
  const busy = unionOf(work);
  const gaps: Gap[] = [];
  for (const [i, untilUs] of times.entries()) {
    const fromUs = times[i - 1] ?? 0;
    if (untilUs - fromUs <= flightUs * LONG) continue;
    // `busy` alternates start and end times. If an even number of them has passed, no node is busy.
    const isIdle = lowerBound(busy, fromUs + 1) % 2 === 0;
    if (isIdle) gaps.push({ fromUs, untilUs });
  }
  return new ShortTime(gaps, flightUs * KEPT);
}

/** Returns the 90th percentile of the run's message latencies, in µs. */
function usualUs(data: RunData, flights: Flights): number {
  const lost = fates.indexOf('lost');
  const took = flights.untilUs
    .map((untilUs, i) => untilUs - (flights.fromUs[i] as number))
    .filter((us, i) => us > 0 && flights.fate[i] !== lost)
    .sort();
  return Math.max(50, percentile(took, 90) || data.endUs * SHARE);
}
