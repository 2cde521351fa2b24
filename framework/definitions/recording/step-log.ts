/** Collects the steps of a replay, event by event, within a limit on memory. */
import { isEvent, type TraceRecord, type TraceSink } from '../../../sim/index.ts';
import type { Dependencies, RecordedEvent, CodeStep } from './recording.ts';

/** A long event keeps this many of its first steps, as many of its last, and as many rare ones. */
export const END_STEPS = 600;

/** Of the events that took one path on one node, this many at each end are dropped last. */
const KEPT = 3;

/** When there are more steps than this, half of them are dropped. */
const STEPS_MAX = 300_000;

export class StepLog {
  /** Steps are ignored while this is false. */
  isOpen = false;
  /** True outside of events, and while the harness calls the user's code to observe a node. */
  isPaused = true;
  /** The number of the running event, and its node. */
  event = 0;
  node: string | undefined = undefined;
  /**
   * The ID of the step whose message, write or result the simulator is handling. Only a recorder
   * sets it whose program queues its outputs, so that a check fails after the step has ended.
   */
  outputStep: number | undefined = undefined;
  /** Called when the running code writes to a disk, and when it makes a check fail. */
  onSave: (() => void) | undefined = undefined;
  onFailure: (() => void) | undefined = undefined;
  /** Called when the running code prints or publishes state, if its steps are collected. */
  onPrint: (() => void) | undefined = undefined;
  /** Called when a message is sent in an event whose steps are collected. */
  onSend: ((send: TraceRecord) => void) | undefined = undefined;
  /** Called before the next event starts, when a node crashes, and when the run starts over. */
  onEventEnd: (() => void) | undefined = undefined;
  onCrash: ((node: string) => void) | undefined = undefined;
  onRestart: (() => void) | undefined = undefined;
  /** If set, only the steps are collected that write to a location with this in its name. */
  writtenName: string | undefined = undefined;
  /** A range of events that are collected even before the first one, and are dropped late. */
  preferred: readonly [first: number, last: number] | undefined = undefined;
  /** See {@link RecordRequest.isBrief}. */
  isBrief = false;
  /** The time at which a node has last started, in µs. */
  private startUs = 0;
  private events: RecordedEvent[] = [];
  private droppedUntil: number | undefined = undefined;
  private readonly kept = new Set<number>();
  /** The observations in progress, each with the state of the log before it. */
  private observers: { isOpen: boolean; isPaused: boolean; isAboutCall: boolean }[] = [];
  private readonly seenSites = new Set<number>();
  private total = 0;
  private steps: CodeStep[] = [];
  private dependencies: Dependencies[] = [];
  private omitted = 0;
  private readonly stepsMax: number;

  readonly firstEvent: number;

  /** @param firstEvent the steps of earlier events are not collected */
  constructor(stepsMax: number = STEPS_MAX, firstEvent: number = 0) {
    this.stepsMax = stepsMax;
    this.firstEvent = firstEvent;
  }

  /** Returns a sink that forwards to a trace, and attributes each step to the running event. */
  following(trace: Required<Pick<TraceSink, 'record' | 'entered' | 'restart'>>): TraceSink {
    return {
      record: (record) => {
        if (isEvent(record)) this.begin(record.event, record.node);
        if (record.kind === 'start' && record.label === 'start') this.startUs = record.timeUs;
        // A node's endless loops are entered in the tasks that it spawns as it starts.
        if (this.isBrief && record.kind === 'start' && record.timeUs === this.startUs)
          this.isOpen = true;
        // An operation that is pending at the end may have been called long before the first event.
        if (record.kind === 'invocation' && !this.isPaused) this.isOpen = true;
        if (record.kind === 'save' && record.n !== undefined && !this.isPaused) this.onSave?.();
        if (record.kind === 'send' && this.isOpen) this.onSend?.(record);
        if ((record.kind === 'log' || record.kind === 'state') && this.isOpen) this.onPrint?.();
        if (record.kind === 'crash') this.onCrash?.(record.node!);
        trace.record(record);
      },
      entered: (incarnation) => trace.entered(incarnation),
      failed: () => this.noteFailure(),
      observing: (isObserving, isAboutCall = false) => {
        if (isObserving) {
          this.observers.push({ isOpen: this.isOpen, isPaused: this.isPaused, isAboutCall });
          this.pause();
        } else {
          const before = this.observers.pop();
          this.isOpen = before?.isOpen === true;
          this.isPaused = before?.isPaused === true;
        }
      },
      restart: () => {
        this.restart();
        trace.restart();
      },
    };
  }

