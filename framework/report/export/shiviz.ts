import { isEvent, type Trace, type TraceRecord } from '../../../sim/index.ts';
import { byName } from '../../common/lists.ts';
import { messageOf } from '../../explain/trace/messages.ts';
import { milliseconds } from '../text/gutter.ts';
import { clean, cut } from '../fold.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { SHIVIZ_REGEXP } from './shiviz-regexp.ts';
import { eventGroups, nodesOf, type EventGroup } from '../trace/event-groups.ts';

/** Maximum length of an event's description, in columns. */
const TEXT = 160;

/** The kinds of record that stop or resume a node. Each is exported as an event of that node. */
const EXTERNAL_KINDS: ReadonlySet<TraceRecord['kind']> = new Set([
  'crash',
  'restart',
  'pause',
  'resume',
]);

/** A vector clock (Fidge 1988, Mattern 1989), with one counter of exported events per node. */
type Clock = Uint32Array;

/**
 * Exports a trace for ShiViz, with a vector clock for every event. An event happens before another
 * if it is earlier on the same node, sent its message or scheduled it, or by a chain of these.
 */
export function* shivizText(trace: Trace): Generator<string, undefined> {
  // The second line is ShiViz's delimiter between runs. It is empty, because there is one run.
  yield `${SHIVIZ_REGEXP}\n\n`;
  const clocks = new VectorClocks(trace);
  for (const group of eventGroups(trace)) yield* linesOf(group, clocks);
}

function* linesOf(group: EventGroup, clocks: VectorClocks): Generator<string, undefined> {
  const { event, notes } = group;
  clocks.begin(event);
  if (event?.node !== undefined) {
    const own = notes.filter(({ kind }) => !EXTERNAL_KINDS.has(kind));
    yield line(event, event.node, [event, ...own], clocks);
  }
  for (const note of notes) {
    if (note.kind === 'send') clocks.sends(note);
    if (!EXTERNAL_KINDS.has(note.kind) || note.node === undefined) continue;
    clocks.reaches(note.node);
    yield line(note, note.node, [note], clocks);
  }
  const isHeld = notes.some(({ kind }) => kind === 'held');
  if (event !== undefined && !isHeld) clocks.arrived(event);
}

function line(
  at: TraceRecord,
  node: string,
  records: readonly TraceRecord[],
  clocks: VectorClocks,
): string {
  const words = clean(records.map((record) => wordsOf(record)).join('; '));
  const text = `${milliseconds(at.timeUs)} #${at.event} ${cut(words, TEXT)}`;
  return `${text}\n${hostName(node)} ${clocks.toJson(node)}\n`;
}

/** Escapes whitespace in a node's name, because ShiViz ends a host name there. */
export function hostName(node: string): string {
  return node.replace(
    /[\s%]/gu,
    (character) => `%${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Tracks the vector clocks of nodes, in-flight messages and scheduled events along a trace. */
class VectorClocks {
  private readonly places: ReadonlyMap<string, number>;
  private readonly hosts: readonly string[];
  /** The vector clock of each node's last exported event. */
  private readonly own = new Map<string, Clock>();
  /** The clock of the current event. */
  private present: Clock;
  /** The sender's clock for each message in flight. */
  private readonly sent = new Map<string, Clock>();
  /** The vector clock of each event that has scheduled other events that have not run yet. */
  private readonly causes = new Map<number, Clock>();
  /** For each event, how many of the events that it scheduled have not run yet. */
  private readonly effects: Uint32Array;

  constructor(trace: Trace) {
    const nodes = nodesOf(trace).toSorted(byName);
    this.places = new Map(nodes.map((node, i) => [node, i]));
    this.hosts = nodes.map((node) => JSON.stringify(hostName(node)));
    this.present = new Uint32Array(nodes.length);
    this.effects = new Uint32Array(trace.length === 0 ? 1 : trace.at(trace.length - 1).event + 1);
    for (const record of trace) {
      if (isEvent(record)) this.effects[record.cause] = (this.effects[record.cause] as number) + 1;
    }
  }

  /** Starts an event and merges the clocks of its causes. Undefined stands for the setup. */
  begin(event: TraceRecord | undefined): void {
    this.present = new Uint32Array(this.hosts.length);
    if (event === undefined) return;
    mergeClock(this.present, this.takeCause(event.cause));
    const message = messageOf(event);
    if (message !== undefined) mergeClock(this.present, this.sent.get(message));
    if (event.node !== undefined) this.present = this.reaches(event.node);
    if ((this.effects[event.event] ?? 0) > 0) this.causes.set(event.event, this.present);
  }

  /** Merges the current clock into a node's clock and increments the node's own entry. */
  reaches(node: string): Clock {
    const clock = this.present.slice();
    mergeClock(clock, this.own.get(node));
    const place = this.places.get(node) as number;
    clock[place] = (clock[place] as number) + 1;
    this.own.set(node, clock);
    return clock;
  }

  sends(note: TraceRecord): void {
    this.sent.set(messageOf(note) ?? '', this.present);
  }

  /**
   * Drops the sender's clock of a delivered message. A duplicate that arrives later does not need
   * it, because the duplicate inherits the same clock from the event that scheduled it.
   */
  arrived(event: TraceRecord): void {
    this.sent.delete(messageOf(event) ?? '');
  }

  /** Returns the vector clock of a node's last exported event, as JSON. */
  toJson(node: string): string {
    const clock = this.own.get(node) as Clock;
    const known: string[] = [];
    clock.forEach((count, i) => {
      if (count > 0) known.push(`${this.hosts[i]}:${count}`);
    });
    return `{${known.join(',')}}`;
  }

  /**
   * Returns the vector clock of an event that scheduled the current one. Frees the clock once all
   * events that it scheduled have run.
   */
  private takeCause(cause: number): Clock | undefined {
    const clock = this.causes.get(cause);
    this.effects[cause] = (this.effects[cause] as number) - 1;
    if (this.effects[cause] === 0) this.causes.delete(cause);
    return clock;
  }
}

function mergeClock(clock: Clock, other: Clock | undefined): void {
  other?.forEach((count, i) => {
    if (count > (clock[i] as number)) clock[i] = count;
  });
}
