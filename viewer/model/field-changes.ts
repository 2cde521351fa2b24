/** The state of a node before and after an event, and the event that last changed each field. */
import { compact } from '../../harness/define/compact.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { Assignment, Place } from './recorded-code.ts';
import type { RunModel } from './run-model.ts';

/** An event, and a line that it ran if one is known. */
export interface CodeTarget {
  readonly event: number;
  readonly place?: Place | undefined;
}

export interface FieldChange {
  readonly name: string;
  readonly before: string;
  readonly after: string;
  /** The last change before the event. Undefined if there was none. */
  readonly last: CodeTarget | undefined;
}

/** The maximum length of a published value, in characters. */
const VALUE_ROOM = 120;

/** Returns the fields that a node has published with `env.show`, or that its scenario reveals. */
export function publishedFields(model: RunModel, node: string, event: number): FieldChange[] {
  const { data, histories } = model;
  const history = histories.get(node);
  const before = history?.after(data.firstOf(event) - 1)?.fields ?? {};
  const after = history?.after(data.firstOf(event + 1) - 1)?.fields ?? {};
  const textOf = (value: unknown): string =>
    value === undefined ? '–' : compact(value, VALUE_ROOM);
  return Object.keys({ ...before, ...after }).map((name) => ({
    name,
    before: textOf(before[name]),
    after: textOf(after[name]),
    last: lastPublished(model, node, name, event - 1),
  }));
}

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

/**
 * Returns the fields that a node's code has assigned since the node last started: those of the
 * event itself (`now`), and the others with the value that they were last given (`earlier`). A
 * field is identified by its text, so `a[i]` stands for every element assigned under that name.
 */
export function assignedFields(
  { data, histories, code }: RunModel,
  node: string,
  event: number,
): { now: FieldChange[]; earlier: FieldChange[] } {
  const crash = histories
    .get(node)
    ?.statuses.findLast(({ record, status }) => status === 'down' && data.event[record]! < event);
  const since = crash === undefined ? -1 : data.event[crash.record]!;
  const own = code.assignmentsOf(node).filter((one) => one.event > since && one.event <= event);
  const [now, earlier]: [FieldChange[], FieldChange[]] = [[], []];
  for (const same of groupBy(own, ({ file, target }) => `${file} ${target}`).values()) {
    const { target: name, after } = same.at(-1)!;
    const first = same.find((one) => one.event === event);
    // The value that a whole list was given is out of date once an element has changed.
    const isPart = ({ target }: Assignment): boolean =>
      target.startsWith(`${name}[`) || target.startsWith(`${name}.`);
    if (!first && own.slice(own.lastIndexOf(same.at(-1)!)).some(isPart)) continue;
    const previous = same.filter((one) => one.event < event);
    // A constructor may assign the value that the field was declared with.
    const change = previous.findLast((one) => one.before !== one.after) ?? previous[0];
    const last = change && { event: change.event, place: change };
    (first ? now : earlier).push({ name, before: first?.before ?? after, after, last });
  }
  return { now, earlier: earlier.toSorted((a, b) => b.last!.event - a.last!.event) };
}
