/** Says where the message that an event handles came from, and where a later reply to it did. */
import { Excerpts, type CitedStep } from '../../explain/code/excerpts.ts';
import { DependencyGraph } from '../../explain/code/graph.ts';
import { messageBuilder } from '../../explain/code/message-builder.ts';
import { isNodeStart } from '../../explain/trace/run-index.ts';
import { wholePast } from '../../explain/questions/whole-past.ts';
import { Exchanges } from '../../explain/timeline/exchanges.ts';
import { FAULT_KINDS } from '../../explain/timeline/faults.ts';
import { messageName } from '../../explain/trace/event-words.ts';
import { isArrival, REPLY } from '../../explain/trace/messages.ts';
import type { Excerpt } from '../../definitions/recording/explanation.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import type { Job } from '../../harness/job/job.ts';
import { Trace, type TraceRecord } from '../../../sim/index.ts';

export interface MessageOrigin {
  /** A sentence that names the event in which the message was sent. */
  readonly text: string;
  /** Undefined if no recorded statement is known to have built the message. */
  readonly excerpt: Excerpt | undefined;
  /** True for the reply that the event handles. */
  readonly isHandledReply?: boolean;
}

/** A message may have been built this many events before it was sent. */
const LEAD_EVENTS = 500;

const EARLIER_MAX = 2;

/** In a long run, an event's message and its later reply are sought within this many events. */
const NEARBY_EVENTS = 10_000;
const LONG_RECORDS = 200_000;

/** Returns what a replay must record to show some events, with the origins of their messages. */
export function recordingOfEvents(
  trace: Trace,
  [first, last]: readonly [number, number],
): Pick<Job, 'recordsFrom' | 'recordsEvents' | 'recordsSends'> {
  const sends = sendsAround(new Exchanges(wholePast(trace)), first);
  const events = [first, last, ...sends.map(({ event }) => event)];
  const recordsFrom = Math.min(...events) - LEAD_EVENTS;
  return { recordsFrom, recordsEvents: [recordsFrom, Math.max(...events)], recordsSends: true };
}

/** Returns the part of a trace that the view of some events reads, if the trace is much longer. */
export function traceAround(trace: Trace, [first, last]: readonly [number, number]): Trace {
  if (trace.length < LONG_RECORDS) return trace;
  const part = new Trace(trace.level);
  for (const record of trace) {
    if (record.event > last + NEARBY_EVENTS) break;
    // Faults and the starts of nodes are rare, and explain what happens to later messages.
    const isNearby = record.event >= first - NEARBY_EVENTS;
    if (isNearby || isNodeStart(record) || FAULT_KINDS.has(record.kind)) part.record(record);
  }
  return part;
}

/** Returns true if some events have a message or a timer of the layer that has these names. */
export function hasLayerEvent(
  trace: Trace,
  [first, last]: readonly [number, number],
  names: RegExp | undefined,
): boolean {
  for (let event = first; event <= last; event++) {
    const records = trace.of(event);
    if (records.length === 0) break;
    // A timer has no name, so what it sends or saves shows whose it is.
    const named = records[0]!.kind === 'timer' ? records : records.slice(0, 1);
    if (named.some(({ label }) => names?.test(label))) return true;
  }
  return false;
}

/** @param lowerNames matches the messages of the layer below the code, if there is one */
export function messageOrigins(
  exchanges: Exchanges,
  recording: Recording,
  event: number,
  lowerNames?: RegExp,
): MessageOrigin[] {
  const sends = sendsAround(exchanges, event);
  if (sends.length === 0) return [];
  const last = Math.max(event, sends.at(-1)!.event);
  const graph = new DependencyGraph(exchanges.past.records, recording, last);
  const excerpts = new Excerpts(graph);
  const isFolded =
    recording.foldedLayer !== undefined || graph.filesHandling(lowerNames).size === 0;
  return sends.map((send) => {
    const isReply = send.label.endsWith(REPLY);
    const name = isReply ? 'the reply' : messageName(send.label);
    const text = `${send.from} sent ${name} to ${send.to} in event ${send.event}.`;
    // Recorded code may have run just before such a message, but has not built it.
    const hasCode = graph.stepsOf(graph.index.at(send.event)).length > 0;
    if (isFolded && lowerNames !== undefined && (lowerNames.test(send.label) || !hasCode))
      return { text, excerpt: undefined };
    const builder = messageBuilder(graph, send);
    const cited =
      builder ??
      (send.event < event
        ? (fieldWriter(graph, send, event) ?? lastBefore(graph, send))
        : undefined);
    const isHandledReply = isReply && builder !== undefined && send.event < event;
    return { text, excerpt: cited && excerpts.of(cited), isHandledReply };
  });
}

/** Returns the last events with code in which a node has done the work that an event continues. */
export function earlierWork(exchanges: Exchanges, { events }: Recording, event: number): number[] {
  const { past } = exchanges;
  const first = exchanges.causeOf(event)?.event ?? event;
  const causes = new Set<number>();
  for (let at = event; at > first; causes.add(at)) at = past.events.get(at)!.cause;
  const withCode = events.map((one) => one.event).filter((one) => causes.has(one));
  return [...new Set(withCode)].slice(-EARLIER_MAX);
}

/** Returns the events of the tasks that an event has woken or started on its node. */
export function laterWork(trace: Trace, event: number): TraceRecord[] {
  const { node } = trace.of(event)[0] ?? {};
  const isTask = (one: TraceRecord): boolean =>
    (one.kind === 'wake' || one.kind === 'start') && !isNodeStart(one);
  return [...trace].filter(
    (one) => one.cause === event && one.event > event && one.node === node && isTask(one),
  );
}

/** Returns the sends of the message that led to an event, and of a reply in a later event. */
function sendsAround(exchanges: Exchanges, event: number): TraceRecord[] {
  const arrival = exchanges.causeOf(event);
  if (arrival === undefined || !isArrival(arrival)) return [];
  const reply = exchanges.of(arrival)?.reply;
  const sends = [
    exchanges.messages.sending(arrival),
    (reply?.event ?? 0) > event ? reply : undefined,
  ];
  return sends.filter((send) => send !== undefined);
}

/** Returns the sender's statement that has set the first value which an event reads from it. */
function fieldWriter(
  graph: DependencyGraph,
  { from }: TraceRecord,
  event: number,
): CitedStep | undefined {
  const step = graph
    .stepsOf(graph.index.at(event))
    .flatMap((reader) => reader.reads.map((read) => graph.sourceOf(reader, read)))
    .find((source) => source?.event.node === from);
  return step && { step, remark: 'set a value in the message' };
}

/** A library may send a message in an event of its own, in which no recorded code runs. */
function lastBefore(graph: DependencyGraph, { event, from }: TraceRecord): CitedStep | undefined {
  const sent = graph.index.at(event);
  const step = sent && graph.stepsOf(sent).length === 0 ? graph.triggerOf(sent) : undefined;
  if (step === undefined || step.event.node !== from) return undefined;
  // A library's periodic timer has the node's start as its cause, however long ago that was.
  const causes = graph.index.causesOf(sent, Infinity);
  if (isNodeStart(step.event.record) && causes.some(({ record }) => record.kind === 'timer'))
    return undefined;
  return { step, remark: 'ran last before the message was sent' };
}
