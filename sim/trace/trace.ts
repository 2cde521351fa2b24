import {
  ABSENT,
  numberColumns,
  resized,
  StringTable,
  type NumberColumns,
  type TraceColumns,
} from './columns.ts';
import { isKept, type TraceLevel } from './level.ts';
import type { TraceRecord, TraceSink } from './record.ts';

/** Number of records allocated on first use. An unused trace allocates nothing. */
const INITIAL_CAPACITY = 1024;

/**
 * An in-memory trace with columnar storage, which takes about 60 bytes per record. Record objects
 * are only created when they are read.
 */
export class Trace implements TraceSink, Iterable<TraceRecord> {
  readonly level: TraceLevel;
  private readonly strings: StringTable;
  private columns: NumberColumns;
  private readonly payloads: unknown[];
  private count: number;
  /** Index of the most recently recorded message, or -1 if there is none. */
  private message = -1;

  /** @param level how much to record; default: everything */
  constructor(level: TraceLevel = 'full', recorded?: TraceColumns) {
    this.level = level;
    this.strings = new StringTable(recorded?.strings);
    this.columns = recorded?.numbers ?? numberColumns(0);
    this.payloads = [...(recorded?.payloads ?? [])];
    this.count = recorded?.numbers.event.length ?? 0;
  }

  /** Rebuilds a trace from the result of {@link toColumns}, typically from another thread. */
  static from(columns: TraceColumns): Trace {
    return new Trace(columns.level, columns);
  }

  get length(): number {
    return this.count;
  }

  /** All records as a newly built array. */
  get records(): TraceRecord[] {
    return [...this];
  }

  record(record: TraceRecord): void {
    const { kind } = record;
    if (this.level !== 'full' && !isKept(this.level, kind)) return;
    const i = this.count++;
    if (i === this.columns.event.length) {
      this.columns = resized(this.columns, Math.max(INITIAL_CAPACITY, 2 * i));
    }
    if (kind === 'message') this.message = i;
    const { columns, strings } = this;
    columns.event[i] = record.event;
    columns.cause[i] = record.cause;
    columns.timeUs[i] = record.timeUs;
    columns.kind[i] = strings.idOf(kind);
    columns.node[i] = strings.idOf(record.node);
    columns.incarnation[i] = record.incarnation ?? ABSENT;
    columns.label[i] = strings.idOf(record.label);
    columns.from[i] = strings.idOf(record.from);
    columns.to[i] = strings.idOf(record.to);
    columns.n[i] = record.n ?? ABSENT;
    columns.replyTo[i] = record.replyTo ?? ABSENT;
    columns.text[i] = strings.idOf(record.text);
    columns.payload[i] = record.payload === undefined ? 0 : this.payloads.push(record.payload);
  }

  entered(incarnation: number): void {
    if (this.message >= 0) this.columns.incarnation[this.message] = incarnation;
  }

  restart(): void {
    this.count = 0;
    this.message = -1;
    this.payloads.length = 0;
  }

  /**
   * Returns the record at an index.
   * @throws RangeError if the index is out of range
   */
  at(i: number): TraceRecord {
    if (!(i >= 0 && i < this.count))
      throw new RangeError(`trace index ${i} is out of range; the trace has ${this.count} records`);
    const { columns, strings } = this;
    const { incarnation, n, replyTo } = columns;
    return {
      event: columns.event[i] as number,
      cause: columns.cause[i] as number,
      timeUs: columns.timeUs[i] as number,
      kind: strings.at(columns.kind[i] as number) as TraceRecord['kind'],
      node: strings.at(columns.node[i] as number),
      incarnation: incarnation[i] === ABSENT ? undefined : incarnation[i],
      label: strings.at(columns.label[i] as number) as string,
      from: strings.at(columns.from[i] as number),
      to: strings.at(columns.to[i] as number),
      n: n[i] === ABSENT ? undefined : n[i],
      replyTo: replyTo[i] === ABSENT ? undefined : replyTo[i],
      payload: this.payloads[(columns.payload[i] as number) - 1],
      text: strings.at(columns.text[i] as number),
    };
  }

  /** Returns the records of an event: the event itself, then the notes recorded while it ran. */
  of(event: number): TraceRecord[] {
    const records: TraceRecord[] = [];
    for (let i = this.firstOf(event); i < this.count; i++) {
      if (this.columns.event[i] !== event) break;
      records.push(this.at(i));
    }
    return records;
  }

  *[Symbol.iterator](): Generator<TraceRecord, undefined> {
    for (let i = 0; i < this.count; i++) yield this.at(i);
  }

  /** Returns the trace as plain data that can be sent to another thread. See {@link Trace.from}. */
  toColumns(): TraceColumns {
    return {
      level: this.level,
      strings: [...this.strings.strings],
      numbers: resized(this.columns, this.count),
      payloads: [...this.payloads],
    };
  }

  /** Returns the index of the first record whose event number is at least `event`. */
  private firstOf(event: number): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.columns.event[middle] as number) < event) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
