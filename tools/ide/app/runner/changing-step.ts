/** Finds the statement that has made the change which a row of the timeline shows. */
import { changeOf } from '../../../../framework/explain/code/breaking-steps.ts';
import type { DependencyGraph, GraphStep } from '../../../../framework/explain/code/graph.ts';
import type { Part } from '../../../../framework/explain/timeline/changes.ts';
import { pathText } from '../../../../framework/explain/timeline/differences.ts';
import type { Analysis } from '../../../../framework/explain/timeline/timeline.ts';
import { isChange } from '../../../../framework/definitions/recording/recording.ts';

/** The fields of Raft's `view` from which the timeline derives a field with another name. */
const VIEW_FIELDS: ReadonlyMap<unknown, string> = new Map([
  ['term', 'currentTerm'],
  ['lastIndex', 'log'],
]);

/**
 * Returns the statement behind the first change in a node's row for which one is recorded. A number
 * that has gone down comes first, because most state only grows. Undefined if no statement is
 * recorded, because any other statement of the event would mislead.
 */
export function changingStep(
  graph: DependencyGraph,
  { facts, changes }: Analysis,
  event: number,
  node: string,
): GraphStep | undefined {
  const row = facts.find(
    (one) => one.type === 'change' && one.event === event && one.nodes[0] === node,
  );
  const { parts = [] } = changes.changes.find(({ record }) => record === row?.record) ?? {};
  const steps = graph.stepsOf(graph.index.at(event));
  // A row's values include the paths of its parts, in the order in which the row shows them.
  return row?.values
    ?.flatMap((value) => parts.filter(({ path }) => pathText(path) === value))
    .toSorted((a, b) => Number(isLowered(b)) - Number(isLowered(a)))
    .map((part) => stepOfPart(graph, steps, part))
    .find(Boolean);
}

function isLowered({ old, value }: Part): boolean {
  return typeof old === 'number' && typeof value === 'number' && value < old;
}

function stepOfPart(
  graph: DependencyGraph,
  steps: readonly GraphStep[],
  part: Part,
): GraphStep | undefined {
  const { path, item, isOnDisk } = part;
  if (isOnDisk) {
    const [, field] = path;
    const saves = steps.filter(({ id }) => graph.recording.saves?.includes(id));
    const assignment = typeof field === 'string' ? changeOf(graph, steps, field) : undefined;
    return assignment ?? (saves.length === 1 ? saves[0] : undefined);
  }
  const field = String(path[0]);
  if (item !== undefined) {
    const key = JSON.stringify(item.id);
    const writesItem = ({ writes }: GraphStep): boolean =>
      writes.some((write) => isChange(write) && write.keys?.includes(key));
    return changeOf(graph, steps, field) ?? steps.findLast(writesItem);
  }
  // A statement that stores an element, such as `log.push`, cannot have lowered a number.
  const candidates = isLowered(part)
    ? steps.filter(({ writes }) => writes.every(({ keys = [] }) => keys.length === 0))
    : steps;
  const source = VIEW_FIELDS.get(field);
  return (
    (source === undefined ? undefined : changeOf(graph, candidates, source)) ??
    changeOf(graph, steps, field)
  );
}
