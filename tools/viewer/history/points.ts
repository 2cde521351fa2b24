import type { Axis } from '../time/axis.ts';
import { unitAt, type Axes } from './axes.ts';

/**
 * Chooses a linearization point for each operation of a linearization, as a fractional position in
 * the sorted list of calls and returns. Each point is within its operation's interval, and is as
 * early as the order allows. Points between the same two events are spaced evenly.
 */
export function instantsOf(order: Uint32Array, { callAt }: Axes): Float64Array {
  const gaps = new Int32Array(order.length);
  let gap = 0;
  for (let place = 0; place < order.length; place++) {
    gap = Math.max(gap, callAt[order[place] as number] as number);
    gaps[place] = gap;
  }
  const instants = new Float64Array(order.length);
  for (let place = 0; place < order.length;) {
    let end = place + 1;
    while (end < order.length && gaps[end] === gaps[place]) end++;
    for (let i = place; i < end; i++) {
      instants[i] = (gaps[i] as number) + (i - place + 1) / (end - place + 1);
    }
    place = end;
  }
  return instants;
}

/** Converts linearization points, as {@link instantsOf} returns them, to coordinates on an axis. */
export function pointsOn(axis: Axis, instants: Float64Array): Float64Array {
  return instants.map((position) => unitAt(axis, position));
}
