/** Finds the steps that a timeline omits or moves, although it must not. See `false-lines.ts`. */
import { partsOfSubject } from '../../definitions/judge/subject.ts';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import {
  failureTimeline,
  type FailureTimeline,
  type TimelineLine,
  type TracedFailure,
} from '../timeline/timeline.ts';

/** Checks one timeline of a run, by default the one that a report prints. */
export function hiddenSteps(
  run: TracedFailure,
  { lines, endUs }: FailureTimeline = failureTimeline(run),
): string[] {
  const records = Trace.from(run.trace).records.filter(({ timeUs }) => timeUs <= endUs);
  const byEvent = Map.groupBy(records, ({ event }) => event);
  const steps = lines.filter(({ isGap }) => isGap !== true);
  // A gap may omit requests of a cited operation if it says so, and a loop has its own count.
  const isExcused = lines.some((one) => one.isInLoop || (one.isGap && /cited/.test(one.text)));
  return [
    ...(isExcused ? [] : missingRequests(run, records, steps)),
    ...missingReplies(records, byEvent, steps),
    ...wrongMerges(byEvent, steps),
  ];
}

const eventsOf = ({ event, laterEvents = [] }: TimelineLine): number[] => [event, ...laterEvents];

const isRequestLine = ({ type }: TimelineLine): boolean => type === 'request';

/** Each request that a server has answered during a cited operation must have a line. */
function missingRequests(
  { history = [], result }: TracedFailure,
  records: readonly TraceRecord[],
  lines: readonly TimelineLine[],
): string[] {
  const { events } = partsOfSubject(result.subject, new Set());
  const shown = new Set(lines.filter(isRequestLine).flatMap(eventsOf));
  const calls = records.filter(({ kind }) => kind === 'invocation');
  return history.flatMap(({ id, client, event = -1, completedUs }) => {
    const isCited =
      events.includes(event) ||
      result.story?.some(({ who, timeUs }) => who === client && timeUs === completedUs);
    if (!isCited) return [];
    // The trace does not say to which of a client's concurrent operations a request belongs.
    const next = history.find((one) => one.client === client && one.id > id);
    const [start, end] = [calls[id]?.event ?? 0, calls[next?.id ?? -1]?.event ?? Infinity];
    const own = records.filter((one) => one.event >= start && one.event < Math.min(event, end));
    const sent = own.filter(({ kind, from }) => kind === 'send' && from === client);
    const answered = new Set(own.map(({ replyTo }) => replyTo));
    return own
      .filter((one) => one.kind === 'message' && one.from === client && answered.has(one.event))
      .filter((one) =>
        sent.some(({ to, label, n }) => to === one.to && label === one.label && n === one.n),
      )
      .filter((one) => !shown.has(one.event))
      .map((one) => `no line has a request of a cited operation: ${one.event} ${one.label}`);
  });
}

/** A request that is shown only as the cause of a change must have its reply on that line. */
function missingReplies(
  records: readonly TraceRecord[],
  byEvent: ReadonlyMap<number, TraceRecord[]>,
  lines: readonly TimelineLine[],
): string[] {
  const replies = Map.groupBy(records, ({ replyTo }) => replyTo);
  const shown = new Set(lines.filter(isRequestLine).flatMap(eventsOf));
  return lines.flatMap(({ type, event, cause, text }) => {
    if (type !== 'change' || !cause.startsWith('receives ') || shown.has(event)) return [];
    const [reply] = replies.get(event) ?? [];
    if (reply?.payload === undefined || JSON.stringify(reply.payload) === '{}') return [];
    if (byEvent.get(event)![0]!.kind !== 'message' || /; (later )?replies /.test(text)) return [];
    return `the reply is missing: ${event} ${cause}: ${text}`;
  });
}

/**
 * No line of one of the nodes that share a line may lie between their first steps, except for
 * another line about the same events.
 */
function wrongMerges(
  byEvent: ReadonlyMap<number, TraceRecord[]>,
  all: readonly TimelineLine[],
): string[] {
  const lines = all.filter(({ isInLoop }) => isInLoop !== true);
  const firstEventOf = (line: TimelineLine, id: string): number => {
    const isOwn = ({ kind, node, to }: TraceRecord): boolean =>
      isRequestLine(line) ? kind !== 'send' && to === id : node === id;
    const own = eventsOf(line).filter((event) => byEvent.get(event)?.some(isOwn));
    return own.length === 0 ? line.event : Math.min(...own);
  };
  return lines.flatMap((line, at) => {
    const { nodes, event, text } = line;
    if (nodes.length < 2) return [];
    const last = Math.max(...nodes.map((id) => firstEventOf(line, id)));
    const between = lines
      .slice(at + 1)
      .filter((one) => one.event < last && one.nodes.some((id) => nodes.includes(id)))
      .find((one) =>
        nodes.some(
          (id) => !one.nodes.includes(id) || firstEventOf(one, id) !== firstEventOf(line, id),
        ),
      );
    return between === undefined
      ? []
      : `merged across ${between.event}: ${event} ${nodes.join()} ${text}`;
  });
}
