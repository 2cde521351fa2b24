import type { TraceRecord } from '../../../sim/index.ts';
import type { EventWithNotes } from './event-groups.ts';
import { isArrival, messageOf, type Messages } from '../../explain/trace/messages.ts';

/** The kinds of note that are always worth showing in a chain of causes. */
const IMPORTANT_NOTES: ReadonlySet<TraceRecord['kind']> = new Set([
  'crash',
  'restart',
  'pause',
  'resume',
  'fault',
  'heal',
  'state',
  'log',
  'probe',
  'invocation',
  'completion',
  'gave-up',
  'late',
]);

/**
 * Returns the records to show for one event of a chain: the event, its important notes, and the
 * message that leads to the next event. The last event shows all of its notes.
 */
export function stepOf(
  chain: readonly EventWithNotes[],
  i: number,
  messages: Messages,
): TraceRecord[] {
  const { event, notes } = chain[i] as EventWithNotes;
  const next = chain[i + 1];
  if (next === undefined) return [event, ...notes];
  const shown = notes.filter(
    (note) => IMPORTANT_NOTES.has(note.kind) || leadsOn(note, event, next),
  );
  return [
    ...sentBefore(event, next, messages),
    event,
    ...shown,
    ...endsElsewhere(shown, chain, messages),
  ];
}

/** Returns true if an event is only a task waking up, with nothing else worth showing. */
export function isPlainWakeUp(chain: readonly EventWithNotes[], i: number): boolean {
  const [link, next] = [chain[i], chain[i + 1]];
  if (link === undefined || next === undefined || isArrival(next.event)) return false;
  const { event, notes } = link;
  if (event.kind !== 'wake' && event.kind !== 'start') return false;
  return notes.every((note) => !IMPORTANT_NOTES.has(note.kind) && !leadsOn(note, event, next));
}

/** Returns true if a note is about the message that the next event delivers or gives up on. */
function leadsOn(note: TraceRecord, event: TraceRecord, next: EventWithNotes): boolean {
  const { kind, label, n, from, to } = note;
  if (kind !== 'send' && kind !== 'lost') return false;
  const message = messageOf(note);
  if (message === messageOf(event)) return true;
  if (isArrival(next.event)) return message === messageOf(next.event);
  const { node } = next.event;
  return next.notes.some((late) => {
    if (late.kind !== 'gave-up') return false;
    const isRequest = from === node && label === late.label && n === late.n;
    return isRequest || (to === node && label.startsWith(`${late.label}.`));
  });
}

/**
 * Returns the `send` record of the message that `next` delivers, if the network held the message
 * back. The chain of causes then contains the message's release, but not its sending.
 */
function sentBefore(event: TraceRecord, next: EventWithNotes, messages: Messages): TraceRecord[] {
  const sending = isArrival(next.event) ? messages.sending(next.event) : undefined;
  return sending === undefined || sending.event === event.event ? [] : [sending];
}

/** Returns the arrival or loss of each sent message, unless the chain already includes it. */
function endsElsewhere(
  shown: readonly TraceRecord[],
  chain: readonly EventWithNotes[],
  messages: Messages,
): TraceRecord[] {
  return shown.flatMap((note) => {
    const end = note.kind === 'send' ? messages.end(note) : undefined;
    const isCovered = end === undefined || chain.some(({ event }) => event.event === end.event);
    return isCovered ? [] : [end];
  });
}
