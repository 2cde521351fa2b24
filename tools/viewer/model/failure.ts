import { hasTrait } from '../../../sim/faults/facts.ts';
import { countMentions, partsOfSubject } from '../../../framework/definitions/judge/subject.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import { slowFrom } from '../../../framework/explain/trace/messages.ts';
import { cutsOf } from '../../../framework/report/trace/cuts.ts';
import type { Flights } from './flights.ts';
import type { Operation, Operations } from './operations.ts';
import type { RunData } from './run-data.ts';

/** A fault or a client operation that takes part in a failure. */
export interface Cause {
  readonly kind: 'fault' | 'operation';
  readonly timeUs: number;
  readonly record: number;
  readonly text: string;
  /** True for a fault that affected a single message. */
  readonly isMessage?: boolean;
}

/** The operations that conflict in a failed run, and the faults that preceded the failure. */
export interface Failure {
  /** The conflicting operations and the most recent faults before the failure, in order of time. */
  readonly causes: readonly Cause[];
  /** The number of earlier faults that `causes` leaves out. */
  readonly omittedFaults: number;
  /** The indexes of the requests and replies of the conflicting operations. */
  readonly messages: ReadonlySet<number>;
  /** The IDs of the conflicting operations. */
  readonly operations: ReadonlySet<number>;
  /** The clients of the conflicting operations, and the nodes that the failure is about. */
  readonly nodes: ReadonlySet<string>;
}

interface Run {
  readonly data: RunData;
  readonly flights: Flights;
  readonly operations: Operations;
  readonly faults: readonly FaultSpan[];
}

/** The maximum number of faults to list for a failure. A minimized run rarely has more. */
const MAX_FAULTS = 8;
const MAX_OPERATIONS = 4;

const FATE_VERBS: Readonly<Record<string, string>> = {
  lost: 'was lost',
  duplicated: 'was duplicated',
  delayed: 'was delayed',
  delivered: 'was delayed',
  'in flight': 'was delayed',
  damaged: 'was damaged',
};

/**
 * Returns the operations and faults behind the failure at the trace record `violation`. No
 * operation is singled out, because the one at which the checker noticed a conflict is often not
 * the one that went wrong.
 */
export function failureOf(violation: number, run: Run): Failure {
  const { data, operations } = run;
  const { story = [], reason = '' } = data.about.result;
  const nodes = new Set(data.cluster.nodes.map(({ id }) => id));
  const parts = partsOfSubject(data.about.result.subject, nodes);
  const strings = parts.data.map(([, value]) => value).filter((value) => typeof value === 'string');
  const subject = new Set<unknown>([...parts.nodes, ...strings]);
  const [blame] = operations.blames;
  const named = story.flatMap(({ who, timeUs }) =>
    operations.all
      .filter(({ client, untilUs }) => client === who && untilUs === timeUs)
      .slice(0, 1),
  );
  const involved = [...(blame?.involved ?? []), blame?.culprit ?? -1];
  const found = [...named, ...involved.flatMap((id) => operations.get(id) ?? [])];
  // If the failure is about a client that has only one operation, it is about that operation.
  const implied = operations.clients
    .filter((id) => subject.has(id) && !found.some(({ client }) => client === id))
    .map((id) => operations.all.filter(({ client }) => client === id))
    .filter((own) => own.length === 1)
    .flat();
  const writers = writersOf(subject, operations, data.timeUs[violation] ?? 0);
  const conflicting = [...new Set([...writers, ...implied, ...found])];
  const listed = conflicting
    .slice(-MAX_OPERATIONS)
    .map(({ client, line, fromUs, text, result }): Cause => {
      const timeUs = line.completedUs ?? fromUs;
      const record = line.event === undefined ? data.firstAt(timeUs) : data.firstOf(line.event);
      return {
        kind: 'operation',
        timeUs,
        record,
        text: `${client}: ${text}${result && ` returns ${result}`}`,
      };
    });
  const faults = faultsBefore(violation, run);
  const mentioned = [...nodes].filter((id) => subject.has(id) || countMentions(reason, id) > 0);
  return {
    causes: [...faults.slice(-MAX_FAULTS), ...listed].toSorted((a, b) => a.record - b.record),
    omittedFaults: Math.max(0, faults.length - MAX_FAULTS),
    messages: new Set(conflicting.slice(-MAX_OPERATIONS).flatMap((each) => messagesOf(each, run))),
    operations: new Set(conflicting.map(({ id }) => id)),
    nodes: new Set([...mentioned, ...conflicting.map(({ client }) => client)]),
  };
}

/**
 * Returns the operations that wrote a value which the failure is about. A value that several
 * operations wrote identifies none of them.
 */
function writersOf(
  subject: ReadonlySet<unknown>,
  { all }: Operations,
  untilUs: number,
): Operation[] {
  const valueOf = ({ line }: Operation): unknown => (line.input as { value?: unknown })?.value;
  const writers = all.filter(
    (operation) => operation.fromUs <= untilUs && subject.has(valueOf(operation)),
  );
  return [...Map.groupBy(writers, valueOf).values()].filter((same) => same.length === 1).flat();
}

