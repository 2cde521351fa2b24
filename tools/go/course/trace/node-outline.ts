/**
 * Reads the output of a run that was repeated for its log. The output is never held in memory. It
 * is read twice, because the tester names a server only after the server may have printed.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { readableLine } from '../../../../framework/definitions/recording/printed-line.ts';
import type { Trace } from '../../../../sim/index.ts';
import { convertTrace, type ConvertedTrace, type TraceContext } from './convert-trace.ts';
import { FAILURE, type RawRecord } from './raw-trace.ts';

/** A line of a log. A fault or a note of Faultlab has no node. */
export interface LogLine {
  readonly timeUs: number;
  readonly node: string | undefined;
  readonly text: string;
}

/** The servers, faults and output of a run, up to its failure. */
export interface Outline {
  /** The starts and crashes of the servers, and the faults of the network. */
  readonly trace: Trace;
  /** The printed lines, which can be iterated once. */
  readonly lines: Iterable<LogLine>;
  /** True if the lines end early, because the output has reached its limit. */
  readonly isFull: boolean;
}

/** One write to the output. Go's runtime announces no owner for `println` or a panic. */
interface Write {
  readonly kind: 'write';
  readonly ns: number;
  readonly owner: number | undefined;
  readonly text: string;
}

const CHUNK_BYTES = 2 ** 20;
const RECORD_START = 0x1e;
const NEWLINE = 0x0a;

/** Matches the record that `logPrint` in ../tracer/prints.go writes. */
const PRINT_RECORD = /^(\d+) (-?\d+) (\d+)$/;

/** The tester changes all links of one partition within this many ns. */
const PARTITION_NS = 1e6;

export async function readOutline(file: string, context: TraceContext): Promise<Outline> {
  const records: RawRecord[] = [];
  const owners = new Set<number>();
  // An empty print gives its owner a name, and completes the partition before it.
  const addPrint = (ns: number, owner: number): void =>
    void records.push({ kind: 'print', ns, owner, size: 0, text: '' });
  let lastNs = 0;
  for (const part of partsOf(file, false)) {
    if (part.kind !== 'write') {
      if (part.ns - lastNs > PARTITION_NS) addPrint(part.ns, 0);
      records.push(part);
      lastNs = part.ns;
    } else if (part.owner !== undefined && !owners.has(part.owner)) {
      owners.add(part.owner);
      addPrint(part.ns, part.owner);
    }
  }
  const isFull = records.at(-1)?.kind === 'print-limit';
  addPrint(lastNs, 0);
  const converted = await convertTrace(records, context);
  return { trace: converted.trace, lines: linesOf(file, converted), isFull };
}

function* linesOf(file: string, { trace, actorOf }: ConvertedTrace): Generator<LogLine> {
  const crashes = trace.records.filter(({ kind }) => kind === 'crash');
  const crashUs = new Map(crashes.map((one) => [`${one.node} ${one.incarnation}`, one.timeUs]));
  for (const { ns, owner, text } of joinedWrites(file)) {
    const timeUs = Math.floor(ns / 1000);
    const actor = owner === undefined ? undefined : actorOf(owner);
    // The goroutines of a crashed server may still run next to those of its successor.
    const hasCrashed =
      actor?.isUp === false && timeUs > crashUs.get(`${actor.node} ${actor.incarnation}`)!;
    const prefix = hasCrashed ? '(after its crash) ' : '';
    for (const line of text.split('\n')) {
      if (line !== '')
        yield { timeUs, node: actor?.node ?? '?', text: prefix + readableLine(line) };
    }
  }
}

/** Joins the writes with which a program prints one line piece by piece. */
function* joinedWrites(file: string): Generator<Write> {
  let open: Write | undefined;
  for (const part of partsOf(file, true)) {
    if (part.kind !== 'write') continue;
    if (open !== undefined && (open.owner !== part.owner || open.ns !== part.ns)) {
      yield open;
      open = undefined;
    }
    open = open === undefined ? part : { ...open, text: open.text + part.text };
    if (part.text.endsWith('\n') || open.text.length >= CHUNK_BYTES) {
      yield open;
      open = undefined;
    }
  }
  if (open !== undefined) yield open;
}

/**
 * Yields the records and writes up to the failure or the limit, without Faultlab's reports.
 * @param needsText false to save the time of decoding the writes
 */
function* partsOf(file: string, needsText: boolean): Generator<RawRecord | Write> {
  const reader = new ChunkReader(file);
  try {
    for (let ns = 0; reader.hasMore();) {
      const isRecord = reader.skip(RECORD_START);
      const text = reader.readUntil(isRecord ? NEWLINE : RECORD_START);
      const isWhole = isRecord && reader.skip(NEWLINE);
      const print = isWhole ? PRINT_RECORD.exec(text) : null;
      if (print !== null) {
        ns = Number(print[1]);
        const printed = reader.read(Number(print[3]), needsText);
        yield { kind: 'write', ns, owner: Number(print[2]), text: printed };
      } else if (isWhole && text.startsWith('{"kind":') && text.endsWith('}')) {
        const record = { ns, ...(JSON.parse(text) as object) } as RawRecord;
        ns = record.ns;
        yield record;
        if (record.kind === 'print-limit') return;
      } else {
        yield { kind: 'write', ns, owner: undefined, text: text.split('\nfaultlab: ', 1)[0]! };
        if (FAILURE.test(text)) return;
      }
    }
  } finally {
    reader.close();
  }
}

/** Reads a file from start to end through a buffer. */
class ChunkReader {
  private readonly descriptor: number;
  private bytes = Buffer.alloc(0);
  private at = 0;

  constructor(file: string) {
    this.descriptor = openSync(file, 'r');
  }

  hasMore(): boolean {
    this.fill(1);
    return this.at < this.bytes.length;
  }

  /** Consumes the next byte and returns true, if it is the given one. */
  skip(byte: number): boolean {
    const isNext = this.hasMore() && this.bytes[this.at] === byte;
    if (isNext) this.at++;
    return isNext;
  }

  read(size: number, isDecoded: boolean = true): string {
    this.fill(size);
    const start = this.at;
    this.at = Math.min(start + size, this.bytes.length);
    return isDecoded ? this.bytes.toString('utf8', start, this.at) : '';
  }

  /** Reads up to a byte. If that is more than a chunk away, it stops at the end of a line. */
  readUntil(byte: number): string {
    let end = this.bytes.indexOf(byte, this.at);
    if (end === -1) {
      this.fill(CHUNK_BYTES);
      end = this.bytes.indexOf(byte, this.at);
    }
    if (end !== -1) return this.read(end - this.at);
    const lineEnd = this.bytes.lastIndexOf(NEWLINE);
    return this.read((lineEnd > this.at ? lineEnd : this.bytes.length) - this.at);
  }

  close(): void {
    closeSync(this.descriptor);
  }

  /** Makes `size` bytes available, unless the file ends before. */
  private fill(size: number): void {
    if (this.at + size <= this.bytes.length) return;
    const next = Buffer.allocUnsafe(size + CHUNK_BYTES);
    const rest = this.bytes.copy(next, 0, this.at);
    const added = readSync(this.descriptor, next, rest, next.length - rest, null);
    [this.bytes, this.at] = [next.subarray(0, rest + added), 0];
  }
}
