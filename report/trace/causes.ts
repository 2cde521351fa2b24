import type { Trace } from '../../sim/index.ts';
import type { EventWithNotes } from './event-groups.ts';

/**
 * Returns an event's chain of causes, oldest first and ending with the event itself. Each event
 * records the event that scheduled it. Returns [] if the trace does not have the event.
 */
export function causesOf(trace: Trace, event: number): EventWithNotes[] {
  const chain: EventWithNotes[] = [];
  for (let number = event; number > 0;) {
    const [first, ...notes] = trace.of(number);
    if (first === undefined) break;
    chain.push({ event: first, notes });
    // A cause must precede its effect. Stop otherwise, so that a corrupt trace cannot loop forever.
    if (first.cause >= number) break;
    number = first.cause;
  }
  return chain.toReversed();
}
