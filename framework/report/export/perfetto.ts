import { topicOf, type Trace, type TraceRecord } from '../../../sim/index.ts';
import { operationName } from '../../definitions/define/latency.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { byName } from '../../common/lists.ts';
import { fieldsText } from '../../common/value-text.ts';
import { faultSpans } from '../../explain/trace/fault-spans.ts';
import { toJson } from '../json.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { NodeStatuses } from '../trace/statuses.ts';
import { MessageSpans } from './message-spans.ts';
import { instants, nodesOf, type EventGroup } from '../trace/event-groups.ts';
import type { Place, TraceEvent } from './trace-event.ts';

/** The process ID for faults and other events that belong to no node. */
const WORLD = 1;
/** Each node is exported as a process. This thread has the slices of its events. */
const THREAD = 1;
/**
 * The thread for a node's instants. Perfetto attaches an arrow to whatever started last on a
 * thread, so an instant among the slices would take the arrows of its event.
 */
const NOTES_THREAD = 2;

const VALUE_ROOM = 60;

/**
 * Number of subdivisions of a microsecond. A power of two keeps floating-point sums exact, so that
 * viewers do not see adjacent slices as overlapping.
 */
const PARTS = 1024;

/** The parts between adjacent slices. Perfetto rounds a start and a length separately to 1 ns. */
const GAP_PARTS = 2;

/** The input of {@link perfettoJson}. */
export interface RecordedRun {
  readonly trace: Trace;
  readonly history: readonly HistoryLine[];
  readonly result: Pick<RunResult, 'scenario' | 'seed' | 'digest'>;
}

/**
 * Exports a run in the JSON trace event format of Perfetto (ui.perfetto.dev) and chrome://tracing.
 * Each node is a process whose events are slices. Messages are spans and arrows. Client operations,
 * faults and downtime are spans, and node state is shown as counters and instants. The field
 * `event` of a slice is the number that `replay --why` takes.
 */
export function* perfettoJson(run: RecordedRun): Generator<string, undefined> {
  const { scenario, seed, digest } = run.result;
  const head = { displayTimeUnit: 'ms', otherData: { scenario, seed, digest } };
  yield `${toJson(head).slice(0, -1)},"traceEvents":[\n`;
  let gap = '';
  for (const event of traceEvents(run)) {
    yield gap + toJson(event);
    gap = ',\n';
  }
  yield '\n]}\n';
}

/** Yields the trace events of a run. */
export function* traceEvents({ trace, history }: RecordedRun): Generator<TraceEvent, undefined> {
  const nodes = new Set([...nodesOf(trace), ...history.map(({ client }) => client)]);
  const places = new Map([...nodes].toSorted(byName).map((node, i) => [node, i + 2]));
  const endUs = trace.length === 0 ? 0 : trace.at(trace.length - 1).timeUs + 1;
  yield* names(places);
  yield* faults(trace, endUs);
  const writer = new RunWriter(places);
  for (const instant of instants(trace)) yield* writer.instant(instant);
  yield* writer.end(endUs);
  yield* operations(history, places, endUs);
}

function* names(places: ReadonlyMap<string, number>): Generator<TraceEvent, undefined> {
  for (const [name, pid] of [['the world', WORLD] as const, ...places]) {
    const at = { ph: 'M', ts: 0, pid, tid: THREAD } as const;
    yield { ...at, name: 'process_name', args: { name } };
    yield { ...at, name: 'process_sort_index', args: { sort_index: pid } };
    yield { ...at, name: 'thread_name', args: { name: 'events' } };
    yield { ...at, tid: NOTES_THREAD, name: 'thread_name', args: { name: 'notes' } };
  }
}

function* faults(trace: Trace, endUs: number): Generator<TraceEvent, undefined> {
  for (const [i, { id, text, fromUs, untilUs }] of faultSpans(trace).entries()) {
    const name = `${id}: ${text}`;
    const span = { cat: 'fault', id: `f${i}`, name, pid: WORLD, tid: THREAD } as const;
    yield { ...span, ph: 'b', ts: fromUs };
    yield { ...span, ph: 'e', ts: Math.min(untilUs, endUs), args: { lifted: untilUs <= endUs } };
  }
}

function* operations(
  history: readonly HistoryLine[],
  places: ReadonlyMap<string, number>,
  endUs: number,
): Generator<TraceEvent, undefined> {
  for (const { id, client, status, input, output, invokedUs, completedUs } of history) {
    const pid = places.get(client) ?? WORLD;
    const name = operationName(input);
    const span = { cat: 'operation', id: `o${id}`, name, pid, tid: THREAD } as const;
    yield {
      ...span,
      ph: 'b',
      ts: invokedUs,
      args: { client, input: fieldsText(input, VALUE_ROOM) },
    };
    const result = { status, output: fieldsText(output, VALUE_ROOM) };
    yield { ...span, ph: 'e', ts: completedUs ?? endUs, args: result };
  }
}

