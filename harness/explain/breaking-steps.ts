/** Finds the statement that broke a rule, and the steps from which a failure's trail starts. */
import { groupBy } from '../group-by.ts';
import type { RunResult } from '../judge/result.ts';
import { countMentions, type SubjectParts } from '../judge/subject.ts';
import type { CitedStep } from './excerpts.ts';
import { isChange, type DependencyGraph, type GraphStep } from './graph.ts';
import { isComposite } from './names.ts';
import type { Write } from './recording.ts';
import { isNodeStart } from './run-index.ts';

/** The trail of a stalled run starts from the conditions among this many of its last steps. */
const STALL_STEPS = 500;

/**
 * Returns the statement that threw an exception or broke a rule, or one for each of two conflicting
 * events. Returns none if the recording does not single one out.
 */
export function breakingSteps(
  graph: DependencyGraph,
  result: RunResult,
  { fields, events, nodes }: SubjectParts,
): CitedStep[] {
  const stepsIn = (event = -1): readonly GraphStep[] => graph.stepsOf(graph.index.at(event));
  if (result.verdict === 'crash') {
    // The callers that an exception passes through resume after the step that threw it.
    const step = stepsIn(result.event).findLast(({ site }) => site.kind !== 'resume');
    return step === undefined ? [] : [{ step, remark: 'the last statement before the error' }];
  }
  const inEvent = (event: number | undefined): CitedStep[] => {
    const steps = stepsIn(event);
    const change = fields.map((field) => changeOf(graph, steps, field)).find(Boolean);
    if (change !== undefined) return [{ step: change, remark: 'the change that breaks the rule' }];
    if (fields.length > 0) return [];
    const rejected = event === result.event ? graph.step(graph.recording.rejectedStep) : undefined;
    if (rejected !== undefined)
      return [{ step: rejected, remark: 'the check fails on its output' }];
    const last = event === result.event ? graph.step(graph.recording.failedStep) : steps.at(-1);
    if (event === result.event && graph.recording.isInCall === true)
      return last === undefined ? [] : [{ step: last, remark: 'the check fails in this call' }];
    const step = last && resultBefore(graph, last);
    if (step === undefined) return [];
    // A check may only happen to run after a call, such as a read of the state that it compares.
    const { node = '' } = step.event;
    const isNamed = nodes.includes(node) || events.length > 0;
    const isReply =
      graph.servers.has(node) && (result.subject === undefined || isHandler(graph, step));
    return isNamed || isReply ? [{ step, remark: 'returns the result' }] : [];
  };
  return (events.length > 0 ? events.slice(0, 2) : [result.event]).flatMap(inEvent);
}

/**
 * Returns the step of an event that changed a published field. If the code has another name for the
 * field, that is the only statement that has made the same change.
 */
function changeOf(
  graph: DependencyGraph,
  steps: readonly GraphStep[],
  field: string,
): GraphStep | undefined {
  const writing = (isOwn: (write: Write) => boolean): GraphStep[] =>
    steps.filter(({ writes }) => writes.some((write) => isChange(write) && isOwn(write)));
  const hasField = (code: string): boolean =>
    code
      .toLowerCase()
      .split(/[^\w$]/)
      .includes(field.toLowerCase());
  // A field that is an object, such as a log, is changed by a call of one of its methods.
  const isCallOfField = ({ site }: GraphStep): boolean => hasField(site.text.split('(')[0]!);
  const named =
    writing(({ name }) => hasField(name.split('[')[0]!)).at(-1) ??
    writing(() => true)
      .flatMap((step) => graph.callersOf(step).find(isCallOfField) ?? [])
      .at(-1);
  if (named !== undefined || steps.length === 0) return named;
  const { node, record } = steps[0]!.event;
  const published = graph.index.events
    .flatMap(({ notes }) => notes)
    .filter((note) => note.kind === 'state' && note.node === node && note.event <= record.event)
    .map(({ payload }) => (payload as Record<string, unknown>)[field])
    .filter((value) => typeof value === 'number' || typeof value === 'string');
  const [before, after] = published.slice(-2).map((value) => JSON.stringify(value));
  const same = writing(({ old, value }) => old === before && value === after);
  return same.every(({ site }) => site === same[0]!.site) ? same.at(-1) : undefined;
}

/** Returns true if a step has run in the handler of a request, or in a function that it called. */
function isHandler(graph: DependencyGraph, step: GraphStep): boolean {
  const entry = graph.siblingsOf(graph.callersOf(step).at(-1) ?? step)[0]!;
  const { kind, label } = entry.event.record;
  return kind === 'message' && entry.site.within.toLowerCase().endsWith(label.toLowerCase());
}

/** Returns the statement that produced the last result which the user's code gave the harness. */
function resultBefore(graph: DependencyGraph, last: GraphStep): GraphStep | undefined {
  const isOutermost = ({ parent, event }: GraphStep): boolean => {
    const entry = graph.step(parent);
    if (entry === undefined || entry.parent !== undefined) return false;
    if (entry.event !== event) return true;
    // The harness also inspects nodes, with calls that neither wait nor receive a request.
    if (isNodeStart(event.record)) return false;
    const isFirst = graph.stepsOf(event)[0] === entry;
    return entry.writes.some(({ value }) => isFirst || isComposite(value));
  };
  let step = graph
    .stepsOf(last.event)
    .findLast((one) => one.order <= last.order && one.site.kind === 'return' && isOutermost(one));
  // A wrapper, such as one that holds a lock, only passes the result on.
  for (let at = step; at?.site.kind === 'return' || at?.site.kind === 'resume';) {
    if (at.site.kind === 'return') step = at;
    const source = graph.step(at.reads.find(({ value }) => value === step!.raw[1])?.from);
    at = source?.event === last.event ? source : undefined;
  }
  return step;
}

/**
 * Returns the steps on which the failed check depends directly: the last ones of the events that it
 * is about, and the last changes of its subject.
 */
export function failingSteps(
  graph: DependencyGraph,
  { event, class: kind }: RunResult,
  { events, data }: SubjectParts,
): GraphStep[] {
  const numbers = [...events, event ?? graph.index.events.at(-1)?.record.event ?? -1];
  const effects = [...numbers, ...(graph.recording.related ?? [])].flatMap((number) => {
    const own = graph.index.at(number);
    const last = own && (graph.stepsOf(own).at(-1) ?? graph.triggerOf(own));
    if (last === undefined) return [];
    return [...graph.stepsOf(last.event).filter(({ writes }) => writes.some(isChange)), last];
  });
  const strings = data.flatMap(([, value]) => (typeof value === 'string' ? [value] : []));
  const isAbout = (write: Write): boolean =>
    isChange(write) &&
    strings.some((one) => countMentions(`${write.name} ${write.value}`, one) > 0);
  const others =
    kind === 'liveness'
      ? graph.steps.slice(-STALL_STEPS).filter(({ site }) => site.kind === 'condition')
      : graph.steps.filter(({ writes }) => writes.some(isAbout));
  const latest = [...groupBy(others.toReversed(), ({ site }) => site).values()];
  return [...effects, ...latest.map(([step]) => step!)];
}
