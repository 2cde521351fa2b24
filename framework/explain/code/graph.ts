/**
 * Links the recorded steps of all nodes. A recorder knows the sources of values within one process.
 * The graph uses the trace to continue through messages and the disk.
 */
import type { TraceRecord } from '../../../sim/index.ts';
import {
  fieldOf,
  type Dependencies,
  type Read,
  type RecordedEvent,
  type Recording,
} from '../../definitions/recording/recording.ts';
import type { CodeSite, CodeStep, Write } from '../../definitions/recording/recording.ts';
import { captureValue } from '../../common/value-text.ts';
import { isNodeStart, RunIndex, type RunEvent } from '../trace/run-index.ts';

/** One execution of a site. */
export interface GraphStep extends Dependencies {
  /** The position among all recorded steps. */
  readonly order: number;
  readonly event: RunEvent;
  readonly site: CodeSite;
  readonly siteIndex: number;
  /** The texts of the values that the site's kind defines. */
  readonly values: readonly string[];
  /** The first of them: a result, the outcome of a condition, or the first argument of a call. */
  readonly value: string | undefined;
}

/** The search for the sender of a value ends after this many causes of an event. */
const CAUSES_MAX = 30;

const CALLERS_MAX = 8;

/** A value is identified by its text alone if the text has at least this many characters. */
const DISTINCTIVE_LENGTH = 10;

export class DependencyGraph {
  readonly index: RunIndex;
  readonly recording: Recording;
  /** All steps up to the failure, in the order in which they ran. */
  readonly steps: GraphStep[] = [];
  private readonly byId = new Map<number | undefined, GraphStep>();
  private readonly byEvent: ReadonlyMap<RunEvent | undefined, readonly GraphStep[]>;
  private readonly byCall: ReadonlyMap<number | undefined, readonly GraphStep[]>;
  private readonly starts: readonly RunEvent[];
  /** The nodes that have received a request. */
  readonly servers: ReadonlySet<string | undefined>;
  private firstUses: Map<string, GraphStep> | undefined = undefined;

  /** @param last the number of the last event to include */
  constructor(trace: Iterable<TraceRecord>, recording: Recording, last?: number) {
    this.recording = recording;
    this.index = new RunIndex(trace, recording, last);
    for (const recorded of recording.events) {
      const { event: number, steps, dependencies } = recorded;
      const event = this.index.at(number);
      if (event === undefined) continue;
      const ofErrors = errorSteps(recording, recorded);
      for (const [i, raw] of steps.entries()) {
        const [siteIndex, values] = [raw[0], raw.slice(1) as string[]];
        const [site, order] = [recording.sites[siteIndex]!, this.steps.length];
        const links = dependencies?.[i] ?? withoutLinks(site, raw, order);
        const { id, parent, reads } = links;
        if (ofErrors.has(id) || ofErrors.has(parent)) continue;
        const writes = site.kind === 'assignment' ? this.stateWrites(links) : links.writes;
        const step = {
          id,
          parent,
          reads,
          writes,
          order,
          event,
          site,
          siteIndex,
          values,
          value: values[0],
        };
        this.steps.push(step);
        this.byId.set(id, step);
      }
    }
    this.byEvent = Map.groupBy(this.steps, ({ event }) => event);
    this.byCall = Map.groupBy(this.steps, callOf);
    this.starts = this.index.events.filter(({ record }) => isNodeStart(record));
    this.servers = serversOf(this.index.events);
  }

  step(id: number | undefined): GraphStep | undefined {
    return this.byId.get(id);
  }

  stepsOf(event: RunEvent | undefined): readonly GraphStep[] {
    return this.byEvent.get(event) ?? [];
  }

  /** Returns the steps of the function call in which a step ran, without those of its callees. */
  siblingsOf(step: GraphStep): readonly GraphStep[] {
    const call = callOf(step);
    if (call !== undefined) return this.byCall.get(call)!;
    return this.stepsOf(step.event).filter(
      (one) => one.parent === undefined && one.site.within === step.site.within,
    );
  }

