/** Applies a run's settings to the reference clerks of labs 4 and 5. */
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { ReplicatedClerkRules } from '../../kvsrv/index.ts';
import { CALL_TIMEOUT_MS, callWithin } from '../../kvsrv/replicated/clerk.ts';
import type { PortTimes, Rebuildable } from '../../raft/factory.ts';
import type { groupClerk, GroupClerkPorts } from '../../shardkv/index.ts';
import { PlanError } from '../../sim/index.ts';
import {
  noteReferenceTimeouts,
  usesReferenceTimeouts,
  type TimingParams,
} from '../lab3-raft/timing.ts';
import { isBuiltFromParts } from '../../framework/loader/user-code/complete-layers.ts';

type Run = Pick<Tester<unknown, unknown>, 'world' | 'params'>;

/** A factory that `groupClerk` has built, or `replicatedKvClerk`, which takes the same parts. */
type BuiltClerk = Rebuildable<
  { rules: ReplicatedClerkRules; ports: GroupClerkPorts },
  typeof groupClerk
>;

const hasParts = (make: object): make is BuiltClerk => isBuiltFromParts(make);
const hasReferenceTimeout = (make: object): boolean =>
  hasParts(make) && (make.ports.call as PortTimes).timeoutMs === CALL_TIMEOUT_MS;

/** Returns the timeout of a run's clerk, as `--set` spells it, if it is known. */
export function clerkTimingOf(t: Run): Record<string, number> {
  const { clerkTimeoutMs = CALL_TIMEOUT_MS } = t.params as TimingParams;
  return usesReferenceTimeouts(t, 'clerk') ? { clerkTimeoutMs } : {};
}

/**
 * Records that a client or a controller uses a clerk of this factory. The layers do not show that,
 * because a solution of lab 5 may ignore the group clerks that it is offered.
 */
export function noteClerk(t: Run, make: object): void {
  if (hasReferenceTimeout(make)) noteReferenceTimeouts(t, 'clerk');
}

/**
 * Builds a clerk's factory again with the timeout that a plan asks for. A factory
 * that is not made of the reference's parts is returned as it is.
 * @throws PlanError if the plan sets the timeout of a clerk that chooses its own
 */
export function plannedClerk<Make extends object>(t: Run, make: Make): Make {
  const { clerkTimeoutMs } = t.params as TimingParams;
  if (clerkTimeoutMs !== undefined && !hasReferenceTimeout(make)) {
    throw new PlanError(
      'clerkTimeoutMs applies only to the reference clerk, but the clerk of this run has its own ' +
        'timeout; change it in its code instead',
    );
  }
  if (!hasParts(make)) return make;
  return make.build(
    make.rules,
    clerkTimeoutMs === undefined ? make.ports : { ...make.ports, call: callWithin(clerkTimeoutMs) },
  ) as Make;
}
