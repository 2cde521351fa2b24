/** Chooses the question with which a report ends, as an example of what a reader can ask. */
import type { OldValue, Question } from '../../harness/record/explanation.ts';
import { isChange, type Location } from '../../harness/record/recording.ts';
import type { DependencyGraph, GraphStep } from '../code/graph.ts';

/**
 * Asks about the first old value of a stall. Otherwise it asks about a field that the cited call
 * has changed, or has read from an earlier event. Returns undefined if there is no such value.
 */
export function nextQuestion(
  graph: DependencyGraph,
  old: readonly OldValue[],
  cited: GraphStep | undefined,
): Question | undefined {
  const held = old.find(({ field }) => field !== undefined);
  if (held !== undefined) return { field: held.field!, node: held.nodes[0]! };
  const node = cited?.event.node;
  if (cited === undefined || node === undefined) return undefined;
  const isEarlier = (source: GraphStep | undefined): boolean =>
    source !== undefined &&
    source.event !== cited.event &&
    source.event.record.timeUs > 0 &&
    source.writes.some(isChange);
  const [field] = graph
    .siblingsOf(cited)
    .filter(({ order }) => order <= cited.order)
    .toReversed()
    .flatMap(({ reads, writes }) => [
      ...writes.filter(isChange),
      ...reads.filter(({ from }) => isEarlier(graph.step(from))),
    ])
    .flatMap((one) => (one.kind === 'opaque' ? [] : (fieldToAsk(one) ?? [])));
  return field === undefined ? undefined : { field, node };
}

/** Returns the name with which `--field` finds a location. Undefined for the result of a call. */
export function fieldToAsk({ name, field = name }: Location): string | undefined {
  // The size of a collection changes with its members.
  const own = /([\w$#]+)\??\.(?:length|size)$/.exec(name)?.[1] ?? field;
  return /^#?[\w$]+$/.test(own) && own !== 'length' ? own.replace('#', '') : undefined;
}
