import type { FaultSpan } from '../../report/trace/fault-spans.ts';

/** A fault that blocks all messages on some links. */
export interface Cut {
  readonly fault: FaultSpan;
  /** Returns true if the fault blocks messages from one node to another. */
  blocks(from: string, to: string): boolean;
}

/**
 * Returns the partitions and cut links among a run's faults. They are parsed from the descriptions
 * in the trace, because the fault plan lacks the faults that a scenario's own code injects.
 */
export function cutsOf(faults: readonly FaultSpan[]): Cut[] {
  return faults.flatMap((fault) => {
    const blocks = parseCut(fault.text);
    return blocks === undefined ? [] : [{ fault, blocks }];
  });
}

function parseCut(text: string): Cut['blocks'] | undefined {
  const [, kind, rest = ''] = /^(partition|cut) (.*)$/.exec(text) ?? [];
  if (kind === 'partition') {
    const groups = rest.split(' | ').map((group) => group.split(' '));
    return (from, to) =>
      [from, to].every((id) => groups.some((group) => group.includes(id))) &&
      !groups.some((group) => group.includes(from) && group.includes(to));
  }
  // Ignore a fault that drops only some message types, because other messages still get through.
  if (kind === undefined || rest.includes(' of ')) return undefined;
  const [one = '', other = 'all'] = rest.split(/ [->] /);
  const leads = (from: string, to: string): boolean => has(one, from) && has(other, to);
  return rest.includes(' > ') ? leads : (from, to) => leads(from, to) || leads(to, from);
}

function has(target: string, id: string): boolean {
  return target === 'all' || target.split(' ').includes(id);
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
