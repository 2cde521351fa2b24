import type { TraceRecord } from '../../../sim/index.ts';
import { REPLY } from '../../../framework/explain/trace/messages.ts';
import { lowerBound } from '../../../framework/common/lists.ts';
import { PageError, type PageFile } from '../../../framework/report/page/page-file.ts';
import { Texts, unpackNumbers } from '../../../framework/report/page/packed.ts';
import type { RunAbout, RunParts } from '../../../framework/report/page/run-parts.ts';

type Kind = TraceRecord['kind'];

/** The kinds of event that are rarely of interest, such as timers. */
export const QUIET: ReadonlySet<string> = new Set(['timer', 'wake', 'start', 'invoke']);

/**
 * A run, decoded from the data in an HTML page. The trace is stored as one array per field, and
 * message payloads are parsed on demand.
 */
export class RunData {
  readonly about: RunAbout;
  readonly history: RunParts['history'];
  readonly work: RunParts['work'];
  readonly checked: RunParts['checked'];
  readonly revealed: RunParts['revealed'];
  readonly cluster: RunParts['cluster'];
  readonly recording: RunParts['recording'];
  /** The content of a plan file that repeats the run. Empty if no plan does. */
  readonly plan: Uint8Array;
  /** The number of records in the trace. */
  readonly length: number;
  readonly event: Uint32Array;
  readonly cause: Uint32Array;
  readonly timeUs: Float64Array;
  /**
   * For each trace record, the ID of its node's name in the string table. IDs start at 1, and 0
   * means no value. `label`, `from` and `to` hold such IDs too.
   */
  readonly node: Uint32Array;
  readonly label: Uint32Array;
  readonly from: Uint32Array;
  readonly to: Uint32Array;
  /**
   * For each trace record, the sequence number of its message, or -1 if it is not about a message.
   */
  readonly n: Int32Array;
  /** For the `send` of a reply, the event in which its request arrived. Otherwise -1. */
  readonly replyTo: Int32Array;
  readonly faultlab: string;
  private readonly kind: Uint32Array;
  private readonly incarnation: Int32Array;
  private readonly text: Uint32Array;
  private readonly payload: Uint32Array;
  private readonly payloads: Texts;
  private readonly strings: readonly string[];
  private readonly short: Uint32Array;
  private readonly sentence: Uint32Array;
  private readonly words: Texts;

  /** @throws PageError if the page is damaged */
  constructor(file: PageFile) {
    const about = file.about as RunAbout;
    if (!Number.isInteger(about?.records) || !Array.isArray(about.strings)) {
      throw new PageError('This page is damaged: the header of its data describes no run.');
    }
    const { records } = about;
    this.about = about;
    this.faultlab = file.faultlab;
    this.strings = about.strings;
    this.length = records;
    const column = <T extends Uint32Array | Int32Array | Float64Array>(name: string, into: T): T =>
      unpackNumbers(file.section(name), into);
    this.event = column('event', new Uint32Array(records));
    this.cause = column('cause', new Uint32Array(records));
    this.timeUs = column('timeUs', new Float64Array(records));
    this.kind = column('kind', new Uint32Array(records));
    this.node = column('node', new Uint32Array(records));
    this.incarnation = column('incarnation', new Int32Array(records));
    this.label = column('label', new Uint32Array(records));
    this.from = column('from', new Uint32Array(records));
    this.to = column('to', new Uint32Array(records));
    this.n = column('n', new Int32Array(records));
    this.replyTo = column('replyTo', new Int32Array(records));
    this.text = column('text', new Uint32Array(records));
    this.payload = column('payload', new Uint32Array(records));
    this.payloads = new Texts(file.section('payloads'));
    this.short = column('short', new Uint32Array(records));
    this.sentence = column('told', new Uint32Array(records));
    this.words = new Texts(file.section('words'));
    this.history = partOf(file, 'history');
    this.work = partOf(file, 'work');
    this.checked = partOf(file, 'checked');
    this.revealed = partOf(file, 'revealed');
    this.cluster = partOf(file, 'cluster');
    this.recording = partOf(file, 'recording');
    this.plan = file.section('plan');
  }

