import { isCutMove } from '../../pack/moves.ts';
import type { FaultSpan } from '../../explain/trace/fault-spans.ts';
import type { StartedAction } from '../../explain/trace/started-action.ts';
import { nodesOf } from '../../../sim/faults/target.ts';

/** A fault that blocks all messages on some links. */
export interface Cut {
  readonly fault: FaultSpan;
  /** Returns true if the fault blocks messages from one node to another. */
  blocks(from: string, to: string): boolean;
}

/** Returns the partitions and cut links among a run's faults. */
export function cutsOf(faults: readonly FaultSpan[]): Cut[] {
  return faults.flatMap((fault) => {
    const { action, id } = fault;
    const blocks = blocksOf(isCutMove(action.kind, id) ? { ...action, kind: 'cut' } : action);
    return blocks === undefined ? [] : [{ fault, blocks }];
  });
}

/**
 * Returns a test for the links that a fault blocks, or undefined if it blocks none.
 * @param type a message type. Default: only a fault that blocks all types counts
 */
export function blocksOf(action: StartedAction, type: string = ''): Cut['blocks'] | undefined {
  const { kind, groups = [], types, between } = action;
  if (kind === 'partition') {
    return (from, to) =>
      [from, to].every((id) => groups.some((group) => group.includes(id))) &&
      !groups.some((group) => group.includes(from) && group.includes(to));
  }
  if (kind !== 'cut' || types?.includes(type) === false) return undefined;
  const [one, other] = between ?? [action.from, action.to];
  const leads = (from: string, to: string): boolean => has(one, from) && has(other, to);
  return between === undefined ? leads : (from, to) => leads(from, to) || leads(to, from);
}

function has(target: StartedAction['node'], id: string): boolean {
  return target === undefined || nodesOf(target).includes(id);
}

/** Returns the sides of a partition or of a cut in both directions. Other faults have none. */
export function namedSides({
  kind,
  groups = [],
  between = [[]],
}: StartedAction): (readonly string[])[] {
  if (kind === 'partition') return [...groups];
  const [one, other] = between;
  return kind === 'cut' && other !== undefined ? [nodesOf(one), nodesOf(other)] : [];
}

/** Groups nodes that can reach each other, directly or indirectly. The largest group is first. */
export function sidesOf(ids: readonly string[], cuts: readonly Cut[]): string[][] {
  const isLinked = (a: string, b: string): boolean =>
    !cuts.some((cut) => cut.blocks(a, b)) || !cuts.some((cut) => cut.blocks(b, a));
  const left = new Set(ids);
  const sides: string[][] = [];
  for (const first of left) {
    const side = [first];
    left.delete(first);
    for (const member of side) {
      for (const id of left) if (isLinked(member, id) && left.delete(id)) side.push(id);
    }
    sides.push(ids.filter((id) => side.includes(id)));
  }
  return sides.toSorted((a, b) => b.length - a.length);
}
