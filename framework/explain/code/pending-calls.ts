/** Finds the operations and requests that had not returned when a run ended, with their stacks. */
import { isAwaited, type HistoryLine } from '../../definitions/define/history.ts';
import type { SubjectParts } from '../../definitions/judge/subject.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { hasNote, isNodeStart, timeOf } from '../trace/run-index.ts';

export interface PendingCall {
  readonly title: string;
  /** The wait, and then the calls that led to it. */
  readonly steps: readonly GraphStep[];
}

const CALLS_MAX = 2;
const NODES_MAX = 5;
const CLIENTS_MAX = 20;

/** A call that is younger than this share of the run may still have returned in time. */
export const AGE_MIN = 0.1;

/** A younger call that is still running at the end counts if it has lasted this long, in µs. */
const WAITED_US = 1_000_000;

/**
 * Returns the oldest pending calls that wait in different places. A call that the check has named
 * comes first. A last entry without steps names the other clients that wait.
 * @param history shows which operations have ended without a result, which a trace does not
 * @param isPart true if the recording has ended before the run, with the same operations pending
 * @param isDeadlock true if nothing was left that could have ended a wait
 */
export function pendingCalls(
  graph: DependencyGraph,
  subject: SubjectParts,
  history: readonly HistoryLine[],
  isPart: boolean,
  isDeadlock: boolean,
): PendingCall[] {
  const calls = suspendedStacks(graph)
    .flatMap((steps) => {
      const entries = steps.map(({ parent }) => graph.step(parent));
      // A client may make its first call as it starts.
      const isNamedClient = (step: GraphStep | undefined): boolean =>
        subject.nodes.includes(step?.event.node ?? '') && !graph.servers.has(step!.event.node);
      // A task that the code has started without waiting for it may be meant to run forever.
      const starters = graph.callersOf(steps[0]!).slice(steps.length - 1);
      const first = graph.step((starters.at(-1) ?? steps.at(-1)!).parent);
      const isBackground =
        starters.some((one) => !needsResult(graph, one)) ||
        graph.step(first?.parent)?.event.node === steps[0]!.event.node;
      // A handler may just return the promise of the function that waits.
      const entry =
        entries.findLast(isEntry) ??
        (isBackground ? undefined : (entries.findLast(isNamedClient) ?? [first].find(isEntry)));
      if (entry === undefined) return [];
      const isOld = entry.event.record.timeUs <= oldUntilUs(graph);
      const isLast = steps[0]!.event === graph.steps.at(-1)!.event;
      const isCited = subject.events.includes(entry.event.record.event);
      const isStuck = isOld || (isLast && (isDeadlock || hasWaited(graph, entry)));
      return isStuck || isCited ? [{ entry, steps, isCited }] : [];
    })
    .filter(isFirstReturn())
    .toSorted((a, b) => Number(b.isCited) - Number(a.isCited) || a.entry.order - b.entry.order);
  const latest = new Map(history.map((line) => [line.client, isAwaited(line)]));
  const clients = waitingClients(graph, oldUntilUs(graph)).filter((id) => latest.get(id) ?? true);
  return describeCalls(graph, calls, clients, isPart);
}

/** Returns each wait that has not ended, and then the calls that await it, innermost first. */
export function suspendedStacks(graph: DependencyGraph): GraphStep[][] {
  const { index, recording } = graph;
  const crashes = new Map(
    index.events.flatMap(({ notes }) =>
      notes.filter(({ kind }) => kind === 'crash').map(({ node, event }) => [node, event] as const),
    ),
  );
  // The end of a wait may be missing from the part of a recording that was thinned out.
  const isCertain = ({ event: { node, record } }: GraphStep): boolean =>
    record.event > Math.max(crashes.get(node) ?? 0, recording.droppedUntil ?? 0);
  const isWaiting = (call: GraphStep): boolean => {
    const last = graph.siblingsOf(call).at(-1)!;
    // A caller in Go blocks in the call itself, whereas one in JavaScript awaits the result.
    const isGo = recording.files[call.site.file]!.path.endsWith('.go');
    return isGo ? last === call && !call.site.text.startsWith('go ') : last.site.kind === 'wait';
  };
  const waits = graph.steps.filter(
    (step) => step.site.kind === 'wait' && graph.siblingsOf(step).at(-1) === step,
  );
  const unsettled = (recording.unsettled ?? []).flatMap((id) => graph.step(id) ?? []);
  const stacks = [...waits, ...unsettled].filter(isCertain).map((step) => {
    const callers = graph.callersOf(step);
    // A task outlives the call that has spawned it.
    const end = callers.findIndex((caller) => !isWaiting(caller));
    return [step, ...(end === -1 ? callers : callers.slice(0, end))];
  });
  const outer = new Set(stacks.flatMap((steps) => steps.slice(1).map(({ parent }) => parent)));
  return stacks.filter(([step]) => !outer.has(step!.parent));
}

