/** The story of the last few events that led to a failure. */
import { TESTER } from '../run/scenario-tester.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import { hasNote, type RunEvent, type RunIndex } from './run-index.ts';

/** The search for causes that ran the user's code ends after this many events. */
const DEPTH_MAX = 40;

/** Each step back in the chain makes an event's code this much less interesting. */
const DISTANCE = 0.25;

/**
 * Returns the failing event and its nearest causes, or undefined if there is no such event.
 * @param hasThrown whether the failing event ended with an exception, right after its last step
 */
export function causesStory(
  index: RunIndex,
  failing: RunEvent | undefined,
  count: number,
  hasThrown: boolean,
): Draft | undefined {
  const hasCode = index.recording.events.length > 0;
  const candidates: Candidate[] = [];
  const paths = new Set<string>();
  let depth = 0;
  for (const event of index.causesOf(failing)) {
    if (candidates.length === count || depth++ === DEPTH_MAX) break;
    const { kind, label } = event.record;
    // Stop at a pause of the tester, at the client's previous operation, or after a restart.
    // Earlier events in the chain precede the failure, but do not cause it.
    const isPause = event.node === TESTER && kind === 'timer';
    const isEarlier =
      event.node === failing!.node && [event, failing!].every((one) => hasNote(one, 'completion'));
    if (candidates.length > 0 && (isPause || isEarlier || index.isRestart(candidates[0]!.event)))
      break;
    const path = kind === 'timer' ? `${event.node} ${label}` : index.pathOf(event);
    // A timer that renews itself would otherwise fill the story.
    if (paths.has(path) || (hasCode && event.steps.length === 0)) continue;
    if (event.node === TESTER && candidates.length > 0) continue;
    paths.add(path);
    const isLast = candidates.length === 0;
    // The tester's own code only detects the failure.
    const bonus = event.node === TESTER ? -3 : 1 - candidates.length * DISTANCE;
    const state = isLast ? index.stateBefore(event) : undefined;
    const last = hasThrown && event === failing ? event.steps.at(-1) : undefined;
    candidates.unshift({ event, state, bonus: (step) => bonus + 4 * Number(step === last) });
  }
  if (candidates.length === 0) return undefined;
  const request = requestOf(index, candidates.at(-1)!.event);
  if (request !== undefined && !candidates.some(({ event }) => event === request)) {
    candidates.push({ event: request, bonus: () => 1 });
    candidates.sort((a, b) => a.event.record.event - b.event.record.event);
  }
  return { kind: 'causes', title: 'The events that led to the failure', candidates };
}

/**
 * Returns the event that received the request to which an event is the reply. A replicated server
 * replies in a later event, whose causes are the messages of its log.
 */
function requestOf(index: RunIndex, { record: reply, node }: RunEvent): RunEvent | undefined {
  if (reply.kind !== 'answer' || !index.isClient(node)) return undefined;
  const isOwn = ({ record }: RunEvent): boolean =>
    record.event < reply.event && record.from === node && `${record.label}.reply` === reply.label;
  const requests = index.eventsOf(reply.from).filter(isOwn);
  // If the request before the last one may still be open, the reply can belong to either.
  const [previous, last] = [requests.at(-2)?.record.event, requests.at(-1)];
  const isAnswered = ({ record }: RunEvent): boolean =>
    record.label === reply.label &&
    record.from === reply.from &&
    record.event > previous! &&
    record.event < last!.record.event;
  return previous === undefined || index.eventsOf(node).some(isAnswered) ? last : undefined;
}
