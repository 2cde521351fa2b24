/** The state of a node before and after an event, and the event that last changed each field. */
import { fieldsText } from '../../harness/value-text.ts';
import type { CodeTarget } from './recorded-code.ts';
import type { RunModel } from './run-model.ts';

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
    value === undefined ? '–' : fieldsText(value, VALUE_ROOM);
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
 * Returns the fields and elements that a node's code has changed since the node last started: those
 * of the event itself (`now`), and the others with their current value (`earlier`). A collection is
 * left out if one of its elements has changed since the collection was last recorded as a whole.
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
  const fields = new Map<string, FieldChange & { isNow: boolean; isOutdated: boolean }>();
  for (const { event: ran, id, site, reads, writes } of code.why.graph.steps) {
    const at = ran.record.event;
    if (ran.node !== node || at <= since || at > event) continue;
    const update = (name: string, change: object): void => {
      Object.assign(fields.get(`${site.file} ${name}`) ?? {}, change);
    };
    for (const { name, value } of reads) update(name, { after: value, isOutdated: false });
    for (const { name, old, value, kind } of writes) {
      if (old === undefined) continue;
      for (const { index } of old === value ? [] : name.matchAll(/[.[]/g)) {
        update(name.slice(0, index), { isOutdated: true });
      }
      const isPart = (key: string): boolean => key.startsWith(`${site.file} ${name}[`);
      if (kind !== undefined)
        for (const key of [...fields.keys()].filter(isPart)) fields.delete(key);
      const known = fields.get(`${site.file} ${name}`);
      const isNow = at === event;
      // A constructor may assign the value that the field was declared with.
      const last = isNow || (old === value && known) ? known?.last : { event: at, step: id };
      const before = known?.isNow === true ? known.before : old;
      fields.set(`${site.file} ${name}`, {
        name,
        before,
        after: value,
        last,
        isNow,
        isOutdated: false,
      });
    }
  }
  const current = [...fields.values()].filter(({ isOutdated }) => !isOutdated);
  const earlier = current
    .filter(({ isNow }) => !isNow)
    .toSorted((a, b) => b.last!.event - a.last!.event)
    .map((field) => ({ ...field, before: field.after }));
  return { now: current.filter(({ isNow }) => isNow), earlier };
}
