/** Finds the nodes, messages and state to which the first screen of a failure gives its room. */
import {
  countMentions,
  partsOfSubject,
  type SubjectEntry,
} from '../../../framework/definitions/judge/subject.ts';
import type { Flights } from './flights.ts';
import type { PlacedMoment } from './moments.ts';
import type { RunData } from './run-data.ts';

export interface Focus {
  /** The nodes that the check or its message names, and the ends of the numbered lines. */
  readonly nodes: ReadonlySet<string>;
  /** Maps the index of each message that a numbered line receives or answers to that number. */
  readonly numbers: ReadonlyMap<number, number>;
  /** The state fields that the check names. */
  readonly fields: readonly string[];
  /** The data that the check names, such as a key or a log index. */
  readonly data: readonly SubjectEntry[];
  /** The rows of spans that this data names, such as that of a shard. */
  readonly spanRows: readonly string[];
}

/** A check that names more nodes than this is about the cluster, and singles out none of them. */
const NAMED_NODES_MAX = 3;

/** Returns undefined if the run has no explanation of a failure. */
export function focusOf(
  data: RunData,
  flights: Flights,
  moments: readonly PlacedMoment[],
): Focus | undefined {
  const numbered = moments.filter(({ number }) => number !== undefined);
  if (numbered.length === 0) return undefined;
  const all = new Set(data.cluster.nodes.map(({ id }) => id));
  const subject = partsOfSubject(data.about.result.subject, all);
  const nodes = new Set(new Set(subject.nodes).size > NAMED_NODES_MAX ? [] : subject.nodes);
  const { reason = '' } = data.about.result;
  for (const id of all) if (countMentions(reason, id) > 0) nodes.add(id);
  const numbers = new Map<number, number>();
  for (const moment of numbered) {
    for (const node of [moment.nodes, moment.sender ?? []].flat()) nodes.add(node);
    for (const flight of messagesOf(moment, data, flights)) {
      const sent = flights.sent[flight]!;
      nodes.add(data.string(data.from[sent]!)).add(data.string(data.to[sent]!));
      if (!numbers.has(flight)) numbers.set(flight, moment.number!);
    }
  }
  return { nodes, numbers, fields: subject.fields, data: subject.data, spanRows: spanRowsOf(data) };
}

/** Returns the rows of spans that the failed check names, such as that of a shard. */
export function spanRowsOf({ about, cluster }: RunData): string[] {
  const subject = partsOfSubject(about.result.subject, new Set(cluster.nodes.map(({ id }) => id)));
  return [...new Set(about.spans.map(({ row }) => row))].filter((row) => namesRow(subject, row));
}

/** Returns the message that a line's node received or was sent, and its reply to that message. */
function messagesOf(moment: PlacedMoment, data: RunData, flights: Flights): number[] {
  const { event, record, nodes } = moment;
  const found: number[] = [];
  for (let i = record; data.event[i] === event; i++) {
    const ended = flights.endedBy(i);
    if (ended !== undefined && flights.sent[ended]! < record) found.push(ended);
    // The line of a lost message belongs to its receiver, but to the event of its sender.
    const isToNode = nodes[0] === data.string(data.to[i]!);
    if (isToNode || data.replyTo[i] === event) found.push(...flights.begunBy(i));
  }
  return found;
}

/** Returns true if a check's data names a row, such as `k0` or `shard 11`. */
export function namesRow({ data }: Pick<Focus, 'data'>, row: string): boolean {
  return data.some(([name, value]) => row === value || row === `${name} ${value}`);
}
