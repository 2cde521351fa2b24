import { namesProblem, formatValue, type Problem } from './fault-kind.ts';

/**
 * The nodes that a fault targets. They are given by name, by label (`{label: 'zone', is: 'a'}`), or
 * by one of the scenario's selectors (`{select: 'leader'}`), which is called when the fault starts.
 */
export type NodeTarget =
  | string
  | readonly string[]
  | { readonly label: string; readonly is: string }
  | { readonly select: string };

/**
 * Selects the messages that a fault affects. An absent field matches everything. `between` matches
 * both directions between two targets, or all messages to or from a single target.
 */
export interface Messages {
  readonly from?: NodeTarget | undefined;
  readonly to?: NodeTarget | undefined;
  readonly between?: readonly [NodeTarget, NodeTarget?] | undefined;
  /** Message types: a method for requests, `<method>.reply` for replies. */
  readonly types?: readonly string[] | undefined;
}

/** The fields of an action that hold a single target. */
const SINGLE = ['node', 'from', 'to'] as const;

interface Targeted {
  readonly node?: NodeTarget | undefined;
  readonly from?: NodeTarget | undefined;
  readonly to?: NodeTarget | undefined;
  readonly between?: readonly [NodeTarget, NodeTarget?] | undefined;
  readonly groups?: readonly (readonly string[])[] | undefined;
}

/** Validates the shape of an action's targets and message types. Returns undefined if valid. */
export function namingProblem(action: object): Problem | undefined {
  const { between, groups, types, ...fields } = action as Targeted & Pick<Messages, 'types'>;
  for (const field of SINGLE) {
    const target = fields[field];
    if (target !== undefined && !isTarget(target)) return { field, why: noTarget(target) };
  }
  if (between !== undefined && !isListOf(between, 1, isTarget)) {
    return {
      field: 'between',
      why: `expected a list of one or two targets, got ${formatValue(between)}`,
    };
  }
  const isNames = (list: unknown): boolean => isListOf(list, 0, isName);
  if (groups !== undefined && !isListOf(groups, 2, isNames)) {
    return {
      field: 'groups',
      why: `expected at least two lists of nodes, got ${formatValue(groups)}`,
    };
  }
  return namesProblem('types', types);
}

function noTarget(got: unknown): string {
  return `expected a node, a list of nodes, {label, is} or {select}, got ${formatValue(got)}`;
}

function isTarget(value: unknown): boolean {
  if (isName(value) || isListOf(value, 0, isName)) return true;
  if (typeof value !== 'object' || value === null) return false;
  const { label, is, select } = value as Record<string, unknown>;
  return isName(select) || (isName(label) && isName(is));
}

function isListOf(value: unknown, least: number, isOne: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length >= least && value.every((item) => isOne(item));
}

function isName(value: unknown): boolean {
  return typeof value === 'string';
}

/** Returns every target of an action, with the name of the field that holds it. */
export function targetsOf(
  action: object,
): { readonly field: string; readonly target: NodeTarget }[] {
  const fields = action as Targeted;
  const targets: { field: string; target: NodeTarget }[] = [];
  const add = (field: string, target: NodeTarget | undefined): void => {
    if (target !== undefined) targets.push({ field, target });
  };
  for (const field of SINGLE) add(field, fields[field]);
  fields.between?.forEach((target, i) => add(`between[${i}]`, target));
  fields.groups?.forEach((target, i) => add(`groups[${i}]`, target));
  return targets;
}

/** Returns a copy of the action with labels and selectors resolved to node names. */
export function withTargets<A extends object>(
  action: A,
  resolve: (target: NodeTarget) => readonly string[],
): A {
  const fields = action as Targeted;
  const concrete = (target: NodeTarget): NodeTarget =>
    isConcrete(target) ? target : resolve(target);
  const single = SINGLE.flatMap((field) => {
    const target = fields[field];
    return target === undefined ? [] : [[field, concrete(target)] as const];
  });
  const between = fields.between?.map((target) => target && concrete(target));
  return { ...action, ...Object.fromEntries(single), ...(between && { between }) };
}

export function isConcrete(target: NodeTarget): target is string | readonly string[] {
  return typeof target === 'string' || Array.isArray(target);
}

/** Returns the distinct node names in a resolved target. */
export function nodesOf(target: NodeTarget): readonly string[] {
  if (typeof target === 'string') return [target];
  if (Array.isArray(target)) return [...new Set(target as readonly string[])];
  throw new Error(`the target ${JSON.stringify(target)} was never resolved`);
}

/** Formats a target for display: `s0`, `s0 s1`, `zone=a` or `the leader`. */
export function describeTarget(target: NodeTarget | undefined): string {
  if (target === undefined) return 'all';
  if (isConcrete(target)) return nodesOf(target).join(' ') || 'nobody';
  return 'select' in target ? `the ${target.select}` : `${target.label}=${target.is}`;
}
