/**
 * Chooses the few recorded facts that concern a failure, as a model checker shows a counterexample.
 * It needs only the trace, and knows no protocol.
 */
import type { HistoryLine } from '../../harness/define/history.ts';
import { partsOfSubject } from '../../harness/judge/subject.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { isEvent, topicOf, Trace, type Topic, type TraceRecord } from '../../sim/index.ts';
import { Changes } from './changes.ts';
import { Exchanges } from './exchanges.ts';
import { byTime, timeText, type Fact, type Past } from './fact.ts';
import { faultFacts } from './faults.ts';
import { distinctiveData, mentionsIn, relatedData } from './mentions.ts';
import { operationsOf } from './operations.ts';
import { outputFacts } from './output.ts';
import { byRelevance, nearestFaults } from './relevance.ts';
import { requestFacts } from './requests.ts';
import { statesOf, type TimelineState } from './states.ts';
import { valueText } from '../../harness/value-text.ts';

export interface TimelineLine {
  /** The number of the event in the trace, or 0 if it is unknown. */
  readonly event: number;
  readonly timeUs: number;
  /** Empty for a fault. */
  readonly nodes: readonly string[];
  readonly text: string;
  /** The message, timer or restart that led to the line, or `''`. */
  readonly cause: string;
}

export type { TimelineState };

export interface FailureTimeline {
  /** In the order of time. */
  readonly lines: readonly TimelineLine[];
  /** The number of faults before the failure that `lines` leaves out. */
  readonly omittedFaults: number;
  /** The time of the failure, and of `states`, in µs. */
  readonly endUs: number;
  /** The nodes that the failure is about come first. */
  readonly states: readonly TimelineState[];
  /** The number of nodes whose state is left out. */
  readonly omittedNodes: number;
}

/** A failed run with its trace. */
export type TracedFailure = Pick<JobReport, 'result' | 'trace' | 'focus'> &
  Partial<Pick<JobReport, 'history'>>;

export interface TimelineSize {
  /** The maximum number of lines and states together. Default: 20. */
  readonly lines?: number | undefined;
  /** The number of characters for the nodes, the text and the cause of a line. Default: 86. */
  readonly room?: number | undefined;
}

/** To limit memory, messages and timers are read only from this many records before the failure. */
const RECENT_RECORDS = 200_000;
const TRANSIENT: ReadonlySet<Topic> = new Set(['network', 'timer']);

const LINES_MAX = 16;

/** The shares of the lines that faults and states can claim. */
const FAULT_SHARE = 1 / 3;
const STATE_SHARE = 1 / 4;

/** A long cause leaves this many characters to the text. */
const TEXT_MIN = 40;

/** A check fails in the handling of a message if that arrived at most this long ago, in µs. */
const HANDLING_US = 50_000;

/** Separates the text of a line from its cause. */
export const ARROW = '  <- ';

export function failureTimeline(
  failure: TracedFailure,
  { lines: maxLines = 20, room = 86 }: TimelineSize = {},
): FailureTimeline {
  const past = pastOf(failure);
  const changes = new Changes(past);
  const faults = faultFacts(past)
    .filter(({ event }) => event <= past.lastEvent)
    .toSorted(byTime);
  const facts = byRelevance(factsOf(failure, past, changes), faults, past);
  // A service without clients has no facts of its own, so those of the layer below are shown.
  if (facts.length === 0 && failure.focus !== undefined)
    return failureTimeline({ ...failure, focus: undefined }, { lines: maxLines, room });
  const best = facts.slice(0, LINES_MAX);
  const stateLines = Math.min(
    statesOf(past, changes.states, best, room).length,
    Math.floor(maxLines * STATE_SHARE),
  );
  const textRoom = room - Math.max(5, ...best.map(({ nodes }) => nodesText(nodes).length));
  const lines = new Map<Fact, TimelineLine>();
  let left = Math.min(LINES_MAX, maxLines - stateLines);
  const take = (candidates: readonly Fact[], reserved: number): void => {
    for (const fact of candidates) {
      const line = lineOf(fact, textRoom);
      const length = line.text.length + (line.cause === '' ? 0 : (ARROW + line.cause).length);
      const height = length > textRoom && fact.type !== 'fault' ? 2 : 1;
      if (height > left - reserved) break;
      lines.set(fact, line);
      left -= height;
    }
  };
  const faultLines = Math.min(faults.length, Math.floor(left * FAULT_SHARE));
  take(best, faultLines);
  const chosen = [...lines.keys()];
  take(nearestFaults(faults, chosen).slice(0, Math.max(faultLines, chosen.length)), 0);
  const states = statesOf(past, changes.states, chosen, room);
  const shown = [...lines.keys()].toSorted(
    (a, b) => byTime(a, b) || orderOf(a, past) - orderOf(b, past),
  );
  const stateCount = maxLines - Math.min(LINES_MAX, maxLines - stateLines) + left;
  return {
    lines: shown.map((fact, i) => {
      const above = shown[i - 1];
      const isCauseAbove =
        above?.type === 'request' && above.event === fact.event && above.nodes[0] === fact.nodes[0];
      const line = withReplyTime(lines.get(fact)!, fact, shown[i + 1], textRoom);
      return { ...line, ...(isCauseAbove && fact.type === 'change' && { cause: '' }) };
    }),
    omittedFaults: faults.length - (lines.size - chosen.length),
    endUs: past.records.at(-1)?.timeUs ?? 0,
    states: states.slice(0, stateCount),
    omittedNodes: states.slice(stateCount).flatMap(({ nodes }) => nodes).length,
  };
}