/** Returns the messages that an operation's client sent or was sent during the operation. */
function messagesOf({ client, fromUs, untilUs }: Operation, { data, flights }: Run): number[] {
  const [first, end] = flights.during(fromUs, untilUs);
  return Array.from({ length: Math.max(0, end - first) }, (_, i) => first + i).filter((i) => {
    const [sent, sentUs] = [flights.sent[i]!, flights.fromUs[i]!];
    const ends = [data.string(data.from[sent]!), data.string(data.to[sent]!)];
    return ends.includes(client) && sentUs >= fromUs && sentUs < untilUs;
  });
}

/** Returns the faults that started before a trace record, including faults of single messages. */
function faultsBefore(record: number, { data, flights, faults }: Run): Cause[] {
  const untilUs = data.timeUs[record] ?? 0;
  const causes = faults
    .filter(({ fromUs }) => fromUs <= untilUs)
    .map((fault): Cause => {
      const { fromUs: timeUs } = fault;
      return { kind: 'fault', timeUs, record: data.firstAt(timeUs), text: fault.text };
    });
  const cuts = cutsOf(faults);
  const crashes = faults.filter(({ action }) => hasTrait(action.kind, 'crashes'));
  const slowdowns = faults.filter(({ action }) => hasTrait(action.kind, 'slows'));
  const isLate = lateMessages(data, flights);
  const repeats = new Map<string, Cause[]>();
  for (let i = 0; i < flights.length && flights.sent[i]! <= record; i++) {
    const fate = flights.fateOf(i);
    const verb = FATE_VERBS[fate];
    if (verb === undefined || (verb === 'was delayed' && !isLate(i))) continue;
    const sent = flights.sent[i]!;
    const [from, to] = [data.string(data.from[sent]!), data.string(data.to[sent]!)];
    const overlaps = (fault: FaultSpan): boolean =>
      fault.fromUs <= flights.untilUs[i]! && fault.untilUs >= flights.fromUs[i]!;
    const touches = ({ nodes }: FaultSpan): boolean => nodes.has(to) || nodes.has(from);
    // Skip a message that was lost or delayed because of a partition or cut link. That fault is
    // already in the list.
    if (cuts.some((cut) => overlaps(cut.fault) && cut.blocks(from, to))) continue;
    const type = data.string(data.label[sent]!);
    const cutsType = ({ action }: FaultSpan): boolean =>
      action.kind === 'cut' && action.types?.includes(type) === true;
    if (fate === 'lost' && faults.some((fault) => cutsType(fault) && overlaps(fault))) continue;
    if (verb === 'was delayed' && slowdowns.some((fault) => overlaps(fault) && touches(fault)))
      continue;
    // Do not list an undelivered reply as a fault. Its caller may just have stopped waiting.
    if (flights.ended[i]! < 0 && type.endsWith('.reply')) continue;
    if (crashes.some((crash) => overlaps(crash) && touches(crash))) continue;
    const label = data.labelOf(sent) || type;
    const text = `“${label}” from ${from} to ${to} ${verb}`;
    const timeUs = flights.fromUs[i]!;
    if (!repeats.has(text)) repeats.set(text, []);
    repeats.get(text)!.push({ kind: 'fault', timeUs, record: sent, text, isMessage: true });
  }
  for (const [text, same] of repeats) {
    causes.push({ ...same[0]!, text: same.length > 1 ? `${text} (${same.length} times)` : text });
  }
  return causes.toSorted((a, b) => a.record - b.record);
}

/**
 * Returns a function that tests whether a message took much longer than the others between the same
 * two nodes. A message between distant regions is slow, but no fault has delayed it.
 */
function lateMessages(data: RunData, flights: Flights): (flight: number) => boolean {
  const tookUs = (i: number): number => flights.untilUs[i]! - flights.fromUs[i]!;
  const linkOf = (i: number): string => {
    const [from, to] = [data.from[flights.sent[i]!]!, data.to[flights.sent[i]!]!];
    return `${Math.min(from, to)} ${Math.max(from, to)}`;
  };
  const arrived = [...flights.sent.keys()].filter((i) =>
    /delivered|delayed/.test(flights.fateOf(i)),
  );
  const limits = new Map(
    [...Map.groupBy(arrived, linkOf)]
      .filter(([, same]) => same.length > 1)
      .map(([link, same]) => [link, slowFrom(same.map(tookUs))]),
  );
  // If a link has too few messages for a comparison, use the message's `delayed` status instead.
  // That status comes from comparing its latency with those of all messages of the same type.
  return (i) =>
    tookUs(i) >= (limits.get(linkOf(i)) ?? (flights.fateOf(i) === 'delayed' ? 0 : Infinity));
}
