/** Joins a trace with a recording, so that the stories can look up what each event did. */
import { isEvent, topicOf, type TraceRecord } from '../../sim/index.ts';
import { groupBy } from '../group-by.ts';
import type { Recording, Site, Step } from './recording.ts';

/** An event with its notes and its steps. */
export interface RunEvent {
  readonly record: TraceRecord;
  /** The node whose code ran, or that the event crashed or restarted. */
  readonly node: string | undefined;
  readonly notes: readonly TraceRecord[];
  readonly steps: readonly Step[];
}

/** Matches a call that changes a collection or a file, and captures its name. */
const MUTATION =
  /([\w$#]+)(?<!this|env)\.(set|add|delete|push|pop|(un)?shift|splice|clear|put|append|save)\w*\(/;

/** Matches a built-in function of Go that changes a collection, and captures its name. */
const GO_MUTATION = /^(?:delete|clear|copy)\([\w.]*?(\w+)[,)[]/;

/** The start of a node lasts until its first message, but no longer than this. */
const START_US = 50_000;
const START_EVENTS_MAX = 30;

export class RunIndex {
  /** The events up to the failure, in order. */
  readonly events: readonly RunEvent[];
  readonly recording: Recording;
  readonly nodes: ReadonlySet<string | undefined>;
  /** The files of a layer below the failure, in which nothing is known to have gone wrong. */
  lowerLayer: ReadonlySet<number> = new Set();
  private readonly byNumber = new Map<number, Mutable>();
  /** For each outcome of a site, the number of events in which it occurred. */
  private readonly counts = new Map<number, number>();
  /** For each outcome, the number of other outcomes that had occurred before it. */
  private readonly ranks: ReadonlyMap<number, number>;
  private readonly byNode: ReadonlyMap<string | undefined, readonly RunEvent[]>;
  /** The file of the test, if the code under test is in other files. */
  private readonly testFile: number | undefined;
  private readonly fields = new Map<Site, string | undefined>();

  /** @param last the number of the last event to include */
  constructor(trace: Iterable<TraceRecord>, recording: Recording, last: number = Infinity) {
    this.recording = recording;
    const recorded = new Set(recording.events.map(({ event }) => event));
    for (const record of trace) {
      if (record.event > last) break;
      if (isEvent(record) && !recorded.has(record.event - 1)) this.dropIfQuiet(record.event - 1);
      const known = this.byNumber.get(record.event);
      if (known !== undefined) {
        known.notes.push(record);
        known.node ??= record.node;
      } else if (isEvent(record)) {
        this.byNumber.set(record.event, { record, node: record.node, notes: [], steps: [] });
      }
    }
    for (const { event, node, steps } of recording.events) {
      const known = this.byNumber.get(event);
      if (known === undefined) continue;
      known.steps = known.steps.length === 0 ? steps : [...known.steps, ...steps];
      known.node = node ?? known.node;
      for (const outcome of new Set(steps.map((step) => this.outcomeOf(step)))) {
        this.counts.set(outcome, (this.counts.get(outcome) ?? 0) + 1);
      }
    }
    this.events = [...this.byNumber.values()];
    this.byNode = groupBy(this.events, ({ node }) => node);
    this.nodes = new Set(this.byNode.keys());
    this.ranks = new Map([...this.counts.keys()].map((outcome, rank) => [outcome, rank]));
    const { files } = recording;
    const scenario = files.findIndex(({ text }) => /\bdefine(Scenario|System)\b/.test(text));
    if (files.length > 1) this.testFile = scenario;
  }

  /** Forgets an event whose code was not recorded, unless it changed the state of the run. */
  private dropIfQuiet(event: number): void {
    if (event > (this.recording.droppedUntil ?? 0)) return;
    const notes = this.byNumber.get(event)?.notes ?? [];
    if (notes.every(({ kind }) => topicOf(kind) === 'network')) this.byNumber.delete(event);
  }

  at(event: number): RunEvent | undefined {
    return this.byNumber.get(event);
  }

  siteOf(step: Step): Site {
    return this.recording.sites[step[0]]!;
  }

  eventsOf(node: string | undefined): readonly RunEvent[] {
    return this.byNode.get(node) ?? [];
  }

  /**
   * Returns true if a node has recorded an operation, or if the code under test handles none of its
   * messages.
   */
  isClient(node: string | undefined): boolean {
    const events = this.eventsOf(node);
    return (
      events.some((event) => hasNote(event, 'invocation')) ||
      events.every(
        ({ record, steps }) =>
          record.kind !== 'message' || steps.every((step) => this.isTestCode(step)),
      )
    );
  }

  isRestart(event: RunEvent): boolean {
    return isNodeStart(event.record) && (event.record.incarnation ?? 1) > 1;
  }

  isLowerLayer(step: Step): boolean {
    return this.lowerLayer.has(this.siteOf(step).file);
  }

  isTestCode(step: Step): boolean {
    return this.siteOf(step).file === this.testFile;
  }

  /** Returns a string that is equal for the steps of one function. */
  functionOf(step: Step): string {
    const { file, within } = this.siteOf(step);
    return `${file} ${within}`;
  }

  functionsOf(steps: readonly Step[]): Set<string> {
    return new Set(steps.map((step) => this.functionOf(step)));
  }

  /** Returns the names that the conditions and expressions of some steps mention. */
  namesRead(steps: readonly Step[]): Set<string> {
    const reads = steps
      .map((step) => this.siteOf(step))
      .filter(({ kind }) => kind === 'condition' || kind === 'variable' || kind === 'return');
    return new Set(reads.flatMap(({ text }) => text.match(/[\w$#]+/g) ?? []));
  }

  /** Identifies a site together with the result of its condition, or whether it changed a field. */
  outcomeOf(step: Step): number {
    const isOn = this.siteOf(step).kind === 'condition' ? step[1] === 'true' : this.isChange(step);
    return 2 * step[0] + Number(isOn);
  }

  isChange(step: Step): boolean {
    return this.siteOf(step).kind === 'assignment' && step[1] !== step[2];
  }

  /** Returns the field, collection or non-local variable that a step changes, if any. */
  fieldWritten(step: Step): string | undefined {
    const site = this.siteOf(step);
    if (site.kind === 'assignment' && !this.isChange(step)) return undefined;
    if (!this.fields.has(site)) {
      this.fields.set(
        site,
        site.kind === 'call'
          ? (MUTATION.exec(site.text) ?? GO_MUTATION.exec(site.text))?.[1]
          : fieldOf(site),
      );
    }
    return this.fields.get(site);
  }

  /** Returns the number of events in which the step's site had the same outcome. */
  countOf(step: Step): number {
    return this.counts.get(this.outcomeOf(step)) ?? 0;
  }

  /** Returns 1 for an outcome that occurred in one event, and about 0 if it occurred in all. */
  rarityOf(step: Step): number {
    return 1 - Math.log(this.countOf(step)) / Math.log(this.events.length + 1);
  }

  /** Returns 0 for the first outcome that the run reached, and about 1 for the last new one. */
  latenessOf(step: Step): number {
    return this.ranks.get(this.outcomeOf(step))! / this.ranks.size;
  }

  /** Returns a string that is equal for events of one type that took one path through the code. */
  pathOf({ record, steps }: RunEvent): string {
    const outcomes = new Set(steps.map((step) => this.outcomeOf(step)));
    return `${record.label} ${[...outcomes].join()}`;
  }

  /** Returns the state that an event's node had published before the event. */
  stateBefore({ record, node }: RunEvent): Record<string, unknown> | undefined {
    let state: Record<string, unknown> | undefined;
    for (const event of this.events) {
      if (event.record.event >= record.event) break;
      for (const { kind, payload } of event.notes.filter((note) => note.node === node)) {
        if (kind === 'crash') state = undefined;
        if (kind === 'state') state = Object.assign(state ?? {}, payload);
      }
    }
    return state;
  }

  /** Returns a node's start as one event, with the steps of the tasks and file reads it began. */
  wholeStart(start: RunEvent): RunEvent {
    const parts = new Map([[start.record.event, start]]);
    for (let n = start.record.event + 1; parts.size < START_EVENTS_MAX; n++) {
      const event = this.at(n);
      if (event === undefined || event.record.timeUs > start.record.timeUs + START_US) break;
      if (event.node !== start.node) continue;
      if (event.record.from !== undefined) break;
      if (parts.has(event.record.cause)) parts.set(n, event);
    }
    return { ...start, steps: [...parts.values()].flatMap(({ steps }) => steps) };
  }

  /** Returns an event and the events that caused it, latest first. */
  *causesOf(event: RunEvent | undefined): Generator<RunEvent, undefined> {
    for (let at = event; at !== undefined;) {
      yield at;
      at = at.record.cause < at.record.event ? this.at(at.record.cause) : undefined;
    }
  }
}

interface Mutable extends RunEvent {
  node: string | undefined;
  readonly notes: TraceRecord[];
  steps: readonly Step[];
}

/** Returns true if the event starts or restarts its node, rather than a task. */
export function isNodeStart({ kind, label }: TraceRecord): boolean {
  return kind === 'start' && label === 'start';
}

export function hasNote({ notes }: RunEvent, kind: TraceRecord['kind']): boolean {
  return notes.some((note) => note.kind === kind);
}

/** Returns the name of the field that a site sets: `nextIndex` for `this.nextIndex[peer] = 1`. */
export function fieldOf({ target = '' }: Site): string | undefined {
  return /([\w$#]+)$/.exec(target.replace(/\[.*$/, ''))?.[1];
}