  /** Returns the calls that led to a step on its own node, innermost first. */
  callersOf(step: GraphStep): GraphStep[] {
    const callers: GraphStep[] = [];
    for (
      let entry = this.step(callOf(step));
      entry !== undefined && callers.length < CALLERS_MAX;
    ) {
      const caller = this.step(entry.parent);
      // A callback that runs in a later event was only registered by that call.
      if (caller?.event !== entry.event) break;
      callers.push(caller);
      entry = this.step(callOf(caller));
    }
    return callers;
  }

  /** Returns the event that started the incarnation in which an event ran. */
  startOf({ node, record }: RunEvent): RunEvent | undefined {
    return this.starts.findLast((one) => one.node === node && one.record.event <= record.event);
  }

  /**
   * Returns the step that produced a value, on whichever node, or undefined if the value is a
   * constant or its source was not recorded.
   */
  sourceOf(step: GraphStep, read: Read): GraphStep | undefined {
    const source = this.step(read.from);
    if (read.from === undefined) return this.isInput(step) ? this.senderOf(step, read) : undefined;
    if (source === undefined) return undefined;
    const input = this.inputBehind(source, read);
    const sender = input && this.senderOf(input, read);
    if (input === source) return sender ?? source;
    if (sender !== undefined && sender.event.node !== step.event.node) return sender;
    return source.site.kind === 'function' ? (this.step(source.parent) ?? source) : source;
  }

  /** Follows the copies of the object that holds a value, such as a reply, back to its arrival. */
  private inputBehind(step: GraphStep | undefined, read: Read): GraphStep | undefined {
    if (step === undefined || this.isInput(step)) return step;
    if (step.value === read.value || step.site.kind === 'assignment') return undefined;
    const copied = step.reads.findLast(({ kind }) => kind === 'object')?.from;
    return this.inputBehind(this.step(step.site.kind === 'function' ? step.parent : copied), read);
  }

  /** Returns the start of the function in which a step ran. Names do not identify functions. */
  functionOf(step: GraphStep): CodeSite | undefined {
    return this.step(callOf(step))?.site;
  }

  /** Returns the files whose code handles the requests with some names. */
  filesHandling(names: RegExp | undefined): Set<number | undefined> {
    // A service also runs in such an event if an unrecorded layer calls it, but not on the request.
    const isHandled = (event: RunEvent): boolean => {
      const [first] = this.stepsOf(event);
      if (first === undefined) return false;
      const isGo = this.recording.files[first.site.file]!.path.endsWith('.go');
      const { payload } = event.record;
      return (
        isGo ||
        first.value === captureValue(payload).text ||
        first.writes.some(({ name }) => Object.hasOwn(payload ?? {}, name))
      );
    };
    return new Set(
      this.index.events
        .filter(({ record }) => record.kind === 'message' && names?.test(record.label))
        .filter(isHandled)
        .map((one) => this.stepsOf(one).find(({ site }) => site.kind === 'condition')?.site.file),
    );
  }

  /** Returns true if a step receives its values from code that is not recorded. */
  isInput({ site, parent, reads, event }: GraphStep): boolean {
    // A function that returns a promise has not produced that promise's value.
    const isUnknown = ({ from, value }: Read): boolean => {
      const source = this.step(from);
      return from === undefined || (source?.site.kind === 'return' && source.value !== value);
    };
    if (site.kind === 'resume') return reads.every(isUnknown);
    return site.kind === 'function' && this.step(parent)?.event !== event;
  }

  /** Returns the step, in an event that led to an input, that wrote the same field and value. */
  senderOf(input: GraphStep, read: Read): GraphStep | undefined {
    const resolver = this.resolverOf(input);
    if (resolver !== undefined) return resolver;
    const [field, { value }] = [fieldOf(read), read];
    const isSame = (write: Write): boolean => write.value === value && fieldOf(write) === field;
    let sender: string | undefined;
    for (const event of this.index.causesOf(input.event, CAUSES_MAX)) {
      if (sender !== undefined && event.node !== sender) break;
      if (event === input.event) continue;
      const steps = this.stepsOf(event).filter(({ site }) => site.kind !== 'function');
      const found = steps.findLast(
        (one) =>
          one.writes.some(isSame) ||
          (one.site.kind === 'return' && one.value === value && one === steps.at(-1)),
      );
      if (found !== undefined) return found;
      if (event.node !== input.event.node) sender = event.node;
    }
    return undefined;
  }

