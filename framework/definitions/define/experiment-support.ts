import type { ClientPlan, JsonObject, Plan } from './plan.ts';
import type { Random } from '../../../sim/index.ts';
import type { Tester } from './tester.ts';

/** The largest sizes that the labs accept in an experiment. */
export const MAX_SERVERS = 15;
export const MAX_CLIENTS = 100;

/** The plan and the history of this many operations fit into a worker's default memory. */
export const MAX_OPERATIONS = 400_000;

/** Returns the profiles of an experiment on a lab. A crash loses any of the unsynced writes. */
export function labWorld(): Pick<Plan, 'disk' | 'clocks' | 'hardware'> {
  return { disk: 'reordered', clocks: 'perfect', hardware: 'ideal' };
}

/**
 * Tells an experiment how to apply options such as `--time` and `--crash` to a scenario. The
 * named faults then replace the scenario's own, to which they would otherwise add.
 */
export interface ExperimentSupport<P = unknown> {
  /** True if a client waits for each operation's `atMs`. Otherwise `thinkMs` sets the rate. */
  readonly startsOnTime?: boolean | undefined;
  /**
   * True if correct code is known to recover on the scenario's own harsh networks with up to three
   * times its load. An experiment on such a network then does not heal it. Shrinking also takes
   * this to mean that the checks rely neither on the load nor on the network. Default: false.
   */
  readonly isBenchmarked?: boolean | undefined;
  /** The parameter for the number of operations per client. Default: `operations`. */
  readonly operationsParam?: string | undefined;
  /** The default of `--rate`. Default: about the rate of the scenario's own workload. */
  readonly rate?: number | undefined;
  /**
   * Lowers the default rate of a long experiment so that it has at most this many operations. Set
   * it if each operation makes later ones costlier, as an append does. Default: no limit.
   */
  readonly maxDefaultOperations?: number | undefined;
  /**
   * An experiment that names no fault repeats the scenario's phase of faults. A long one spreads at
   * most this many rounds over its time. Set it if each restart replays a log that only grows.
   * Default: no limit.
   */
  readonly maxFaultRounds?: number | undefined;
  /** Returns the parameters with which the scenario stays busy for `timeMs`. Default: none. */
  paramsFor?(timeMs: number, params: P): JsonObject;
  /** Adapts an entry of the plan's clients to a load of `timeMs`. Default: it stays as it is. */
  adaptClient?(client: ClientPlan, timeMs: number, params: P, random: Random): ClientPlan;
  /** Returns the profiles that replace those that the seed would choose. Default: none. */
  world?(params: P): Partial<Pick<Plan, 'profile' | 'disk' | 'clocks' | 'hardware'>>;
  /** Returns the parameters that a report prints, because they shape its figures. Default: none. */
  settings?(t: Tester<P, object>): Readonly<Record<string, string | number>>;
  /** The activity counters that the report of a pass prints. Default: all. */
  readonly counters?: readonly string[] | undefined;
  /** The points in the servers' code at which `--crash random` also crashes one. Default: none. */
  readonly crashPoints?: readonly string[] | undefined;
  /** Returns the plan's entries with the changes of `--join` and `--leave`. Default: an error. */
  reconfigure?(
    clients: readonly ClientPlan[],
    changes: readonly NamedChange[],
    params: P,
    reject: (change: NamedChange, problem: string) => never,
  ): readonly ClientPlan[];
}

/** One value of a setting that names a change of membership. */
export interface NamedChange {
  /** The setting and its value, such as `join g2@3s`. */
  readonly text: string;
  readonly kind: 'join' | 'leave';
  readonly group: string;
  readonly atMs: number;
}
