/** Finds the last changes of fields that are known only by their names. */
import { isChange } from '../../../framework/definitions/recording/recording.ts';
import { capturedText } from '../../../framework/common/value-text.ts';
import type { CodeTarget } from './recorded-code.ts';
import type { RunModel } from './run-model.ts';

export interface Assignment {
  readonly name: string;
  readonly value: string;
  readonly event: number;
  readonly site: number;
  readonly step: number;
}

const ASSIGNMENTS_MAX = 60;

/** Returns the last event up to `until` in which a node published a new value of a field. */
export function lastPublished(
  { data, histories, code }: RunModel,
  node: string,
  name: string,
  until: number,
): CodeTarget | undefined {
  const snapshot = histories
    .get(node)
    ?.shown.findLast(
      ({ record, changed }) => data.event[record]! <= until && changed.includes(name),
    );
  if (snapshot === undefined) return undefined;
  const event = data.event[snapshot.record]!;
  return { event, place: code.placeOfChange(event, name) };
}

/** Returns the last assignment to each name since a node has started, the latest first. */
export function lastAssignments(
  { data, histories, code }: RunModel,
  node: string,
  until: number,
): Assignment[] {
  const crash = histories
    .get(node)
    ?.statuses.findLast(({ record, status }) => status === 'down' && data.event[record]! <= until);
  const since = crash === undefined ? -1 : data.event[crash.record]!;
  const found = new Map<string, Assignment>();
  const { steps } = code.why.graph;
  for (const { event: ran, id: step, siteIndex: site, writes } of steps.toReversed()) {
    const { event } = ran.record;
    if (event <= since || found.size >= ASSIGNMENTS_MAX) break;
    if (ran.node !== node || event > until) continue;
    for (const { name, value } of writes.filter(isChange))
      if (!found.has(name))
        found.set(name, { name, value: capturedText(value), event, site, step });
  }
  return [...found.values()];
}
