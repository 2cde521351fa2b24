import type { BrokenAssumption } from '../../framework/definitions/define/assumptions.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { FaultAction, NodeTarget } from '../../sim/index.ts';
import { kvIsLinearizable } from './checks.ts';

/**
 * Returns the labs' assumption about requests if a plan breaks it. A clerk cannot tell whether a
 * copy of its own put has caused an ErrVersion.
 */
export function duplicatedPuts({ faults, clients }: Plan): BrokenAssumption[] {
  const hasClient = (target: NodeTarget | undefined): boolean =>
    target === undefined || clients.some(({ id }) => [target].flat().includes(id));
  const copiesPuts = (fault: FaultAction): boolean =>
    fault.kind === 'duplicate' &&
    fault.types?.includes('put') !== false &&
    hasClient(fault.from) &&
    (hasClient(fault.between?.[0]) || hasClient(fault.between?.[1]));
  const message = "the network does not duplicate a clerk's requests";
  const protects = { safety: [kvIsLinearizable.name] };
  return faults.some(copiesPuts) ? [{ id: 'duplicates', message, protects }] : [];
}

/** Like {@link duplicatedPuts}. A client that believes such an ErrVersion never frees its lock. */
export function duplicatedLockPuts(plan: Plan): BrokenAssumption[] {
  return duplicatedPuts(plan).map((broken) => ({ ...broken, protects: { progress: true } }));
}
