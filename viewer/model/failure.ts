import type { FaultSpan } from '../../report/trace/fault-spans.ts';
import { cutsOf } from './cuts.ts';
import type { Flights } from './flights.ts';
import { operationText, type Operations } from './operations.ts';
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
  /** The operations and the last faults, in order of time. */
  readonly causes: readonly Cause[];
  /** The number of earlier faults that `causes` leaves out. */
  readonly omittedFaults: number;
  /** The IDs of the conflicting operations. */
  readonly operations: ReadonlySet<number>;
  /** The clients of those operations, and the nodes that the failure's message names. */
  readonly nodes: ReadonlySet<string>;
}

interface Run {
  readonly data: RunData;
  readonly flights: Flights;
  readonly operations: Operations;
  readonly faults: readonly FaultSpan[];
}

/** The maximum number of faults to list. A shrunk run rarely has more. */
const MAX_FAULTS = 8;
const MAX_OPERATIONS = 4;

const FATE_VERBS: Readonly<Record<string, string>> = {
  lost: 'was lost',
  duplicated: 'was duplicated',
  delayed: 'was delayed',
  damaged: 'was corrupted',
};

/**
 * Explains the failure at a record. A checker reports the operation at which it noticed the
 * conflict, whose client is often innocent, so all operations that it names are treated alike.
 */
export function failureOf(violation: number, run: Run): Failure {
  const { data, operations } = run;
  const { reason = '', story = [] } = data.about.result;
  const [blame] = operations.blames;
  const named = story.flatMap(({ who, timeUs }) =>
    operations.all
      .filter(({ client, untilUs }) => client === who && untilUs === timeUs)
      .slice(0, 1),
  );
  const involved = [...(blame?.involved ?? []), blame?.culprit ?? -1];
  const conflicting = [
    ...new Set([...named, ...involved.flatMap((id) => operations.get(id) ?? [])]),
  ];
  const listed = conflicting.slice(-MAX_OPERATIONS).map(({ client, line, fromUs }): Cause => {
    const timeUs = line.completedUs ?? fromUs;
    const record = line.event === undefined ? data.firstAt(timeUs) : data.firstOf(line.event);
    const [input, output] = [operationText(line.input), operationText(line.output)];
    return {
      kind: 'operation',
      timeUs,
      record,
      text: `${client}: ${input}${output && ` → ${output}`}`,
    };
  });
  const faults = faultsBefore(violation, run);
  const words = new Set(reason.match(/\w+(?:[.-]\w+)*/g));
  const mentioned = data.cluster.nodes.map(({ id }) => id).filter((id) => words.has(id));
  return {
    causes: [...faults.slice(-MAX_FAULTS), ...listed].toSorted((a, b) => a.record - b.record),
    omittedFaults: Math.max(0, faults.length - MAX_FAULTS),
    operations: new Set(conflicting.map(({ id }) => id)),
    nodes: new Set([...mentioned, ...conflicting.map(({ client }) => client)]),
  };
}

/** Returns the faults that started before a trace record, including faults of single messages. */
function faultsBefore(record: number, { data, flights, faults }: Run): Cause[] {
  const untilUs = data.timeUs[record] ?? 0;
  const causes = faults
    .filter(({ fromUs }) => fromUs <= untilUs)
    .map(({ fromUs: timeUs, text }): Cause => {
      return { kind: 'fault', timeUs, record: data.firstAt(timeUs), text };
    });
  const cuts = cutsOf(faults);
  const crashes = faults.filter(({ text }) => text.startsWith('crash'));
  for (let i = 0; i < flights.length && flights.sent[i]! <= record; i++) {
    const verb = FATE_VERBS[flights.fateOf(i)];
    if (verb === undefined) continue;
    const sent = flights.sent[i]!;
    const [from, to] = [data.string(data.from[sent]!), data.string(data.to[sent]!)];
    const overlaps = (fault: FaultSpan): boolean =>
      fault.fromUs <= flights.untilUs[i]! && fault.untilUs >= flights.fromUs[i]!;
    // Skip a message that was lost to a partition or a crash, because that fault is the cause.
    if (cuts.some((cut) => overlaps(cut.fault) && cut.blocks(from, to))) continue;
    if (crashes.some((crash) => overlaps(crash) && (crash.nodes.has(to) || crash.nodes.has(from))))
      continue;
    const label = data.labelOf(sent) || data.string(data.label[sent]!);
    const text = `“${label}” from ${from} to ${to} ${verb}`;
    causes.push({ kind: 'fault', timeUs: flights.fromUs[i]!, record: sent, text, isMessage: true });
  }
  return causes.toSorted((a, b) => a.record - b.record);
}