  /** Returns the call, such as `resolve(result)`, that has passed the result of a wait. */
  private resolverOf({ site, reads, event, order }: GraphStep): GraphStep | undefined {
    const [result] = reads;
    if (site.kind !== 'resume' || result?.kind === undefined) return undefined;
    return this.stepsOf(event).findLast(
      (one) => one.order < order && one.site.kind === 'call' && one.value === result.value,
    );
  }

  /** Returns the last step before an event in its chain of causes. */
  triggerOf(event: RunEvent): GraphStep | undefined {
    const causes = this.index.causesOf(event, CAUSES_MAX).slice(1);
    return this.stepsOf(causes.find((one) => this.byEvent.has(one))).at(-1);
  }

  /**
   * Returns the first step that had a long value, such as a command or a snapshot. This bridges
   * layers that are not recorded, such as the reference Raft below a user's service.
   */
  firstUseOf({ value, kind }: Read): GraphStep | undefined {
    if (kind === 'opaque') return undefined;
    if (this.firstUses === undefined) {
      this.firstUses = new Map();
      for (const step of this.steps.toReversed()) {
        for (const text of step.values)
          if (text.length >= DISTINCTIVE_LENGTH) this.firstUses.set(text, step);
      }
    }
    return this.firstUses.get(value);
  }

  /** Returns the recorded steps with which a node wrote to its disk before an event. */
  savesBefore({ node, record }: RunEvent): GraphStep[] {
    return (this.recording.saves ?? [])
      .flatMap((id) => this.step(id) ?? [])
      .filter(({ event }) => event.node === node && event.record.event < record.event);
  }

  /** A Go handler assigns to the fields of its reply, which are not part of the node's state. */
  private stateWrites({ parent, writes }: Dependencies): readonly Write[] {
    let entry = this.step(parent);
    while (entry !== undefined && !this.isInput(entry)) entry = this.step(entry.parent);
    const reply = entry?.event.record.kind === 'message' ? entry.writes[1]?.name : undefined;
    if (reply === undefined) return writes;
    return writes.map((one) =>
      one.name.startsWith(`${reply}.`) ? { ...one, old: undefined } : one,
    );
  }
}

/**
 * Returns the IDs of the writes to errors, and of the constructors that have made them. Such code
 * only describes a failure, so the graph leaves it out.
 */
function errorSteps(
  { sites }: Recording,
  { steps, dependencies = [] }: RecordedEvent,
): Set<unknown> {
  const ids = new Set<unknown>();
  for (const [i, { id, parent = id, writes }] of dependencies.entries()) {
    if (writes[0]?.isOnError !== true) continue;
    const { kind, within } = sites[steps[i]![0]]!;
    ids.add(kind === 'assignment' && within === 'constructor' ? parent : id);
  }
  return ids;
}

/** Over TCP a response is an ordinary message, so only the first one between two nodes counts. */
function serversOf(events: readonly RunEvent[]): Set<string | undefined> {
  const [servers, links] = [new Set<string | undefined>(), new Set<string>()];
  for (const { node, record } of events) {
    if (record.kind === 'answer') servers.add(record.from);
    if (record.kind !== 'message' || links.has(`${node} ${record.from}`)) continue;
    links.add(`${record.from} ${node}`);
    servers.add(node);
  }
  return servers;
}

/** Returns the ID of the `function` step of the call to which a step belongs. */
function callOf({ site, id, parent }: GraphStep): number | undefined {
  return site.kind === 'function' ? id : parent;
}

/** Returns what can be known about a step whose dependencies were not recorded. */
function withoutLinks(
  { kind, target = '' }: CodeSite,
  [, old, value = '']: CodeStep,
  order: number,
): Dependencies {
  const writes = kind === 'assignment' ? [{ name: target, old, value }] : [];
  return { id: -1 - order, reads: [], writes };
}
