/** Collects the last calls of the functions that have one name, however long the run is. */
import { functionNameAt, isNormalReturn } from '../../../definitions/recording/recording.ts';
import type {
  CallRequest,
  CodeSite,
  CodeStep,
  Dependencies,
  RecordedCall,
  RecordedCalls,
} from '../../../definitions/recording/recording.ts';
import { END_STEPS, type StepLog } from '../../../definitions/recording/step-log.ts';

/** A call that waits, such as a background loop, keeps this many of its events. */
const EVENTS_MAX = 4;

interface OpenCall extends RecordedCall {
  readonly events: {
    event: number;
    node: string | undefined;
    steps: CodeStep[];
    omitted: number;
  }[];
  omittedEvents: number;
  end: CodeStep;
  /** The IDs of the call's steps that can be the parent of another step. */
  readonly parents: number[];
}

export class CallLog {
  private readonly request: CallRequest;
  private readonly sites: readonly CodeSite[];
  private readonly running: Pick<StepLog, 'event' | 'node'>;
  private readonly byFunction = new Map<string, OpenCall[]>();
  private readonly byParent = new Map<number | undefined, OpenCall>();
  private selected = 0;
  private total = 0;

  constructor(
    request: CallRequest,
    sites: readonly CodeSite[],
    running: Pick<StepLog, 'event' | 'node'>,
  ) {
    this.request = request;
    this.sites = sites;
    this.running = running;
  }

  /** Notes that a site runs, and returns true if its step should be added. */
  visit(index: number): boolean {
    const site = this.sites[index]!;
    const { name, nodes, events } = this.request;
    if (site.within !== name) return false;
    if (functionNameAt(site) === name) this.total++;
    const { event, node = '' } = this.running;
    return events[0] <= event && event <= events[1] && nodes?.includes(node) !== false;
  }

  add(step: CodeStep, links: Dependencies): void {
    const site = this.sites[step[0]]!;
    const isEntry = functionNameAt(site) === this.request.name;
    const call = isEntry ? this.begin(site, step, links) : this.byParent.get(links.parent);
    if (call === undefined) return;
    if (site.kind === 'function' || site.kind === 'call') {
      call.parents.push(links.id);
      this.byParent.set(links.id, call);
    }
    const end = this.sites[call.end[0]]!;
    // A `finally` block runs after the return.
    const isCleanup = isNormalReturn(end, call.end[1]) && site.kind !== 'return';
    if (links.parent === call.entry.id && !isCleanup) call.end = step;
    const { event, node } = this.running;
    const { events } = call;
    if (events.at(-1)?.event !== event) events.push({ event, node, steps: [], omitted: 0 });
    if (events.length > EVENTS_MAX) call.omittedEvents += events.splice(1, 1).length;
    const latest = events.at(-1)!;
    if (latest.steps.push(step) === 3 * END_STEPS)
      latest.omitted += latest.steps.splice(END_STEPS, END_STEPS).length;
  }

  finish(): RecordedCalls {
    const calls = [...this.byFunction.values()].flat();
    const { selected, total } = this;
    return { kept: calls.toSorted((a, b) => a.entry.id - b.entry.id), selected, total };
  }

  private begin(site: CodeSite, step: CodeStep, entry: Dependencies): OpenCall {
    const call = { site, entry, events: [], omittedEvents: 0, end: step, parents: [] };
    const place = `${site.file}:${site.line}`;
    const calls = this.byFunction.get(place) ?? [];
    this.byFunction.set(place, calls);
    this.selected++;
    if (calls.push(call) > this.request.max)
      for (const id of calls.shift()!.parents) this.byParent.delete(id);
    return call;
  }
}
