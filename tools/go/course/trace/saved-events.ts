/**
 * Gives the code of a second recording the event numbers of the saved trace. The two traces differ,
 * because a goroutine that wakes up starts an event only if it leaves a record, and recorded code
 * is one. Both runs have the same virtual times, so an event is found by its node, kind and time.
 */
import { isEvent, type Trace, type TraceRecord } from '../../../../sim/index.ts';
import type {
  RecordedEvent,
  SendingStep,
} from '../../../../framework/definitions/recording/recording.ts';
import type { MessageId } from '../../../../framework/definitions/define/diagnosis.ts';

export class SavedEvents {
  private readonly trace: Trace;
  private readonly all: readonly TraceRecord[];
  /** The saved events that each node has not reached yet, the latest first. */
  private readonly ahead: ReadonlyMap<string | undefined, TraceRecord[]>;
  /** The saved event of each new event that has one. */
  private readonly matches = new Map<number, TraceRecord>();

  constructor(saved: Trace) {
    this.trace = saved;
    this.all = saved.records.filter(isEvent);
    this.ahead = Map.groupBy(this.all.toReversed(), ({ node }) => node);
  }

  /** Notes that a new event has a record at some time, at which a saved event may have started. */
  match(event: number, node: string | undefined, kind: TraceRecord['kind'], timeUs: number): void {
    if (!this.matches.has(event) && this.startsAt(node, kind, timeUs))
      this.matches.set(event, this.ahead.get(node)!.pop()!);
  }

  /** Returns true if a new event must end, because its node has reached a further saved event. */
  endsAt(event: number, node: string, timeUs: number): boolean {
    const matchedUs = this.matches.get(event)?.timeUs ?? timeUs;
    return matchedUs < timeUs && this.startsAt(node, 'wake', timeUs);
  }

  /**
   * Renumbers the events of a new trace. One without a saved event continues its node's previous
   * event if that is recent, and otherwise keeps its own time.
   * @param recentUs the longest time for which an event continues
   */
  renumber(events: readonly RecordedEvent[], trace: Trace, recentUs: number): RecordedEvent[] {
    const latest = new Map<string | undefined, TraceRecord>();
    let next = 0;
    return events.map((recorded) => {
      const { timeUs } = trace.of(recorded.event)[0]!;
      for (; (this.all[next]?.timeUs ?? Infinity) <= timeUs; next++)
        latest.set(this.all[next]!.node, this.all[next]!);
      const previous = latest.get(recorded.node);
      const isRecent = previous !== undefined && timeUs - previous.timeUs <= recentUs;
      const saved = this.matches.get(recorded.event) ?? (isRecent ? previous : undefined);
      return saved === undefined
        ? { ...recorded, event: this.all[next - 1]?.event ?? 0, laterUs: timeUs }
        : { ...recorded, event: saved.event };
    });
  }

  /** Gives messages their saved numbers, which also differ if the traces have different gaps. */
  renumberSends(sends: readonly SendingStep[], trace: Trace): SendingStep[] {
    const alike = (one: Trace, { event, to, label }: MessageId): TraceRecord[] =>
      one
        .of(event)
        .filter((note) => note.kind === 'send' && note.to === to && note.label === label);
    return sends.flatMap((send) => {
      const event = this.matches.get(send.event)?.event ?? 0;
      const [own, saved] = [alike(trace, send), alike(this.trace, { ...send, event })];
      const same = own.length === saved.length && saved[own.findIndex(({ n }) => n === send.n)];
      return same ? [{ ...send, event, n: same.n }] : [];
    });
  }

  private startsAt(node: string | undefined, kind: TraceRecord['kind'], timeUs: number): boolean {
    const ahead = this.ahead.get(node) ?? [];
    while ((ahead.at(-1)?.timeUs ?? timeUs) < timeUs) ahead.pop();
    return ahead.at(-1)?.timeUs === timeUs && ahead.at(-1)!.kind === kind;
  }
}
