/** Finds an early turn of a long loop, because a question replays the run up to its event. */
import { isEvent, type Trace } from '../../../sim/index.ts';
import { FAULT_KINDS } from '../timeline/faults.ts';
import { outlineOf } from '../timeline/loops.ts';
import { ROUNDS_MIN } from './repetitions.ts';

/**
 * Returns an early event after the last fault that differs from `event` only in its numbers, as the
 * turns of a loop do. The first such events may still be healthy, so it skips them.
 */
export function earlyTurn(trace: Trace, event: number): number {
  const own = trace.of(event)[0];
  if (own === undefined) return event;
  const shapeOf = (number: number): string =>
    outlineOf(trace.of(number).map(({ kind, label, payload }) => [kind, label, payload]));
  const shape = shapeOf(event);
  let turns: number[] = [];
  for (const record of trace) {
    if (record.event >= event) break;
    if (FAULT_KINDS.has(record.kind)) turns = [];
    const isAlike = record.node === own.node && record.label === own.label && isEvent(record);
    if (isAlike && turns.length < ROUNDS_MIN && shapeOf(record.event) === shape)
      turns.push(record.event);
  }
  return turns.at(-1) ?? event;
}
