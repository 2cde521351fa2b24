/** Lists the functions that a server has run in order to send a reply. */
import type { ReplyPath } from '../../definitions/recording/explanation.ts';
import { isNodeStart, type RunEvent } from '../trace/run-index.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';

/** A reply is followed back through at most this many tasks that have woken each other. */
const WAKES_MAX = 5;

/** A reply that a check has judged. */
export interface JudgedReply extends Pick<ReplyPath, 'client' | 'request'> {
  /** The event in which the server has sent it. */
  readonly event: RunEvent;
}

/**
 * Returns the functions that ran in the event of a reply, and in the server's events that woke its
 * task. Returns undefined if none of them was recorded.
 * @param isShown returns false for a step of a lower layer, which is listed only if the layer above
 *   has called it
 */
export function replyPath(
  graph: DependencyGraph,
  { event, client, request }: JudgedReply,
  isShown: (step: GraphStep) => boolean,
): ReplyPath | undefined {
  const steps = wakers(graph, event)
    .flatMap((one) => graph.stepsOf(one))
    .filter((step) => [step, ...graph.callersOf(step)].some(isShown));
  // The start of a call that has waited may not have been recorded.
  const byFunction = Map.groupBy(steps, (step) => graph.functionOf(step) ?? step.site.within);
  const firsts = Array.from(byFunction.values(), ([first]) => first!);
  if (firsts.length === 0) return undefined;
  return {
    server: event.node!,
    client,
    request,
    timeUs: event.record.timeUs,
    events: [...new Set(steps.map((step) => step.event.record.event))],
    functions: firsts.map(({ id, site: { file, line, within } }) => {
      return { path: graph.recording.files[file]!.path, line, within, step: id };
    }),
  };
}

/** Returns an event, preceded by those of its node that have led to it without any wait. */
function wakers(graph: DependencyGraph, event: RunEvent): RunEvent[] {
  const causes = graph.index.causesOf(event, WAKES_MAX + 1);
  const isWoken = ({ record }: RunEvent): boolean =>
    record.kind === 'wake' || (record.kind === 'start' && !isNodeStart(record));
  const end = causes.findIndex(
    (one, i) => i > 0 && (one.node !== event.node || !isWoken(causes[i - 1]!)),
  );
  return causes.slice(0, end === -1 ? undefined : end).toReversed();
}
