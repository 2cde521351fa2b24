import type { FaultAction, Random } from '../../../../sim/index.ts';
import type { InjectedFault } from '../../../definitions/define/tester.ts';
import type { Ends } from '../exposure.ts';

/**
 * The place where a strategy adds faults. The stage decides when a fault starts: now in a run in
 * progress, at a message of an earlier run, or near the start for a lasting condition.
 */
export interface Stage {
  readonly random: Random;
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  /** Returns the TCP connections of a node that a reset can hit. */
  connectionsOf(node: string): readonly Ends[];
  /**
   * Adds a fault that lasts `ms`.
   * @param mayWait true if the fault may first let the messages in flight arrive
   * @returns the fault as it is in the plan, or undefined if it is not tolerated
   */
  add(fault: InjectedFault, ms: number, mayWait?: boolean): FaultAction | undefined;
}
