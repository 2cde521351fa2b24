/** Finds the faults that have left a run as it would have been without them. */
import type { FaultAction, World } from '../../../../sim/index.ts';
import { mayBeIgnored } from '../../../definitions/judge/idle-reason.ts';
import type { ClusterRun } from '../topology.ts';

/** Returns the IDs of the faults that have not started, or have changed nothing so far. */
export function ineffectiveFaults(world: World): Set<string> {
  const started = world.faultsStarted.filter(({ id }) => !world.hasFaultHadEffect(id));
  return new Set([...world.idleFaults, ...started.map(({ id }) => id)]);
}

/** Returns those of a run's faults that can excuse a failed check, because they had an effect. */
export function excusing(
  { world }: Pick<ClusterRun, 'world'>,
  faults: readonly FaultAction[],
): readonly FaultAction[] {
  const ineffective = ineffectiveFaults(world);
  return faults.filter(({ id }) => !ineffective.has(id));
}

/**
 * Returns the IDs of the faults that have tested nothing so far. Unlike {@link ineffectiveFaults},
 * it leaves out those that have met a node that is immune to them.
 */
export function wastedFaults(world: World): Set<string> {
  const ignored = world.faultsStarted.filter(mayBeIgnored).map(({ id }) => id);
  return ineffectiveFaults(world).difference(new Set(ignored)).union(new Set(world.idleFaults));
}