/** Converts a trace to trace events, one instant at a time. */
class RunWriter {
  private readonly places: ReadonlyMap<string, number>;
  private readonly messages = new MessageSpans();
  private readonly statuses = new NodeStatuses();
  /** The current outage of each node that is down or paused. */
  private readonly outages = new Map<string, { name: string; id: string; sinceUs: number }>();
  private outageCount = 0;

  constructor(places: ReadonlyMap<string, number>) {
    this.places = places;
  }

  /**
   * Converts the events of one instant. They split the microsecond evenly, so that their slices do
   * not overlap, and a message without latency still arrives after it was sent.
   */
  *instant(groups: readonly EventGroup[]): Generator<TraceEvent, undefined> {
    const count = groups.length;
    for (const [i, group] of groups.entries()) {
      const { event } = group;
      const { timeUs } = (event ?? group.notes[0]) as TraceRecord;
      const pid = event === undefined ? WORLD : this.pidOf(event);
      const from = Math.floor((i * PARTS) / count);
      const end = Math.floor(((i + 1) * PARTS) / count);
      const place = { pid, ts: timeUs + from / PARTS };
      const parts = count === 1 ? PARTS : Math.max(0, end - from - GAP_PARTS);
      if (event !== undefined) yield slice(event, place, parts / PARTS);
      yield* this.inside(group, place);
    }
  }

  /** Ends the spans that are still open when the trace ends. */
  *end(endUs: number): Generator<TraceEvent, undefined> {
    yield* this.messages.events(endUs);
    for (const node of [...this.outages.keys()]) yield* this.outageEnds(node, endUs);
  }

  private *inside(group: EventGroup, place: Place): Generator<TraceEvent, undefined> {
    this.messages.add(group, place);
    for (const note of group.notes) {
      if (note.kind === 'state') yield* this.shows(note, place);
      else if (note.kind !== 'send') yield* this.happens(note, place);
    }
  }

  private *happens(note: TraceRecord, place: Place): Generator<TraceEvent, undefined> {
    const { kind, node = '', timeUs } = note;
    const status = this.statuses.apply(node, kind);
    if (status !== undefined) yield* this.outageEnds(node, timeUs);
    if (status !== undefined && status !== 'up') {
      // Perfetto shows the spans of all nodes together, so a span must say whose it is.
      const name = `${node} ${status}`;
      this.outages.set(node, { name, id: `d${this.outageCount++}`, sinceUs: timeUs });
    }
    if (topicOf(kind) === 'network' || topicOf(kind) === 'client') return;
    yield marker(wordsOf(note), topicOf(kind), { pid: this.pidOf(note), ts: place.ts });
  }

  private *outageEnds(node: string, atUs: number): Generator<TraceEvent, undefined> {
    const outage = this.outages.get(node);
    if (outage === undefined) return;
    this.outages.delete(node);
    const { name, id, sinceUs } = outage;
    const pid = this.places.get(node) ?? WORLD;
    const span = { cat: 'outage', id, name, pid, tid: THREAD } as const;
    yield { ...span, ph: 'b', ts: sinceUs };
    yield { ...span, ph: 'e', ts: atUs };
  }

  private *shows(note: TraceRecord, { ts }: Place): Generator<TraceEvent, undefined> {
    const pid = this.pidOf(note);
    for (const [name, value] of Object.entries(note.payload ?? {})) {
      if (Number.isFinite(value)) {
        yield { ph: 'C', name, ts, pid, tid: THREAD, args: { [name]: value } };
      } else {
        yield marker(`${name} = ${fieldsText(value, VALUE_ROOM)}`, 'state', { pid, ts });
      }
    }
  }

  private pidOf({ node }: TraceRecord): number {
    return (node === undefined ? undefined : this.places.get(node)) ?? WORLD;
  }
}

function marker(name: string, cat: string, { pid, ts }: Place): TraceEvent {
  return { ph: 'i', s: 't', name, cat, ts, pid, tid: NOTES_THREAD };
}

function slice(event: TraceRecord, { pid, ts }: Place, dur: number): TraceEvent {
  const { kind, label, event: number, cause, incarnation: life, from } = event;
  const isFailure = kind === 'answer' && from === undefined;
  const name = isFailure ? `${label} failed` : label === '' ? kind : label;
  const args = { event: number, cause, life, what: wordsOf(event) };
  return { ph: 'X', name, cat: topicOf(kind), ts, dur, pid, tid: THREAD, args };
}
