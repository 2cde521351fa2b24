/**
 * Chooses the few recorded facts that concern a failure, as a model checker shows a counterexample.
 * It needs only the trace, and knows no protocol.
 */
import { groupBy } from '../../harness/group-by.ts';
import { partsOfSubject } from '../../harness/judge/subject.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { isEvent, topicOf, Trace, type Topic, type TraceRecord } from '../../sim/index.ts';
import { byName } from '../lists.ts';
import { Changes, type NodeState } from './changes.ts';
import type { Fact, Past } from './fact.ts';
import { faultFacts } from './faults.ts';
import { relatedData } from './mentions.ts';
import { Requests } from './requests.ts';
import { abbreviated } from './values.ts';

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

/** The state of the nodes that have the same one. */
export interface TimelineState {
  readonly nodes: readonly string[];
  readonly text: string;
}

export interface FailureTimeline {
  /** In the order of time. */
  readonly lines: readonly TimelineLine[];
  /** The number of faults before the failure that `lines` leaves out. */
  readonly omittedFaults: number;
  /** The state at the failure. The nodes that the failure is about come first. */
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

/** To limit memory, messages and timers are read only from this many of the last records. */
const RECENT_RECORDS = 200_000;
const TRANSIENT: ReadonlySet<Topic> = new Set(['network', 'timer']);

const LINES_MAX = 16;

/** Faults and states take at most these shares of the lines, unless nothing else needs them. */
const FAULT_SHARE = 1 / 3;
const STATE_SHARE = 1 / 4;

/** A long cause leaves this many characters to the text. */
const TEXT_MIN = 40;

export function failureTimeline(
  failure: TracedFailure,
  { lines: maxLines = 20, room = 86 }: TimelineSize = {},
): FailureTimeline {
  const past = pastOf(failure);
  const [changes, requests] = [new Changes(past), new Requests(past)];
  const changed = changes.facts((event) => requests.causeOf(event));
  const changingEvents = changes.events();
  const facts = [
    ...changed,
    ...requests.facts().filter(({ event }) => !changingEvents.has(event)),
    ...requests.operationFacts(failure.history ?? [], failure.result),
  ].toSorted(byTime);
  // A service without clients has no facts of its own, so those of the layer below are shown.
  if (facts.length === 0 && failure.focus !== undefined)
    return failureTimeline({ ...failure, focus: undefined }, { lines: maxLines, room });
  const faults = faultFacts(past).toSorted(byTime);
  const states = statesOf(changes.states, past.subject.nodes, room);
  const stateLines = Math.min(states.length, Math.floor(maxLines * STATE_SHARE));
  const lines = Math.min(LINES_MAX, maxLines - stateLines);
  const reserved = Math.min(faults.length, Math.floor(lines * FAULT_SHARE));
  const chosen = byRelevance(facts, failure.result.class === 'liveness').slice(0, lines - reserved);
  const chosenFaults = nearestFaults(faults, chosen).slice(0, lines - chosen.length);
  const shown = [...chosenFaults, ...chosen].toSorted(byTime);
  const nodesWidth = Math.max(5, ...shown.map(({ nodes }) => nodesText(nodes).length));
  return {
    lines: shown.map((fact) => {
      const { event, timeUs, nodes } = fact;
      const leftBy = (cause: string): number => room - nodesWidth - `  <- ${cause}`.length;
      const whole = fact.cause?.() ?? '';
      // A remark such as "(after 7 ms)" gives way to the text.
      const cause = leftBy(whole) < TEXT_MIN ? whole.replace(/ \(.*\)/, '') : whole;
      const left = cause === '' ? room - nodesWidth : leftBy(cause);
      return { event, timeUs, nodes, cause, text: fact.text(Math.max(left, TEXT_MIN)) };
    }),
    omittedFaults: faults.length - chosenFaults.length,
    states: states.slice(0, maxLines - shown.length),
    omittedNodes: states.slice(maxLines - shown.length).flatMap(({ nodes }) => nodes).length,
  };
}

/** Names the nodes of a line, or only the first if they are many. */
export function nodesText(nodes: readonly string[]): string {
  const all = nodes.join(' ');
  return all.length <= 11 || nodes.length === 1 ? all : `${nodes[0]} +${nodes.length - 1}`;
}

function pastOf({ result, trace, focus = {} }: TracedFailure): Past {
  const all = Trace.from(trace);
  const records: TraceRecord[] = [];
  let end = all.length;
  while (end > 0 && trace.numbers.event[end - 1]! > (result.event ?? Infinity)) end--;
  for (let i = 0; i < end; i++) {
    const record = all.at(i);
    if (i >= end - RECENT_RECORDS || !TRANSIENT.has(topicOf(record.kind))) records.push(record);
  }
  const named = { event: result.event ?? [], ...result.subject };
  const subject = partsOfSubject(named, new Set(records.map(({ node }) => node)));
  const { relatedFields = [] } = focus;
  // A number such as a version belongs to its key, and other keys have the same one by chance.
  const hasKey = subject.data.some(([name]) => name === 'key');
  const own = subject.data.filter(
    ([name, value]) => !hasKey || typeof value === 'string' || relatedFields.includes(name),
  );
  const related = relatedData(records, own, relatedFields);
  const isLower = (name: string): boolean => focus.lowerLayerNames?.test(name) === true;
  const isAboutLower = [...Object.keys(named), ...subject.fields].some(isLower);
  return {
    records,
    events: new Map(records.filter(isEvent).map((record) => [record.event, record])),
    subject: { ...subject, data: [...own, ...related] },
    isHidden: (name) => !isAboutLower && isLower(name),
  };
}

function byTime(a: Fact, b: Fact): number {
  return a.timeUs - b.timeUs || a.event - b.event;
}

/**
 * Orders facts by their claim to a line: those that the check cites, those about its subject,
 * losses, and then other changes. Within each group, the latest fact of every kind comes before the
 * second latest of any kind.
 * @param isStall true if the run made no progress, in which case its last requests matter too
 */
function byRelevance(facts: readonly Fact[], isStall: boolean): Fact[] {
  const own = facts.filter(({ isAboutSubject }) => isAboutSubject);
  const hasSubject = own.length > 0;
  const ownPlaces = new Set(own.flatMap(({ places = [] }) => places));
  const isOtherData = ({ places = [] }: Fact): boolean => places.every((one) => ownPlaces.has(one));
  const rankOf = (fact: Fact, later: number): number => {
    if (fact.isCited === true) return -1;
    if (fact.isAboutSubject === true) return later / 2;
    // Other data in the subject's own lists and files says nothing about the subject.
    if (fact.type === 'change' && hasSubject && (isOtherData(fact) || later > 1)) return Infinity;
    if (fact.type === 'change') return later + (fact.isLoss === true ? 1.25 : 1.75);
    if (fact.type === 'operation' && fact.isLoss === true) return isStall ? later : Infinity;
    if (isStall) return 1 + 2 * later;
    return hasSubject ? Infinity : 3 + later;
  };
  const kinds = groupBy(facts.toReversed(), ({ type, kind }) => `${type} ${kind}`);
  return [...kinds.values()]
    .flatMap((same) => same.map((fact, later) => ({ fact, rank: rankOf(fact, later) })))
    .filter(({ rank }) => rank < Infinity)
    .toSorted((a, b) => a.rank - b.rank || byTime(b.fact, a.fact))
    .map(({ fact }) => fact);
}

/** Puts outages first and single losses last, each by how closely a chosen fact follows them. */
function nearestFaults(faults: readonly Fact[], chosen: readonly Fact[]): Fact[] {
  const endUs = Math.max(0, faults.at(-1)?.timeUs ?? 0);
  const times = [...chosen.map(({ timeUs }) => timeUs), endUs];
  const gapOf = ({ timeUs }: Fact): number =>
    Math.min(...times.filter((us) => us >= timeUs)) - timeUs;
  const tierOf = ({ kind }: Fact): number => ['outage', 'fault', 'loss'].indexOf(kind);
  return faults.toSorted((a, b) => tierOf(a) - tierOf(b) || gapOf(a) - gapOf(b));
}

function statesOf(
  states: ReadonlyMap<string, NodeState>,
  first: readonly string[],
  room: number,
): TimelineState[] {
  const described = [...states]
    .toSorted(([a], [b]) => Number(first.includes(b)) - Number(first.includes(a)) || byName(a, b))
    .map(([node, state]) => ({ node, text: stateText(state, room) }))
    .filter(({ text }) => text !== '');
  return [...groupBy(described, ({ text }) => text)].map(([text, same]) => ({
    nodes: same.map(({ node }) => node),
    text,
  }));
}

/** Lists a node's fields. The longest values are abbreviated first, and then fields are counted. */
function stateText(state: NodeState, room: number): string {
  const entries = state.entries();
  const describe = (count: number, valueRoom: number): string =>
    [
      ...(state.isDown ? ['(down)'] : []),
      ...entries.slice(0, count).map(({ name, value, isOnDisk }, i) => {
        const place = isOnDisk && entries[i - 1]?.isOnDisk !== true ? 'disk: ' : '';
        return `${place}${name}=${abbreviated(value, valueRoom)}`;
      }),
      ...(count < entries.length ? [`(+${entries.length - count})`] : []),
    ].join(' ');
  let [count, valueRoom] = [Math.min(entries.length, room), room];
  while (valueRoom > room / 3 && describe(count, valueRoom).length > room) valueRoom -= 4;
  while (count > 1 && describe(count, valueRoom).length > room) count--;
  return describe(count, valueRoom);
}
