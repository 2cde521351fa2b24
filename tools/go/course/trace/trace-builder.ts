/** Groups the records of a native run into the events of Faultlab's trace format. */
import { TEST_STEPS, type Revealed } from '../../../../framework/definitions/define/revealed.ts';
import { Trace, type TraceRecord } from '../../../../sim/index.ts';
import { nodeName, type RawRecord } from './raw-trace.ts';
import type { SavedEvents } from './saved-events.ts';

/** One incarnation of a server, a clerk, or the tester. */
export interface Actor {
  readonly node: string;
  readonly incarnation: number;
  readonly isServer: boolean;
  /** False once the tester has crashed this incarnation. Its goroutines may still run. */
  isUp: boolean;
}

/** The fields of a record that depend on its kind. */
export type RecordDetails = Omit<TraceRecord, 'event' | 'cause' | 'timeUs' | 'incarnation'>;

/** Consecutive records of one node belong to one event if they are at most this many µs apart. */
export const SAME_EVENT_US = 500;

/** A goroutine that ends its wait at most this many µs after an event was woken by that event. */
export const WAKE_US = 3000;

/** Collects the trace of a run, and knows which actor each record belongs to. */
export class TraceBuilder {
  readonly trace: Trace = new Trace();
  readonly revealed: Revealed[] = [];
  readonly tester: Actor = { node: 'tester', incarnation: 1, isServer: false, isUp: true };
  /** The number of the current event. */
  event = 0;
  /** The time of the raw record that is being converted. */
  nowUs = 0;
  private readonly actors = new Map<number, Actor>([[0, this.tester]]);
  private readonly lastEvents = new Map<Actor, { event: number; timeUs: number }>();
  private current: { readonly actor: Actor; readonly timeUs: number } | undefined;
  private readonly saved: SavedEvents | undefined;

  /**
   * Names the actors in advance, because a server gets its name only after it has started.
   * @param saved the events of an earlier trace of the run, with which the new ones are matched
   */
  constructor(records: readonly RawRecord[], saved?: SavedEvents) {
    this.saved = saved;
    const incarnations = new Map<string, number>();
    for (const record of records) {
      if (record.kind !== 'start' || record.owner === 0) continue;
      const node = nodeName(record.server);
      const incarnation = (incarnations.get(node) ?? 0) + 1;
      incarnations.set(node, incarnation);
      this.actors.set(record.owner, { node, incarnation, isServer: true, isUp: true });
    }
    let clerks = 0;
    for (const { kind, owner } of records) {
      // The tester names a server when its constructor returns, which it may never do.
      if (kind === 'create' && !this.actors.has(owner))
        this.actors.set(owner, { node: 'new-server', incarnation: 1, isServer: false, isUp: true });
      if (!['call', 'invoke', 'caller'].includes(kind) || this.actors.has(owner)) continue;
      this.actors.set(owner, { node: `c${clerks++}`, incarnation: 1, isServer: false, isUp: true });
    }
    // A clerk may print without ever making a call.
    for (const { kind, owner } of records) {
      if (kind !== 'print' || owner < 0 || this.actors.has(owner)) continue;
      this.actors.set(owner, {
        node: `clerk${owner}`,
        incarnation: 1,
        isServer: false,
        isUp: true,
      });
    }
  }

  /** The incarnations of all servers, in the order in which they start. */
  get servers(): Actor[] {
    return [...this.actors.values()].filter(({ isServer }) => isServer);
  }

  actorOf({ owner }: Pick<RawRecord, 'owner'>): Actor {
    return this.actors.get(owner) ?? this.tester;
  }

  /** Starts an event. Without a cause, it is the start of a chain of events. */
  startEvent(actor: Actor, details: RecordDetails, cause: number = this.event + 1): void {
    const { node, incarnation } = actor;
    this.current = { actor, timeUs: this.nowUs };
    const event = ++this.event;
    this.lastEvents.set(actor, { event, timeUs: this.nowUs });
    this.trace.record({ event, cause, timeUs: this.nowUs, node, incarnation, ...details });
    this.saved?.match(event, 'node' in details ? details.node : node, details.kind, this.nowUs);
  }

  /** Makes sure that the current event is one of this actor, and has the given cause if any. */
  resume(actor: Actor, label: string, cause?: number): void {
    const { current, nowUs } = this;
    const isSameTurn = current?.actor === actor && nowUs - current.timeUs <= SAME_EVENT_US;
    const isCaused = cause === undefined || cause === this.event || cause === this.currentCause();
    if (!isSameTurn || !isCaused || this.saved?.endsAt(this.event, actor.node, nowUs) === true)
      this.startEvent(actor, { kind: 'wake', label }, cause);
    else this.saved?.match(this.event, actor.node, 'wake', nowUs);
  }

  /**
   * Like {@link resume}, for a goroutine that has been woken by another one of the same actor. It
   * continues the actor's last event, or else starts an event which that one has caused.
   */
  wake(actor: Actor, label: string): void {
    const last = this.lastEvents.get(actor);
    const isRecent = last !== undefined && this.nowUs - last.timeUs <= WAKE_US;
    this.resume(actor, label, isRecent ? last.event : undefined);
  }

  /** Adds a note to the current event. It belongs to that event's node, unless it names a node. */
  note(details: RecordDetails): void {
    const { event, current } = this;
    const { node, incarnation } = current!.actor;
    const own = 'node' in details ? {} : { node, incarnation };
    this.trace.record({ event, cause: event, timeUs: current!.timeUs, ...own, ...details });
  }

  /** Publishes a change of a node's state for one of the viewer's diagrams. */
  reveal(view: string, node: string, change: unknown): void {
    this.revealed.push({ event: this.event, timeUs: this.current!.timeUs, view, node, change });
  }

  /** Lists a call of one of the tester's helpers, such as `disconnect(i: 3)`, in the viewer. */
  addTestStep({ name, values, ns }: RawRecord<'test-step'>): void {
    const shown = values.flatMap((value, i) =>
      i % 2 === 0 ? [] : `${String(values[i - 1])}: ${JSON.stringify(value)}`,
    );
    const [timeUs, change] = [Math.floor(ns / 1000), `${name}(${shown.join(', ')})`];
    this.revealed.push({ event: this.event, timeUs, view: TEST_STEPS, node: '', change });
  }

  private currentCause(): number | undefined {
    return this.trace.of(this.event)[0]?.cause;
  }
}
