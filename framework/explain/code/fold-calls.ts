/** Leaves out the calls of an event that have changed and decided nothing. */
import {
  isChange,
  isThrow,
  type Dependencies,
  type RecordedEvent,
  type CodeSite,
  type CodeStep,
} from '../../harness/record/recording.ts';

/** The part of a function's call that has run in one event. */
interface Call {
  /** Undefined if the event has started or resumed the call itself. */
  readonly caller: Call | undefined;
  hasCondition: boolean;
  hasResult: boolean;
  isShown: boolean;
}

interface CallStep extends Dependencies {
  readonly step: CodeStep;
  readonly site: CodeSite;
  readonly call: Call;
}

/**
 * Returns the steps of the calls that have had an effect or made a decision, and of their callers.
 * The caller's line still has the result of a call that is left out.
 * @param isStart true if the event starts a node, whose new objects are its state
 * @param ending the IDs of the steps at which the run has failed, whose calls are shown whole
 */
export function unfoldedSteps(
  sites: readonly CodeSite[],
  event: RecordedEvent,
  isStart: boolean,
  ending: readonly number[],
): readonly CodeStep[] {
  if (event.dependencies === undefined) return event.steps;
  const steps = callSteps(sites, event).filter((one) => isStart || !isInitializer(one));
  const parents = new Set(steps.map(({ parent }) => parent));
  for (const { id, site, writes, call } of steps) {
    // Code that is not recorded may send a message, write to a disk or set a timer.
    const leavesCode = site.kind === 'wait' || (site.kind === 'call' && !parents.has(id));
    // A function without a result may have decided to do nothing.
    const hasDecided = (call.hasCondition && !call.hasResult) || isThrow(site);
    if (leavesCode || hasDecided || writes.some(isChange)) show(call);
  }
  for (const id of ending) showWholeCall(steps, id);
  showDecidingCalls(steps);
  return steps.filter((one) => one.call.isShown && !isRedundant(one)).map(({ step }) => step);
}

function callSteps(sites: readonly CodeSite[], { steps, dependencies }: RecordedEvent): CallStep[] {
  const calls = new Map<number | undefined, Call>();
  return steps.map((step, i) => {
    const [links, site] = [dependencies![i]!, sites[step[0]]!];
    const caller = calls.get(links.parent);
    const call =
      caller !== undefined && site.kind !== 'function'
        ? caller
        : { caller, hasCondition: false, hasResult: false, isShown: caller === undefined };
    calls.set(links.id, call);
    call.hasCondition ||= site.kind === 'condition';
    call.hasResult ||= site.kind === 'return' && step.length > 1;
    return { ...links, step, site, call };
  });
}

function show(call: Call | undefined): void {
  for (let at = call; at?.isShown === false; at = at.caller) at.isShown = true;
}

/** Shows a step's call, and all other code that the calling statement has run. */
function showWholeCall(steps: readonly CallStep[], stepId: number): void {
  const own = steps.find(({ id }) => id === stepId);
  const entry = steps.find(({ call, site }) => call === own?.call && site.kind === 'function');
  const inside = new Set<number | undefined>([stepId, entry?.parent ?? stepId]);
  for (const { id, parent, call } of steps) {
    if (!inside.has(id) && !inside.has(parent)) continue;
    inside.add(id);
    show(call);
  }
}

/**
 * Shows each call that has returned true or false to shown code, and each one whose conditions have
 * chosen a value that shown code tests, stores or returns from the event.
 */
function showDecidingCalls(steps: readonly CallStep[]): void {
  const used = new Set<number | undefined>();
  for (const { id, parent, site, reads, writes, step, call } of steps.toReversed()) {
    const isReturn = site.kind === 'return';
    const isVerdict = (step[1] === 'true' || step[1] === 'false') && call.caller?.isShown === true;
    if (isReturn && (isVerdict || (used.has(id) && call.hasCondition))) show(call);
    const isUse =
      site.kind === 'condition' || writes.some(isChange) || (isReturn && call.caller === undefined);
    if (!used.has(id) && !(isUse && call.isShown)) continue;
    if (site.kind === 'function') used.add(parent);
    for (const { from } of reads) used.add(from);
  }
}

/** Returns true for a step that gives a field of a new instance its first value. */
function isInitializer({ site, writes: [write] }: CallStep): boolean {
  if (write?.name.startsWith('this.') !== true) return false;
  return site.kind === 'variable' || (site.within === 'constructor' && write.old === 'undefined');
}

/** Returns true for the head of a callee, and for a local name of an instance or a function. */
function isRedundant({ site, reads, writes, step: [, value], call }: CallStep): boolean {
  if (site.kind === 'function') return call.caller !== undefined;
  if (site.kind !== 'variable' || !site.text.includes(' = ') || writes.some(isChange)) return false;
  if (reads.length === 0) return value === 'function' || site.text.endsWith(' = this');
  return reads.every((read) => read.kind === 'opaque' && read.value === value);
}