/** Returns a filter that drops a handler's own return if an inner one has put off its reply. */
function isFirstReturn(): (call: { entry: GraphStep; steps: readonly GraphStep[] }) => boolean {
  const returned = new Set<GraphStep>();
  return ({ entry, steps }) => {
    if (steps[0]!.site.kind !== 'return') return true;
    const isFirst = !returned.has(entry);
    returned.add(entry);
    return isFirst;
  };
}

function oldUntilUs({ index }: DependencyGraph): number {
  return (index.events.at(-1)?.record.timeUs ?? 0) * (1 - AGE_MIN);
}

/** A call in a loop that takes no time is as old as the share of the events that it has lasted. */
function hasWaited({ index }: DependencyGraph, { event: { record } }: GraphStep): boolean {
  const last = index.events.at(-1)!.record;
  return last.timeUs - record.timeUs >= WAITED_US || record.event <= last.event * (1 - AGE_MIN);
}

function describeCalls(
  graph: DependencyGraph,
  calls: readonly { readonly entry: GraphStep; readonly steps: readonly GraphStep[] }[],
  clients: readonly string[],
  isPart: boolean,
): PendingCall[] {
  const named = new Set<string | undefined>();
  const shown = [...Map.groupBy(calls, ({ steps }) => steps[0]!.site).values()]
    .slice(0, CALLS_MAX)
    .map(([first, ...others]) => {
      const { event, site } = first!.entry;
      const name = site.within === '' ? 'a call' : site.within;
      const call = `On ${event.node}, ${name} was called at ${timeOf(event)}`;
      const nodes = new Set(
        others.filter(({ entry }) => entry.site === site).map(({ entry }) => entry.event.node),
      );
      nodes.delete(event.node);
      const listed = [...nodes].slice(0, NODES_MAX);
      for (const node of [event.node, ...listed]) named.add(node);
      const more = listed.length === 0 ? '' : ` (nor on ${listed.join(', ')})`;
      const state =
        isPart && !hasNote(event, 'invocation')
          ? `had not returned by ${timeOf(graph.index.events.at(-1)!)}`
          : 'has not returned';
      return { title: `${call} and ${state}${more}:`, steps: first!.steps };
    });
  const others = clients.filter((node) => !named.has(node));
  if (shown.length === 0 || others.length === 0) return shown;
  const more = others.length > CLIENTS_MAX ? ` and ${others.length - CLIENTS_MAX} more` : '';
  const list = others.slice(0, CLIENTS_MAX).join(', ') + more;
  return [...shown, { title: `An operation is also pending on ${list}.`, steps: [] }];
}

/** Returns the nodes whose last operation was called by some time, and has not returned. */
function waitingClients({ index }: DependencyGraph, calledUs: number): string[] {
  const waiting = new Set<string>();
  for (const { kind, node = '', timeUs } of index.events.flatMap(({ notes }) => notes)) {
    if (kind === 'invocation' && timeUs <= calledUs) waiting.add(node);
    else if (kind === 'invocation' || kind === 'completion' || kind === 'crash')
      waiting.delete(node);
  }
  return [...waiting];
}

/** Returns true if a caller waits, or has returned the promise of its call. */
function needsResult(graph: DependencyGraph, call: GraphStep): boolean {
  const { kind, line } = graph.siblingsOf(call).at(-1)!.site;
  return kind === 'wait' || (kind === 'return' && line === call.site.line);
}

/** Returns true for an operation, and for a call that a request or the test has made. */
function isEntry(step: GraphStep | undefined): boolean {
  if (step === undefined) return false;
  const { event, parent } = step;
  return hasNote(event, 'invocation') || (parent === undefined && !isNodeStart(event.record));
}