/** Orders the facts of one event. A client's operation returns before it calls the next one. */
function orderOf({ record, isLoss }: Fact, { records }: Past): number {
  const position = record === undefined ? -1 : records.lastIndexOf(record);
  return position === -1 ? records.length + Number(isLoss === true) : position;
}

/** Returns the changes, requests and operations of a run, in the order of time. */
function factsOf({ history = [], result }: TracedFailure, past: Past, changes: Changes): Fact[] {
  const exchanges = new Exchanges(past);
  const operations = operationsOf(past, history, result, exchanges);
  const cited = (past.isStall ? [] : past.subject.events).flatMap((event) => {
    const [cause, timeUs = 0] = [exchanges.causeOf(event), past.events.get(event)?.timeUs];
    return cause === undefined || timeUs - cause.timeUs > HANDLING_US ? [] : [exchanges.of(cause)];
  });
  // The line of a change has its request as the cause, but lacks the request's reply.
  const changing = changes.events().map((event) => exchanges.causeOf(event));
  const covered = changing.filter((cause) => exchanges.of(cause)?.request === cause);
  return [
    ...changes.facts(exchanges, operations.attempts),
    ...operations.facts,
    ...outputFacts(past, result.reason),
    ...requestFacts(past, exchanges, {
      cited: new Set(cited),
      attempts: operations.attempts,
      files: changes.filesOfSubject(),
      covered: new Set([...operations.covered, ...covered.map((cause) => exchanges.of(cause))]),
    }),
  ].toSorted(byTime);
}

/** The text gets its room first. A cited fact gets a second line if that shows it whole. */
function lineOf(fact: Fact, room: number): TimelineLine {
  const { event, timeUs, nodes } = fact;
  const brief = fact.cause?.(0) ?? '';
  const left = Math.max(TEXT_MIN, brief === '' ? room : room - (ARROW + brief).length);
  const whole = fact.isCited === true ? fact.text(left + room - TEXT_MIN / 2) : '…';
  const text = whole.includes('…') ? fact.text(left) : whole;
  const cause = fact.cause?.(room - text.length - ARROW.length) ?? '';
  return { event, timeUs, nodes, text, cause };
}

/** Adds the time of a request's reply to its line, if the next line precedes that reply. */
function withReplyTime(
  line: TimelineLine,
  fact: Fact,
  next: Fact | undefined,
  room: number,
): TimelineLine {
  const { repliedUs = 0, timeUs } = fact;
  if (next === undefined || next.timeUs >= repliedUs || repliedUs - timeUs < 1000) return line;
  const cause = `${line.cause}, replied at ${timeText(repliedUs)}`;
  const hasTwoLines = (line.text + ARROW + line.cause).length > room;
  return hasTwoLines ? { ...line, cause } : lineOf({ ...fact, cause: () => cause }, room);
}

/** Names the nodes of a line, or only the first if they are many. */
export function nodesText(nodes: readonly string[]): string {
  const all = nodes.join(' ');
  return all.length <= 11 || nodes.length === 1 ? all : `${nodes[0]} +${nodes.length - 1}`;
}

function pastOf({ result, trace, history = [], focus = {} }: TracedFailure): Past {
  const all = Trace.from(trace);
  const records: TraceRecord[] = [];
  let end = all.length;
  // A check of the history may cite operations that return after the one that fails.
  const toldUs = Math.max(-1, ...(result.story ?? []).map(({ timeUs }) => timeUs));
  const { event: numbers, timeUs: times } = trace.numbers;
  while (end > 0 && numbers[end - 1]! > (result.event ?? Infinity) && times[end - 1]! > toldUs)
    end--;
  // A check may fail long after the event that it is about.
  const citedEvent = Math.max(...[result.subject?.['event'] ?? []].flat().map(Number));
  const citedEnd = numbers.findLastIndex((event) => event <= citedEvent) + 1;
  for (let i = 0; i < end; i++) {
    const record = all.at(i);
    const isRecent = i >= (i < citedEnd ? citedEnd : end) - RECENT_RECORDS;
    if (isRecent || !TRANSIENT.has(topicOf(record.kind))) records.push(record);
  }
  const named = { event: result.event ?? [], ...result.subject };
  const subject = partsOfSubject(named, new Set(records.map(({ node }) => node)));
  const { relatedFields = [] } = focus;
  const own = distinctiveData(subject.data, relatedFields);
  const data = [...own, ...relatedData(records, own, relatedFields)];
  // An operation that has returned too late, or with too old a value, has not stalled.
  const hasReturned = (line: HistoryLine): boolean => line.event === citedEvent;
  const isStall = result.class === 'liveness' && !history.some(hasReturned);
  const isLower = (name: string): boolean => focus.lowerLayerNames?.test(name) === true;
  const isAboutLower = [...Object.keys(named), ...subject.fields].some(isLower);
  const isHidden = (name: string): boolean => !isAboutLower && isLower(name);
  const weigh = (name: string, part: unknown): number =>
    isHidden(name) ? -1 : mentionsIn(data, part, name).length + Number(name === 'key');
  return {
    records,
    events: new Map(records.filter(isEvent).map((record) => [record.event, record])),
    subject: { ...subject, data },
    isStall,
    relatedFields,
    operationNames: focus.operationNames ?? {},
    lastEvent:
      isStall || toldUs >= 0 || subject.events.length === 0
        ? Infinity
        : Math.max(...subject.events),
    isHidden,
    quote: (value, room) => valueText(value, room, weigh),
  };
}
