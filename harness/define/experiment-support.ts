import type { ClientPlan, JsonObject } from './plan.ts';
import type { Random } from '../../sim/index.ts';

/** The largest sizes that the labs accept in an experiment. */
export const MAX_SERVERS = 15;
export const MAX_CLIENTS = 100;

/** The plan and the history of this many operations fit into a worker's default memory. */
export const MAX_OPERATIONS = 400_000;

/**
 * Tells an experiment how to apply options such as `--time` and `--crash` to a scenario. A built-in
 * scenario accepts faults and a load only if it has this, because a script relies on its own.
 */
export interface ExperimentSupport<P = unknown> {
  /** True if a client waits for each operation's `atMs`. Otherwise `thinkMs` sets the rate. */
  readonly startsOnTime?: boolean | undefined;
  /** The parameter for the number of operations per client. Default: `operations`. */
  readonly operationsParam?: string | undefined;
  /** The default of `--rate`. Default: about the rate of the scenario's own workload. */
  readonly rate?: number | undefined;
  /** The nodes that must stay up, in addition to those of `crashLimits`. Default: none. */
  readonly neverCrash?: readonly string[] | undefined;
  /** Returns the servers. Default: the nodes that are neither clients nor entries of the plan. */
  servers?(params: P): readonly string[];
  /** Returns the parameters with which the scenario stays busy for `timeMs`. Default: none. */
  paramsFor?(timeMs: number, params: P): JsonObject;
  /** Adapts an entry of the plan's clients to a load of `timeMs`. Default: it stays as it is. */
  adaptClient?(client: ClientPlan, timeMs: number, params: P, random: Random): ClientPlan;
}
