import { PlanError, type World } from '../../../../sim/index.ts';
import type { HealthyNodes } from '../../../definitions/define/tester.ts';

/**
 * Returns the nodes that are not among the healthy ones.
 * @throws PlanError if `healthy` has the wrong form, or names a node that does not exist
 */
export function faultyNodes(world: World, healthy: HealthyNodes): string[] {
  const isList = Array.isArray(healthy);
  const named: unknown = isList
    ? healthy
    : (healthy as { majorityOf?: unknown } | undefined)?.majorityOf;
  if (!Array.isArray(named) || named.length === 0) {
    throw new PlanError(
      `keepHealthy: expected a list of nodes or { majorityOf: nodes }, ` +
        `got ${JSON.stringify(healthy)}`,
    );
  }
  const ids = [...new Set(named as string[])];
  const unknown = ids.findIndex((id) => !world.nodeIds().includes(id));
  if (unknown >= 0) {
    const known = world.targets().join(', ');
    throw new PlanError(
      `keepHealthy: unknown node ${JSON.stringify(ids[unknown])}; use one of: ${known}`,
    );
  }
  if (isList) return world.targets().filter((id) => !ids.includes(id));
  const shuffled = world.streams.stream('healthy majority').shuffle(ids);
  return shuffled.slice(0, (ids.length - 1) >> 1);
}
