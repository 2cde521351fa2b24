/**
 * Spreads the servers of an experiment over the regions of its network profile. The distances are
 * delay faults, so they end when the run heals, and code with short timeouts can then recover.
 */
import { nodesOf } from '../../../sim/faults/target.ts';
import { profileByName, type FaultAction } from '../../../sim/index.ts';
import { sum } from '../../common/sum.ts';
import { regionNames } from '../../definitions/define/regions.ts';
import { groupsOf, type Topology } from './topology.ts';

/** The ID of a distance is this prefix and a pair of regions, such as `eu>us`. */
const PREFIX = 'regions ';

/** Returns true for a fault that stands for the distance between two regions. */
export function isDistance({ id }: FaultAction): boolean {
  return id.startsWith(PREFIX);
}

/** The servers of each group take the regions in turn. All other nodes are in the first region. */
export function distanceFaults(profile: string, topology: Topology): FaultAction[] {
  const { servers, others, clients, regions } = topology;
  // A scenario that places its own nodes already has the profile's distances.
  if (regions.size > 0) return [];
  const placeOf = (id: string): number =>
    Math.max(0, ...groupsOf(topology).map((group) => group.indexOf(id))) % regionNames.length;
  const nodesIn = (region: string): string[] =>
    [...servers, ...others, ...clients].filter((id) => regionNames[placeOf(id)] === region);
  return Object.entries(profileByName(profile).regionUs ?? {}).flatMap(([pair, us]) => {
    const [a = [], b = []] = pair.split('>').map(nodesIn);
    if (a.length === 0 || b.length === 0) return [];
    const extraMs = [us / 1000, us / 1000] as const;
    return {
      id: PREFIX + pair,
      kind: 'delay',
      atMs: 0,
      between: [a, b],
      extraMs,
      isOptional: true,
    };
  });
}

/** Returns the region of each node that has one, by its label or by the plan's distances. */
export function placementOf(
  faults: readonly FaultAction[],
  { regions }: Topology,
): Map<string, string> {
  const placement = new Map(regions);
  for (const fault of faults) {
    if (fault.kind !== 'delay' || !isDistance(fault)) continue;
    for (const [i, region] of fault.id.slice(PREFIX.length).split('>').entries())
      for (const id of nodesOf(fault.between?.[i] ?? [])) placement.set(id, region);
  }
  return placement;
}

/** Returns a bound on the time that faults add to a message, which covers only one distance. */
export function longestDelayMs(faults: readonly FaultAction[]): number {
  const delayMs = (fault: FaultAction): number => (fault.kind === 'delay' ? fault.extraMs[1] : 0);
  const others = faults.filter((fault) => !isDistance(fault));
  return sum(others, delayMs) + Math.max(0, ...faults.filter(isDistance).map(delayMs));
}

/** Returns the highest {@link longestDelayMs} of the faults that are in force at the same time. */
export function peakDelayMs(faults: readonly FaultAction[]): number {
  const delays = faults.filter((fault) => fault.kind === 'delay');
  let [peakMs, inForce] = [0, [] as FaultAction[]];
  for (const fault of delays.toSorted((a, b) => a.atMs - b.atMs)) {
    inForce = [...inForce, fault].filter(({ untilMs = Infinity }) => fault.atMs < untilMs);
    peakMs = Math.max(peakMs, longestDelayMs(inForce));
  }
  return peakMs;
}
