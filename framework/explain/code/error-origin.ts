/** Finds the statement at which an error started, before any code caught or wrapped it. */
import type { FailureDetails } from '../../definitions/judge/result.ts';
import {
  isNormalReturn,
  isThrow,
  UNWINDING_EVENTS,
} from '../../definitions/recording/recording.ts';
import { isInFile, stackPlaces } from '../../definitions/recording/stack-places.ts';
import type { CitedStep } from './excerpts.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { HANDOVER_EVENTS } from './judged-result.ts';

/** Returns the last step before a run's error, and its line if that is a later one. */
export function errorOrigin(
  graph: DependencyGraph,
  { event = -1, stack }: FailureDetails,
): Pick<CitedStep, 'step' | 'line'> | undefined {
  const { files, sites } = graph.recording;
  const last = graph.index.at(event);
  // The callers that an exception passes through resume after the step that threw it.
  const stepsIn = (events: number): GraphStep[] =>
    graph.index
      .causesOf(last, events)
      .toReversed()
      .flatMap((one) => graph.stepsOf(one))
      .filter(({ site }) => site.kind !== 'resume');
  const steps = stepsIn(UNWINDING_EVENTS).filter((one) => one.event.node === last?.node);
  for (const place of stackPlaces(stack)) {
    const file = files.findIndex(({ path }) => isInFile(place, path));
    const onLine = sites.filter((site) => site.file === file && site.line === place.line);
    // A statement that throws may have no step, so an earlier one of its function stands for it.
    const step = steps.findLast(
      (one) =>
        one.site.file === file &&
        one.site.line <= place.line &&
        onLine.some(({ within }) => within === one.site.within) &&
        !hasReturned(graph, one),
    );
    if (step === undefined) continue;
    return step.site.line === place.line ? { step } : { step, line: place.line };
  }
  // The harness may rethrow an error in a later event, in which none of the user's code runs.
  const step = stepsIn(1).at(-1) ?? stepsIn(HANDOVER_EVENTS).findLast(({ site }) => isThrow(site));
  return step && { step };
}

/** Returns true if a step's call has ended normally, as one that only creates an error does. */
function hasReturned(graph: DependencyGraph, step: GraphStep): boolean {
  const { site, value } = graph.siblingsOf(step).at(-1)!;
  return isNormalReturn(site, value);
}
