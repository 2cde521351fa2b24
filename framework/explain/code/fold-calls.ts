/** Leaves out the calls of an event that have changed and decided nothing, and checksums. */
import {
  isChange,
  isThrow,
  type Dependencies,
  type RecordedEvent,
  type CodeSite,
  type CodeStep,
  type Recording,
} from '../../definitions/recording/recording.ts';

/** The part of a function's call that has run in one event. */
interface Call {
  /** Undefined if the event has started or resumed the call itself. */
  readonly caller: Call | undefined;
  /** The site of the call's first step, which identifies its function. */
  readonly site: CodeSite;
  /** True if the call has started without a calling statement, as that of a getter does. */
  readonly isGetter: boolean;
  /** True if JSON or bytes are among the arguments. */
  readonly takesEncoded: boolean;
  /** The sites that the call has run. A second run of one reveals a loop. */
  readonly visited: Set<CodeSite>;
  hasCondition: boolean;
  hasLoop: boolean;
  hasResult: boolean;
  isShown: boolean;
}

interface CallStep extends Dependencies {
  readonly step: CodeStep;
  readonly site: CodeSite;
  readonly call: Call;
}

/**
 * Returns the steps of the calls that have had an effect, made a decision or computed a value for
 * either, and of their callers. The caller's line still has the result of a call that is left out.
 * @param isStart true if the event starts a node, whose new objects are its state
 * @param ending the IDs of the steps at which the run has failed, whose calls are shown whole
 */
export function unfoldedSteps(
  { sites, prints = [] }: Recording,
  event: RecordedEvent,
  isStart: boolean,
  ending: readonly number[],
): readonly CodeStep[] {
  if (event.dependencies === undefined) return event.steps;
  const steps = callSteps(sites, event).filter((one) => isStart || !isInitializer(one));
  const parents = new Set(steps.map(({ parent }) => parent));
  // Code that is not recorded may send a message, write to a disk or set a timer.
  const hasEffect = ({ id, site, writes }: CallStep): boolean =>
    site.kind === 'wait' || (site.kind === 'call' && !parents.has(id)) || writes.some(isChange);
  for (const one of steps) {
    const { site, call } = one;
    // A function without a result may have decided to do nothing.
    const hasDecided = (call.hasCondition && !call.hasResult) || isThrow(site);
    if (hasEffect(one) || hasDecided) show(call);
  }
  for (const id of ending) showWholeCall(steps, id);
  const printing = new Set(prints);
  showUsedCalls(steps, (one) => hasEffect(one) && !printing.has(one.id));
  return steps.filter((one) => one.call.isShown && !isRedundant(one)).map(({ step }) => step);
}

function callSteps(sites: readonly CodeSite[], { steps, dependencies }: RecordedEvent): CallStep[] {
  const calls = new Map<number | undefined, Call>();
  const entries = new Set<number | undefined>();
  return steps.map((step, i) => {
    const [links, site] = [dependencies![i]!, sites[step[0]]!];
    const caller = calls.get(links.parent);
    const call =
      caller !== undefined && site.kind !== 'function'
        ? caller
        : {
            ...{ caller, site, isGetter: entries.has(links.parent), isShown: caller === undefined },
            takesEncoded: links.writes.some(({ kind }) => kind === 'encoded'),
            ...{
              visited: new Set<CodeSite>(),
              hasCondition: false,
              hasLoop: false,
              hasResult: false,
            },
          };
    calls.set(links.id, call);
    if (site.kind === 'function') entries.add(links.id);
    call.hasLoop ||= call.visited.has(site);
    call.visited.add(site);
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
 * Shows each call that has returned true or false to shown code, and each one whose result shown
 * code tests, stores, sends or returns from the event.
 */
function showUsedCalls(steps: readonly CallStep[], usesValues: (step: CallStep) => boolean): void {
  const checksums = checksumFunctions(steps);
  const isInChecksum = (call: Call | undefined): boolean =>
    call?.isShown === false && (checksums.has(call.site) || isInChecksum(call.caller));
  const used = new Set<number | undefined>();
  for (const one of steps.toReversed()) {
    const { id, parent, site, reads, step, call } = one;
    const isReturn = site.kind === 'return';
    const isVerdict = (step[1] === 'true' || step[1] === 'false') && call.caller?.isShown === true;
    const isWanted = isVerdict || (used.has(id) && !isPlainGetter(one));
    if (isReturn && isWanted && !isInChecksum(call)) show(call);
    const isUse =
      site.kind === 'condition' || usesValues(one) || (isReturn && call.caller === undefined);
    if (!used.has(id) && !(isUse && call.isShown)) continue;
    if (site.kind === 'function') used.add(parent);
    for (const { from } of reads) used.add(from);
  }
}

/** Returns the functions that have looped over JSON or bytes to compute a single plain value. */
function checksumFunctions(steps: readonly CallStep[]): Set<CodeSite> {
  const composites = new Set(
    steps.flatMap(({ reads }) =>
      reads.filter(({ kind }) => kind !== undefined).map(({ value }) => value),
    ),
  );
  return new Set(
    steps
      .filter(({ site, step }) => site.kind === 'return' && !composites.has(step[1] ?? ''))
      .filter(({ call }) => call.takesEncoded && call.hasLoop)
      .map(({ call }) => call.site),
  );
}

/** Returns true for the `return` of a getter that only passes on a field. */
function isPlainGetter({ call, reads, step }: CallStep): boolean {
  return call.isGetter && !call.hasCondition && reads.length === 1 && reads[0]!.value === step[1];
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
