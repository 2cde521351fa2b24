/** Records only a window of a run that is too long for a page. */
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import { isEvent } from '../../../sim/trace/record.ts';
import type { IntervalUs } from '../../definitions/measure/outages.ts';

/** The time to record. The window ends early when the trace has `maxRecords`. */
export interface WindowRequest extends IntervalUs {
  readonly maxRecords: number;
}

/** The time that was recorded, if that is less than the whole run. */
export interface RecordedWindow extends IntervalUs {
  /** The number of records that the whole trace would have. */
  readonly totalRecords: number;
  /** True if the logs and tables were left out, because too many changes preceded the window. */
  readonly lacksRevealed: boolean;
}

/** These records are rare and explain the graphs, so they are kept for the whole run. */
const ALWAYS: ReadonlySet<string> = new Set([
  'fault',
  'heal',
  'crash',
  'restart',
  'pause',
  'resume',
]);

/** Logs and tables are recorded as changes, of which at most this many may precede the window. */
const MAX_EARLIER_CHANGES = 300_000;

/** A trace with the events of a window, the nodes' fields at its start, and all faults. */
export class WindowedTrace extends Trace {
  private readonly request: WindowRequest;
  private phase: 'before' | 'within' | 'after' = 'before';
  private closedUs = Infinity;
  private total = 0;
  private earlierChanges = 0;
  /** One record per running node, with all fields that it has shown before the window. */
  private readonly states = new Map<string | undefined, TraceRecord>();

  constructor(request: WindowRequest) {
    super('full');
    this.request = request;
  }

  override record(record: TraceRecord): void {
    const { kind, node, timeUs } = record;
    const { fromUs, untilUs, maxRecords } = this.request;
    this.total++;
    if (this.phase === 'before' && timeUs >= fromUs) return this.open(record);
    if (
      this.phase === 'within' &&
      isEvent(record) &&
      (timeUs > untilUs || this.length >= maxRecords)
    ) {
      this.phase = 'after';
      this.closedUs = Math.min(timeUs, untilUs);
    }
    if (this.phase === 'within' || ALWAYS.has(kind)) super.record(record);
    if (this.phase !== 'before') return;
    if (kind === 'crash') this.states.delete(node);
    if (kind !== 'state') return;
    const payload = Object.assign(this.states.get(node)?.payload ?? {}, record.payload);
    this.states.set(node, { ...record, payload });
  }

  private open(first: TraceRecord): void {
    const { event, timeUs } = first;
    this.phase = 'within';
    super.record(first);
    for (const state of this.states.values())
      super.record({ ...state, event, cause: event, timeUs });
  }

  override entered(incarnation: number): void {
    if (this.phase === 'within') super.entered(incarnation);
  }

  override restart(): void {
    super.restart();
    this.phase = 'before';
    this.closedUs = Infinity;
    this.total = 0;
    this.earlierChanges = 0;
    this.states.clear();
  }

  /** Counts a change of a log or a table, and returns true if the page needs it. */
  admitsChange(): boolean {
    if (this.phase === 'before') this.earlierChanges++;
    return this.phase !== 'after' && this.earlierChanges <= MAX_EARLIER_CHANGES;
  }

  /** Undefined if the whole run was recorded. */
  get window(): RecordedWindow | undefined {
    const { fromUs } = this.request;
    if (fromUs === 0 && this.phase !== 'after') return undefined;
    const lacksRevealed = this.earlierChanges > MAX_EARLIER_CHANGES;
    return { fromUs, untilUs: this.closedUs, totalRecords: this.total, lacksRevealed };
  }
}
