/** Describes what a node did in the event in which a run has failed. */
import type { FailureDetails } from '../../definitions/judge/result.ts';
import { TICK_LABEL } from '../../../sim/machine/lab-invariant.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import { isNodeStart } from '../trace/run-index.ts';
import { localEventWords, messageName } from '../trace/event-words.ts';
import { isArrival, REPLY } from '../trace/messages.ts';
import type { Exchanges } from './exchanges.ts';
import { resultText, type Fact, type Past } from './fact.ts';

/** Returns the fact of the failing event, unless one of `facts` already shows that event. */
export function failingEventFacts(
  { event = -1, verdict, check, place, subject }: FailureDetails,
  past: Past,
  exchanges: Exchanges,
  facts: readonly Fact[],
): Fact[] {
  const { node = 'tester', timeUs = 0 } = place ?? {};
  const isCited = past.subject.events.includes(event) && !past.isStall;
  const record = past.events.get(event);
  const isShown = (fact: Fact): boolean =>
    fact.isCited === true && fact.timeUs === timeUs && fact.nodes.includes(node);
  if (!isCited || node === 'tester' || record === undefined || facts.some(isShown)) return [];
  const fact = { type: 'failure' as const, event, timeUs, nodes: [node], isCited };
  if (record.label === TICK_LABEL)
    return [{ ...fact, text: () => 'is unchanged, and only time has passed' }];
  // The event may be a timer of the test that has crashed the node.
  const isCrash = (one: TraceRecord): boolean =>
    one.event === event && one.kind === 'crash' && one.node === node;
  if (record.node !== node && past.records.some(isCrash))
    return [{ ...fact, text: () => 'crashes' }];
  // A failure may name a node whose data has been used in the event of another one.
  const actor = record.node ?? node;
  const trigger = exchanges.causeOf(event);
  // What has happened at an earlier time is a poor description of this event.
  const isNow = trigger !== undefined && trigger.timeUs === timeUs && !isNodeStart(trigger);
  const isThrown = check === 'uncaught error' && actor === node;
  // A node that only runs the check has no part in the failure.
  const hasActed = facts.some(({ nodes, sender }) => sender === actor || nodes.includes(actor));
  if (actor === 'tester' || (verdict !== 'crash' && !hasActed && !isNow)) return [];
  // A message of a hidden layer is no cause of other lines, but here it may be all that happened.
  const causeFor = (effectEvent: number, room: number): string =>
    (isNow && exchanges.causeText(trigger, room, effectEvent)) ||
    (isArrival(record) ? exchanges.causeText(record, room) : localEventWords(record));
  const cause = (room: number): string => causeFor(event, room);
  const own = { ...fact, nodes: [actor] };
  if (isThrown) return [{ ...own, cause, text: () => 'throws the error' }];
  if (subject?.['exitEvent'] === event) return [{ ...own, cause, text: () => 'exits' }];
  const sent = past.records.findLast(
    (one) => one.event === event && one.kind === 'send' && !past.isHidden(one.label),
  );
  if (sent === undefined) {
    // Without an effect, the line is the start of its event, and has to say why it is there.
    const remarks = (): string[] => ['the run ends in this event'];
    return [{ ...own, record, remarks, text: (room) => causeFor(trigger?.event ?? event, room) }];
  }
  const verb = sent.label.endsWith(REPLY) ? 'replies' : `sends ${messageName(sent.label)}`;
  const text = (room: number): string =>
    `${resultText(past, verb, sent.payload ?? {}, room)} to ${sent.to}`;
  return [{ ...own, cause, text }];
}
