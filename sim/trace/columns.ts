import type { TraceLevel } from './level.ts';

/** Stored in a numeric column when the record has no value for that field. */
export const ABSENT = -1;

/**
 * Columnar storage for a trace, one array per field. Strings are stored as {@link StringTable} ids.
 */
export interface NumberColumns {
  readonly event: Uint32Array;
  readonly cause: Uint32Array;
  readonly timeUs: Float64Array;
  readonly kind: Uint32Array;
  readonly node: Uint32Array;
  readonly incarnation: Int32Array;
  readonly label: Uint32Array;
  readonly from: Uint32Array;
  readonly to: Uint32Array;
  readonly n: Int32Array;
  readonly replyTo: Int32Array;
  readonly text: Uint32Array;
  /** One-based index into {@link TraceColumns.payloads}, or 0 if the record has no payload. */
  readonly payload: Uint32Array;
}

/** A trace as plain data, which can be sent to another thread with a few block copies. */
export interface TraceColumns {
  readonly level: TraceLevel;
  readonly strings: readonly string[];
  readonly numbers: NumberColumns;
  /** The payloads of the records that have one, in order. */
  readonly payloads: readonly unknown[];
}

export function numberColumns(capacity: number): NumberColumns {
  return {
    event: new Uint32Array(capacity),
    cause: new Uint32Array(capacity),
    timeUs: new Float64Array(capacity),
    kind: new Uint32Array(capacity),
    node: new Uint32Array(capacity),
    incarnation: new Int32Array(capacity),
    label: new Uint32Array(capacity),
    from: new Uint32Array(capacity),
    to: new Uint32Array(capacity),
    n: new Int32Array(capacity),
    replyTo: new Int32Array(capacity),
    text: new Uint32Array(capacity),
    payload: new Uint32Array(capacity),
  };
}

/** Returns a copy of the columns with room for `capacity` records, dropping any beyond that. */
export function resized(columns: NumberColumns, capacity: number): NumberColumns {
  const copy = numberColumns(capacity);
  for (const name of Object.keys(columns) as (keyof NumberColumns)[]) {
    const column = columns[name];
    copy[name].set(column.length > capacity ? column.subarray(0, capacity) : column);
  }
  return copy;
}

/** Interns strings. A string's id is its one-based index, and id 0 means undefined. */
export class StringTable {
  readonly strings: string[];
  private readonly ids: Map<string, number>;

  constructor(strings: readonly string[] = []) {
    this.strings = [...strings];
    this.ids = new Map(strings.map((text, i) => [text, i + 1]));
  }

  idOf(text: string | undefined): number {
    if (text === undefined) return 0;
    let id = this.ids.get(text);
    if (id === undefined) {
      id = this.strings.push(text);
      this.ids.set(text, id);
    }
    return id;
  }

  at(id: number): string | undefined {
    return this.strings[id - 1];
  }
}