  /** Attributes the following steps to an event and a node. */
  begin(event: number, node: string | undefined): void {
    this.onEventEnd?.();
    this.flush();
    this.event = event;
    this.outputStep = undefined;
    this.node = node;
    if (this.observers.length > 0) this.observers = [];
    this.isPaused = false;
    this.isOpen = event >= this.firstEvent || this.isPreferred(event);
    if (!this.isOpen) this.droppedUntil = event;
  }

  /** @param dependencies must be given for all steps of an event, or for none */
  add(step: CodeStep, dependencies?: Dependencies): void {
    if (!this.isOpen || !this.isWanted(step, dependencies)) return;
    if (dependencies !== undefined) this.dependencies.push(dependencies);
    if (this.steps.push(step) === 4 * END_STEPS) this.shorten();
  }

  /** Collects the rest of the running event even if it is before the first, and never drops it. */
  keepEvent(): void {
    this.isOpen = true;
    this.kept.add(this.event);
  }

  /** Ignores steps until the next event starts. */
  pause(): void {
    this.isOpen = false;
    this.isPaused = true;
  }

  /** Discards all steps, for when a run starts over. */
  restart(): void {
    this.flush();
    this.events = [];
    this.total = 0;
    this.droppedUntil = undefined;
    this.pause();
    this.event = 0;
    this.onRestart?.();
  }

  finish(): { events: readonly RecordedEvent[]; droppedUntil: number | undefined } {
    this.flush();
    this.pause();
    return { events: this.events, droppedUntil: this.droppedUntil };
  }

  /** Reports a failure that the running code has caused, even if a check of its call is running. */
  private noteFailure(): void {
    const { isOpen, isPaused, observers } = this;
    const before = observers.every(({ isAboutCall }) => isAboutCall) ? observers[0] : undefined;
    if (before !== undefined) [this.isOpen, this.isPaused] = [before.isOpen, before.isPaused];
    if (!this.isPaused) this.onFailure?.();
    [this.isOpen, this.isPaused] = [isOpen, isPaused];
  }

  /** The first step of each site is kept too, so that a reader can be told which names exist. */
  private isWanted([site]: CodeStep, dependencies: Dependencies | undefined): boolean {
    const { writtenName, seenSites } = this;
    if (writtenName === undefined || seenSites.size < seenSites.add(site).size) return true;
    return dependencies?.writes.some(({ name }) => name.includes(writtenName)) === true;
  }

  private isPreferred(event: number): boolean {
    const { preferred } = this;
    return preferred !== undefined && preferred[0] <= event && event <= preferred[1];
  }

  private shorten(): void {
    const [first, last] = [this.steps.slice(0, END_STEPS), this.steps.slice(-END_STEPS)];
    const outcomeOf = ([site, value]: CodeStep): number => 2 * site + Number(value === 'true');
    const seen = new Set([...first, ...last].map(outcomeOf));
    const rare = this.steps
      .slice(END_STEPS, -END_STEPS)
      .filter((step) => !seen.has(outcomeOf(step)) && seen.add(outcomeOf(step)))
      .slice(0, END_STEPS);
    this.omitted += this.steps.length - 2 * END_STEPS - rare.length;
    const kept = new Set([...first, ...rare, ...last]);
    this.dependencies = this.dependencies.filter((_, i) => kept.has(this.steps[i]!));
    this.steps = [...first, ...rare, ...last];
  }

  private flush(): void {
    if (this.steps.length === 0) return;
    if (this.steps.length > 2 * END_STEPS) this.shorten();
    const { event, node, steps, dependencies, omitted } = this;
    this.events.push({
      event,
      node,
      steps,
      ...(dependencies.length > 0 && { dependencies }),
      ...(omitted > 0 && { omitted }),
    });
    this.dependencies = [];
    this.steps = [];
    this.omitted = 0;
    this.total += steps.length;
    if (this.total > this.stepsMax) this.thin();
  }

  /** Drops older events until half of the room is free: first those that repeat, then any. */
  private thin(): void {
    const repeated = new Set<RecordedEvent>();
    const paths = Map.groupBy(
      this.events,
      ({ node, steps }) => `${node} ${steps.map(([s]) => s).join()}`,
    );
    for (const same of paths.values()) for (const one of same.slice(KEPT, -KEPT)) repeated.add(one);
    const dropped = new Set<RecordedEvent>();
    const rankOf = (one: RecordedEvent): number =>
      repeated.has(one) ? Number(this.isPreferred(one.event)) : 2;
    for (const event of this.events.toSorted((a, b) => rankOf(a) - rankOf(b))) {
      if (this.total <= this.stepsMax / 2) break;
      if (dropped.has(event) || this.kept.has(event.event)) continue;
      dropped.add(event);
      this.total -= event.steps.length;
      this.droppedUntil = Math.max(this.droppedUntil ?? 0, event.event);
    }
    this.events = this.events.filter((event) => !dropped.has(event));
  }
}
