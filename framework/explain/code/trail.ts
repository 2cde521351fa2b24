/** Follows dependencies back from the steps at which a failure shows, the nearest first. */
import type { DependencyGraph, GraphStep } from './graph.ts';
import { fieldOf, type Read } from '../../definitions/recording/recording.ts';
import { isNodeStart } from '../trace/run-index.ts';

/**
 * Copying a value adds nothing to the distance. An operand, a condition or a caller adds 1, and
 * this much more if it is in another event.
 */
const EVENT_COST = 3;

/** A step on which the failure depends. */
export interface Lead {
  readonly step: GraphStep;
  /** The length of the shortest chain of dependencies from the failure to the step. */
  readonly distance: number;
  /** The value that led to the step. `ran` if it matters only that the step ran. */
  readonly sought?: Read | 'ran' | undefined;
}

/** The search ends after this many steps. */
const LEADS_MAX = 1000;

/** The search for the conditions that let a step run covers this many earlier steps of its call. */
const GUARD_STEPS_MAX = 100;

/** Returns the steps on which the starts depend, in the order of their distance. */
export function followTrail(graph: DependencyGraph, starts: readonly GraphStep[]): Lead[] {
  const trail: Lead[] = [];
  const seen = new Set<string>();
  // Distances are small integers, so the queue has one list for each.
  const queue: (Lead[] | undefined)[] = [];
  const add = (lead: Lead): unknown => (queue[lead.distance] ??= []).push(lead);
  for (const step of starts) add({ step, distance: 0 });
  for (const leads of queue) {
    for (const lead of leads ?? []) {
      const { step, sought } = lead;
      const key = `${step.id} ${typeof sought === 'object' ? fieldOf(sought) : sought}`;
      if (seen.has(key)) continue;
      seen.add(key);
      if (trail.push(lead) === LEADS_MAX) return trail;
      [...dataSources(graph, lead), ...controlSources(graph, lead)].forEach(add);
    }
  }
  return trail;
}

function eventCost(step: GraphStep, source: GraphStep): number {
  return step.event === source.event ? 0 : EVENT_COST;
}

/** Returns the steps that produced the values that a step used. */
function dataSources(graph: DependencyGraph, { step, distance, sought }: Lead): Lead[] {
  if (sought === 'ran') return [];
  if (graph.isInput(step) && sought !== undefined) {
    const source = graph.senderOf(step, sought) ?? earlierUse(graph, step, sought);
    if (source !== undefined) return [{ step: source, distance, sought }];
  }
  if (step.site.kind === 'function') {
    const caller = graph.isInput(step) ? triggerOf(graph, step) : graph.step(step.parent);
    return caller === undefined
      ? []
      : [{ step: caller, distance: distance + eventCost(step, caller), sought }];
  }
  const carriers = carriersOf(step, sought);
  return step.reads.flatMap((read): Lead[] => {
    const source = graph.step(read.from) ?? outsideSource(graph, step, read);
    // A receiver such as `this.env` only says where the code finds its data.
    if (source === undefined || (read.kind === 'opaque' && source.site.kind !== 'return'))
      return [];
    const cost = carriers.includes(read) ? 0 : 1 + eventCost(step, source);
    return [{ step: source, distance: distance + cost, sought: read }];
  });
}

/** Returns the reads through which the sought value reached a step unchanged. */
function carriersOf({ reads }: GraphStep, sought: Read | undefined): Read[] {
  if (sought === undefined) return [];
  const linked = reads.filter(({ from }) => from !== undefined);
  const equal = linked.filter(({ value }) => value === sought.value);
  const named = equal.filter((read) => fieldOf(read) === fieldOf(sought));
  return named.length > 0 ? named : equal;
}

function earlierUse(graph: DependencyGraph, step: GraphStep, read: Read): GraphStep | undefined {
  const first = graph.firstUseOf(read);
  return first !== undefined && first.event !== step.event && first.order < step.order
    ? first
    : undefined;
}

/** Returns the source of a value that code outside the recording has returned. */
function outsideSource(graph: DependencyGraph, step: GraphStep, read: Read): GraphStep | undefined {
  if (read.from !== undefined || read.kind === undefined || read.kind === 'opaque')
    return undefined;
  const start = graph.startOf(step.event);
  return (
    (read.kind === 'encoded' ? earlierUse(graph, step, read) : undefined) ??
    (start === step.event ? graph.savesBefore(start).at(-1) : undefined)
  );
}

/** Returns the step that sent the message, or ended the wait, that an input received. */
function triggerOf(
  graph: DependencyGraph,
  { event, order, site }: GraphStep,
): GraphStep | undefined {
  const previous = graph.steps[order - 1];
  if (site.kind === 'resume' && previous?.event === event) return previous;
  const trigger = event.record.kind === 'timer' ? undefined : graph.triggerOf(event);
  return trigger === undefined || isNodeStart(trigger.event.record) ? undefined : trigger;
}

/** Returns the conditions, the caller and the message that let a step run. */
function controlSources(graph: DependencyGraph, { step, distance }: Lead): Lead[] {
  const leads: Lead[] = [];
  const siblings = graph.siblingsOf(step);
  const end = siblings.lastIndexOf(step);
  const sites = new Set([step.site]);
  const add = (one: GraphStep, cost: number, sought?: 'ran'): unknown =>
    leads.push({ step: one, distance: distance + cost + eventCost(step, one), sought });
  for (const one of siblings.slice(Math.max(0, end - GUARD_STEPS_MAX), end).toReversed()) {
    // Earlier iterations of a loop did not decide about this one.
    if (sites.has(one.site)) continue;
    sites.add(one.site);
    // A wait that ends at once, as for a free lock, has decided nothing.
    const before = graph.steps[one.order - 1];
    const hasWaited = before?.event !== one.event || before.parent !== one.parent;
    if (one.site.kind === 'resume' && hasWaited) add(one, 1, 'ran');
    if (one.site.kind === 'condition') add(one, 1);
  }
  const parent = graph.step(step.parent);
  if (parent !== undefined) add(parent, Number(step.site.kind === 'function'), 'ran');
  const trigger = graph.isInput(step) ? triggerOf(graph, step) : undefined;
  if (trigger !== undefined) add(trigger, 0);
  return leads;
}
