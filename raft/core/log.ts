import type { Command, LogView } from '../contract.ts';
import type { LogEntry } from './messages.ts';

/**
 * A server's log (Figure 2). Indexes start at 1, and entries up to `snapshotIndex` have been
 * replaced by a snapshot (§7).
 */
export class Log implements LogView {
  snapshotIndex: number;
  snapshotTerm: number;
  truncations = 0;
  /** The entries after the snapshot. */
  private entries: LogEntry[];

  constructor(snapshotIndex: number, snapshotTerm: number, entries: readonly LogEntry[]) {
    this.snapshotIndex = snapshotIndex;
    this.snapshotTerm = snapshotTerm;
    this.entries = [...entries];
  }

  get lastIndex(): number {
    return this.snapshotIndex + this.entries.length;
  }

  get lastTerm(): number {
    return this.entries.at(-1)?.term ?? this.snapshotTerm;
  }

  /**
   * Returns an entry's term, or 0 for index 0. Undefined if the entry is missing or was compacted.
   */
  term(index: number): number | undefined {
    if (index === this.snapshotIndex) return this.snapshotTerm;
    return this.entries[index - this.snapshotIndex - 1]?.term;
  }

  command(index: number): Command {
    return this.entries[index - this.snapshotIndex - 1]?.command;
  }

  /** Like {@link command}, for the server's own code. The entry must exist. */
  committedCommand(index: number): Command {
    return this.entries[this.offsetOf(index, 'committedCommand', this.lastIndex)]!.command;
  }

  /** Returns up to `most` entries starting at `index`, which must be after the snapshot. */
  from(index: number, most: number = Infinity): readonly LogEntry[] {
    const start = this.offsetOf(index, 'from');
    return this.entries.slice(start, start + most);
  }

  /** Returns the entries from `index` on, up to the one with which they reach `maxBytes`. */
  batchFrom(index: number, maxBytes: number): { entries: readonly LogEntry[]; bytes: number } {
    const start = this.offsetOf(index, 'batchFrom');
    let end = start;
    let bytes = 0;
    while (end < this.entries.length && bytes < maxBytes) bytes += sizeOf(this.entries[end++]);
    return { entries: this.entries.slice(start, end), bytes };
  }

  /** Returns the first index after the snapshot that has the same term as the entry at `index`. */
  firstOfTerm(index: number): number {
    const term = this.term(index);
    let first = index;
    while (first - 1 > this.snapshotIndex && this.term(first - 1) === term) first--;
    return first;
  }

  /** Returns the last index with this term, or undefined. The snapshot's last entry counts too. */
  lastOfTerm(term: number): number | undefined {
    for (let index = this.lastIndex; index >= this.snapshotIndex; index--) {
      const found = this.term(index) ?? 0;
      if (found === term) return index;
      if (found < term) return undefined;
    }
    return undefined;
  }

  append(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.entries.push(entry);
  }

  /** Deletes the entry at `index` and all that follow it (§5.3). */
  truncateFrom(index: number): void {
    this.entries.length = this.offsetOf(index, 'truncateFrom');
    this.truncations++;
  }

  /** Discards the entries up to `index`, which a snapshot now covers, and keeps the rest. */
  compact(index: number, term: number): void {
    // `slice` copies the remaining entries, so that the discarded ones can be garbage collected.
    this.entries = this.entries.slice(index - this.snapshotIndex);
    this.snapshotIndex = index;
    this.snapshotTerm = term;
  }

  /** Discards the whole log in favour of a snapshot that ends at `index`. */
  reset(index: number, term: number): void {
    // Count a truncation only if the log reaches `index`. A shorter log may simply be a prefix of
    // the history that the snapshot covers.
    if (index <= this.lastIndex) this.truncations++;
    this.entries = [];
    this.snapshotIndex = index;
    this.snapshotTerm = term;
  }

  /**
   * Returns the position of an index in `entries`.
   * @throws RangeError if the snapshot covers the index, or the index is above `maxIndex`
   */
  private offsetOf(index: number, method: string, maxIndex: number = this.lastIndex + 1): number {
    const minIndex = this.snapshotIndex + 1;
    if (index >= minIndex && index <= maxIndex) return index - minIndex;
    throw new RangeError(
      `log.${method}(${index}) is out of bounds: the snapshot ends at index ` +
        `${this.snapshotIndex}, and the log at index ${this.lastIndex}`,
    );
  }
}

/** Estimates the bytes that plain data takes in a message. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  if (typeof value !== 'object' || value === null) return 4;
  let bytes = 0;
  for (const key in value) bytes += key.length + sizeOf(value[key as keyof object]);
  return bytes;
}
