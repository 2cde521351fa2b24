import type { Trace, TraceRecord } from '../../../sim/index.ts';
import type { EventWithNotes } from '../trace/event-groups.ts';
import type { CauseKeys } from './cause-keys.ts';

/**
 * Indexes the events of a trace by their chains of causes, for {@link Alignment}. Events are
 * addressed by their position in this index, not by their event number. An event that only wakes or
 * starts a task on the same node at the same instant is merged into the event that caused it. An
 * extra `await` in the code therefore does not show up as a difference.
 */
export class EventIndex {
  readonly trace: Trace;
  /** The key of each event, which identifies it across traces; see {@link CauseKeys}. */
  readonly keys: Int32Array;
  private readonly numbers: Float64Array;
  private readonly times: Float64Array;
  private readonly byKey: Map<number, number>;
  /** For each event, the numbers of the wake-ups that were merged into it. */
  private readonly wakes = new Map<number, number[]>();

  constructor(trace: Trace, names: CauseKeys) {
    this.trace = trace;
    const [numbers, times, keys]: [number[], number[], number[]] = [[], [], []];
    /** Maps an event number to its position in the index. */
    const places = new Map<number, number>();
    const owners: (string | undefined)[] = [];
    const twins = new Map<string, number>();
    let last = -1;
    for (const record of trace) {
      const { event, timeUs, cause, node } = record;
      if (event === last) continue;
      last = event;
      const by = cause === 0 ? undefined : places.get(cause);
      if (by !== undefined && isWake(record) && times[by] === timeUs && owners[by] === node) {
        places.set(event, by);
        this.wakes.set(by, [...(this.wakes.get(by) ?? []), event]);
        continue;
      }
      places.set(event, keys.length);
      numbers.push(event);
      times.push(timeUs);
      owners.push(node);
      // Event 0 is the scenario's setup. It has key 0 in every trace, whatever its first record is.
      keys.push(event === 0 ? 0 : names.keyOf(record, keys[by ?? -1] ?? 0, twins));
    }
    this.numbers = Float64Array.from(numbers);
    this.times = Float64Array.from(times);
    this.keys = Int32Array.from(keys);
    this.byKey = new Map(keys.map((key, i) => [key, i]));
  }

  get length(): number {
    return this.keys.length;
  }

  /** Returns the time of an event in µs, or Infinity past the last event. */
  timeUs(i: number): number {
    return this.times[i] ?? Infinity;
  }

  /**
   * Returns the position of the event with this key, or undefined if this trace does not have it.
   */
  find(key: number): number | undefined {
    return this.byKey.get(key);
  }

  /** Returns an event with its notes, including the notes of merged wake-ups. */
  at(i: number): EventWithNotes {
    const [event, ...notes] = this.trace.of(this.numbers[i] ?? -1);
    if (event === undefined)
      throw new RangeError(`event index ${i} is out of range; the trace has ${this.length} events`);
    const later = this.wakes.get(i);
    if (later === undefined) return { event, notes };
    return { event, notes: [...notes, ...later.flatMap((wake) => this.trace.of(wake).slice(1))] };
  }
}

function isWake({ kind }: TraceRecord): boolean {
  return kind === 'wake' || kind === 'start';
}
