import { hasTrait } from './facts.ts';
import type { FaultSite } from './fault-kind.ts';
import type { FaultAction } from './kinds.ts';
import { nodesOf } from './target.ts';

/**
 * Returns the part of an active fault that concerns the `faulty` nodes, or undefined if there is
 * none. The result is the action itself if the fault can continue unchanged. A fault on links is
 * returned as a copy, which the caller must start on the links of the faulty nodes only.
 */
export function confined(
  action: FaultAction,
  faulty: ReadonlySet<string>,
  site: FaultSite,
): FaultAction | undefined {
  if (hasTrait(action.kind, 'untargeted')) return undefined;
  if (!('node' in action)) return { ...action };
  const all = nodesOf(action.node);
  const node = all.filter((id) => faulty.has(id));
  if (node.length === 0 || action.kind === 'reset') return undefined;
  if (action.kind === 'crash-point') {
    const down = node.filter((id) => site.machine(id).currentIncarnation === undefined);
    const { id, atMs } = action;
    return down.length === 0 ? undefined : { id, kind: 'crash', atMs, node: down };
  }
  if (node.length === all.length) return action;
  return action.kind === 'clock' ? { ...action, node, skipMs: 0 } : { ...action, node };
}
