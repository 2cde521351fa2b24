/**
 * The subset of the JSON trace event format that Faultlab writes. `ph` is `X` for a slice, `b`, `n`
 * or `e` for the start, middle or end of a span, `s` or `f` for the ends of an arrow, `i` for an
 * instant, `C` for a counter and `M` for a name. Times are in µs and may be fractional.
 */
export interface TraceEvent {
  readonly ph: 'X' | 'b' | 'n' | 'e' | 's' | 'f' | 'i' | 'C' | 'M';
  readonly name: string;
  readonly ts: number;
  readonly pid: number;
  readonly tid: number;
  readonly cat?: string;
  /** Identifies a span or an arrow within its category. */
  readonly id?: string | number;
  readonly dur?: number;
  /** The scope of an instant event. `t` limits its marker to the track of one thread. */
  readonly s?: 't';
  /** Binds the end of an arrow to the enclosing slice. */
  readonly bp?: 'e';
  readonly args?: Readonly<Record<string, unknown>>;
}

/** The process and start time of a slice. */
export interface Place {
  readonly pid: number;
  readonly ts: number;
}
