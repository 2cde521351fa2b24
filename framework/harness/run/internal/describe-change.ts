/** Describes the step of a node, or the operation, in which a user's invariant was violated. */
import { describeThrown } from '../../../../sim/index.ts';
import { plainJson } from '../../../../sim/network/canonical-json.ts';
import { callText, shortenedText, valueText } from '../../../common/value-text.ts';
import type { EndedOperation } from './client-operations.ts';
import type { Change, State } from './lab-states.ts';

/** The fields that say nothing about a step. */
const OMITTED = new Set(['id', 'isUp', 'incarnation', 'majority']);

/** The number of changes inside one field, such as its keys, that a message lists. */
const MAX_CHANGES = 3;

/** Lists a node's simple fields and what has changed, and returns the changed fields' names. */
export function describeChange({ node, before, beforeCrash }: Change): {
  readonly text: string;
  readonly fields: string[];
} {
  const last: State | undefined = before ?? beforeCrash;
  const fields: string[] = [];
  const parts = Object.entries(node).flatMap(([name, value]) => {
    if (typeof value === 'function' || OMITTED.has(name)) return [];
    const changes = last && Object.keys(last).includes(name) ? diff(name, last[name], value) : [];
    if (changes.length === 0) return typeof value === 'object' ? [] : `${name} ${textOf(value)}`;
    fields.push(name);
    const more = changes.length - MAX_CHANGES;
    return [...changes.slice(0, MAX_CHANGES), ...(more > 0 ? [`${more} more in ${name}`] : [])];
  });
  const list = parts.join(', ');
  const hasChangedFields = before !== undefined && node.isUp;
  if (list !== '' && hasChangedFields)
    return { text: `${node.id} ${node === before ? 'still' : 'now'} has ${list}`, fields };
  return { text: `${node.id} ${verbOf(node, before, last)}${list && ` with ${list}`}`, fields };
}

/** Names an operation with its result, its duration and any retries. */
export function describeOperation({ line, operation, error }: EndedOperation): string {
  const call = `${line.client}'s ${line.label ?? callText(line.input)}`;
  const { callMs, returnMs, requests } = operation;
  const after =
    `after ${Math.round(1000 * (returnMs - callMs)) / 1000} ms` +
    (requests.length > 1 ? ` and ${requests.length} requests` : '');
  if (error !== undefined) return `${call} threw ${after}: ${describeThrown(error).message}`;
  const end =
    line.status === 'ok' ? `returned ${valueText(line.output)}` : 'ended without a result';
  return `${call} ${end} ${after}`;
}

function verbOf(node: State, before: State | undefined, last: State | undefined): string {
  if (before === undefined) return `has ${last ? 'restarted' : 'started'}`;
  if (node === before) return node.isUp ? 'is unchanged' : 'is still down';
  return node.isUp ? 'has run an event' : 'has crashed (isUp is now false)';
}

function diff(path: string, before: unknown, after: unknown): string[] {
  if (before === after) return [];
  const [old, now] = [partsOf(before), partsOf(after)];
  if (old === undefined || now === undefined)
    return [`${path} ${textOf(before)} -> ${textOf(after)}`];
  const pathOf = (key: string): string =>
    after instanceof Map
      ? `${path}[${JSON.stringify(key)}]`
      : Array.isArray(after) || after instanceof Set
        ? `${path}[${key}]`
        : `${path}.${key}`;
  const keys = new Set([...old.keys(), ...now.keys()]);
  return [...keys].flatMap((key) => diff(pathOf(key), old.get(key), now.get(key)));
}

/** Returns undefined for a simple value. */
function partsOf(value: unknown): Map<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (value instanceof Set) return new Map(Object.entries([...value]));
  return value instanceof Map ? (value as Map<string, unknown>) : new Map(Object.entries(value));
}

function textOf(value: unknown): string {
  if (value === undefined || (typeof value !== 'string' && typeof value !== 'object'))
    return String(value);
  const text = typeof value === 'string' && /^\w+$/.test(value) ? value : plainJson(value);
  return shortenedText(text, 60, 0);
}