  /** The time at which the run ended, in µs. */
  get endUs(): number {
    const last = this.length === 0 ? 0 : (this.timeUs[this.length - 1] as number);
    return Math.max(last, this.about.result.simMs * 1000);
  }

  string(id: number): string {
    return this.strings[id - 1] ?? '';
  }

  /** Returns the ID of a string, or 0 if the trace does not contain it. */
  idOf(text: string): number {
    return this.strings.indexOf(text) + 1;
  }

  kindAt(i: number): Kind {
    return this.string(this.kind[i] as number) as Kind;
  }

  /**
   * Returns the string table ID of a trace record's kind. IDs are faster to compare than strings.
   */
  kindId(i: number): number {
    return this.kind[i] as number;
  }

  /** Returns the string table ID of the text of trace record `i`, or 0 if it has no text. */
  textId(i: number): number {
    return this.text[i] as number;
  }

  /** Returns the ID of a record's payload, or 0 if it has none. Equal payloads have equal IDs. */
  payloadId(i: number): number {
    return this.payload[i] as number;
  }

  payloadText(i: number): string | undefined {
    const id = this.payload[i] as number;
    return id === 0 ? undefined : this.payloads.at(id - 1);
  }

  /** Returns the payload of a record. A payload that was truncated is returned as a string. */
  payloadAt(i: number): unknown {
    const text = this.payloadText(i);
    if (text === undefined) return undefined;
    try {
      return JSON.parse(text);
    } catch {
      return text;
    }
  }

  /** Returns the display label of the message sent in trace record `i`. It defaults to the type. */
  labelOf(i: number): string {
    const id = this.short[i] as number;
    if (id > 0) return this.words.at(id - 1);
    const type = this.string(this.label[i] as number);
    if (type.endsWith('.refused')) return 'refused';
    return type.endsWith(REPLY) ? '' : type;
  }

  /**
   * Returns the system's narration for the message sent in trace record `i`, or `''` if it has
   * none.
   */
  sentenceOf(i: number): string {
    const id = this.sentence[i] as number;
    return id === 0 ? '' : this.words.at(id - 1);
  }

  record(i: number): TraceRecord {
    const n = this.n[i] as number;
    const incarnation = this.incarnation[i] as number;
    const optional = (id: number): string | undefined => (id === 0 ? undefined : this.string(id));
    return {
      event: this.event[i] as number,
      cause: this.cause[i] as number,
      timeUs: this.timeUs[i] as number,
      kind: this.kindAt(i),
      node: optional(this.node[i] as number),
      incarnation: incarnation < 0 ? undefined : incarnation,
      label: this.string(this.label[i] as number),
      from: optional(this.from[i] as number),
      to: optional(this.to[i] as number),
      n: n < 0 ? undefined : n,
      payload: this.payloadAt(i),
      text: optional(this.text[i] as number),
    };
  }

  /** Yields all trace records, without message fields. Only faults have their payload. */
  *bare(): Generator<TraceRecord, undefined> {
    for (let i = 0; i < this.length; i++) {
      const node = this.node[i] as number;
      yield {
        event: this.event[i] as number,
        cause: this.cause[i] as number,
        timeUs: this.timeUs[i] as number,
        kind: this.kindAt(i),
        node: node === 0 ? undefined : this.string(node),
        label: this.string(this.label[i] as number),
        text: this.string(this.text[i] as number),
        payload: this.kindAt(i) === 'fault' ? this.payloadAt(i) : undefined,
      };
    }
  }

  /**
   * Returns the index of an event's first trace record. If the event has no records, returns the
   * first record of a later event.
   */
  firstOf(event: number): number {
    return lowerBound(this.event, event);
  }

  /** Returns the index of the first trace record at or after the virtual time `us`. */
  firstAt(us: number): number {
    return lowerBound(this.timeUs, us);
  }
}

function partOf<K extends keyof RunParts>(file: PageFile, name: K): RunParts[K] {
  try {
    return JSON.parse(new TextDecoder().decode(file.section(name))) as RunParts[K];
  } catch (error) {
    if (error instanceof PageError) throw error;
    throw new PageError(`This page is damaged: its section "${name}" is not JSON.`);
  }
}
