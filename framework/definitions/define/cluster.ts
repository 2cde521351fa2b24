/** How a lab or a system declares its nodes, their roles, and the faults that it tolerates. */
import type { JsonObject } from './plan.ts';
import type { RunState, Tester } from './tester.ts';
import type { TrustedDisks } from './trusted-disks.ts';

/** Lists of nodes, by name. */
export type NodeSets = Readonly<Record<string, readonly string[]>>;

/**
 * The cluster of a scenario with the parameters `P`, whose `setup` returns `C`. A node that is
 * neither a server nor a client, such as MapReduce's coordinator, is another part of the service.
 */
export interface ClusterDeclaration<P = unknown, C = unknown> {
  /** The parameter that `--servers` sets. Default: the size is fixed, unless `resize` is set. */
  readonly size?: string | undefined;
  /**
   * Returns the parameters for a number of servers, if no single parameter is that number. Returns
   * a phrase such as `3f + 1 replicas` if the cluster cannot have that size.
   */
  resize?(servers: number): JsonObject | string;
  /** Returns the nodes that `all` stands for, and that `random` chooses from. */
  servers(params: P): readonly string[];
  /** Returns the servers that replicate the same data. Default: all servers form one group. */
  groups?(params: P): NodeSets;
  /** Returns true if a node is a client. Default: true for the nodes of `t.addClient`. */
  isClient?(node: string): boolean;
  /** The nodes that the scenario cannot restart. Their crash is rejected. Default: none. */
  readonly cannotRestart?: readonly string[] | undefined;
  /** Returns the roles that never move to another node. Default: none. */
  fixedRoles?(params: P): NodeSets;
  /**
   * The roles that move, in addition to the scenario's `selectors`. Each returns its holders in all
   * groups. The role `leader` also defines `follower`. Default: none.
   */
  readonly roles?: Readonly<Record<string, Selector<C>>> | undefined;
  /**
   * Returns those of `roles` that do not exist with these parameters, each with the reason that a
   * fault on it is refused with. Default: none.
   */
  absentRoles?(params: P): Readonly<Record<string, string>>;
  /** Returns the faults during which clients must be served. Default: they never have to be. */
  tolerance?(params: P): ToleratedFaults;
  /** Like {@link Scenario.trustedDisks}, but only for faults that a user has chosen. */
  readonly trustedDisks?: TrustedDisks | undefined;
  /** The parameter that gives each server its own disk, as in `name=value`. Default: none. */
  readonly ownDisksParam?: string | undefined;
  /** Returns false if these nodes now hold the last copy of some data. Default: always true. */
  canLose?(t: RunState, cluster: C, nodes: readonly string[]): boolean;
  /**
   * Returns the servers that may be away only briefly, and the limit in ms. Random faults of these
   * servers end within it, and do not ask {@link canLose}. Default: none.
   */
  briefLosses?(params: P): { readonly nodes: readonly string[]; readonly maxMs: number };
  /**
   * Returns the servers that a client's current operation cannot do without. The client need not be
   * served while one of them is lost. Default: none.
   */
  neededServers?(cluster: C, client: string): readonly string[];
  /** Returns true if a client may wait for as long as its server is cut off. Default: false. */
  mayWaitForServer?(t: Tester<P, object>): boolean;
  /**
   * Returns true if a node need not give its calls a timeout. If the service stalls while such a
   * call cannot return, the run fails the call before it judges the stall. Default: false.
   */
  mayOmitTimeouts?(node: string): boolean;
  /** The names under which the scenario records calls that expect no result. Default: none. */
  readonly neverWaits?: readonly string[];
  /** Returns the group that has served a client's latest operation. Default: it is unknown. */
  servingGroup?(cluster: C, client: string): string | undefined;
  /**
   * For a batch job, which has no clients: returns a number that grows while the job advances, or
   * undefined once it is done.
   */
  jobProgress?(cluster: C): number | undefined;
  /** Like {@link jobProgress}, but without the work that is repeated. Default: the same number. */
  newJobProgress?(cluster: C): number;
  /**
   * For a batch job: arranges for `listener` to be called whenever the job completes work for the
   * first time, and when it is done. Default: only the waits of clients are measured.
   */
  onJobProgress?(cluster: C, listener: (isDone: boolean) => void): void;
  /** The name of the assertion that a pass lists first, if the run has made it. */
  readonly mainCheck?: string;
}

/** The nodes that a service has to do without. */
export interface NodeLoss {
  readonly down: readonly string[];
  /** The nodes that are running, but cannot reach the survivors. */
  readonly cutOff: readonly string[];
  /** The time at which the first of the faults started, in ms. */
  readonly sinceMs: number;
}

/**
 * The further faults under which a service may promise progress:
 * - `mild faults`: duplicates, resets, and what is no worse than a delay, a crash or a partition;
 * - `clocks`: any offset, and a total drift of up to 10%;
 * - `pauses` and `one-way cuts`: the node counts as cut off;
 * - `disk errors` with a restart, on a node's own disk: the node counts as down. The others must
 *   take over, so a node that catches the errors must not keep a role such as leader.
 */
export const faultFamilies = [
  'mild faults',
  'clocks',
  'pauses',
  'disk errors',
  'one-way cuts',
] as const;

/** One of {@link faultFamilies}. */
export type FaultFamily = (typeof faultFamilies)[number];

/** The faults during which a service must keep working. */
export interface ToleratedFaults {
  /** The time within which a waiting client must be served, in ms. */
  readonly limitMs: number;
  /** The highest share of lost messages, in parts per million. */
  readonly maxLossPpm: number;
  /** The longest time that faults may add to a request and its reply together, in ms. */
  readonly maxRoundTripMs: number;
  /**
   * The limits of a worse network, on which a service must still survive the loss of nodes if it
   * has started and answered there. It then gets `factor` times `limitMs`, and so does a cluster
   * that loses messages and cannot spare another server. Default: no progress is due there.
   */
  readonly slowNetwork?:
    | (Pick<ToleratedFaults, 'maxLossPpm' | 'maxRoundTripMs'> & { readonly factor: number })
    | undefined;
  /** The time for which a node still counts as lost after its fault, in ms. Default: 0. */
  readonly recoveryMs?: number | undefined;
  /** Returns the further faults under which a run's code must work. Default: none. */
  covers?(t: Tester<unknown, object>): readonly FaultFamily[];
  /** True if a client may wait beyond the limit while others are served. Default: false. */
  readonly mayStarve?: boolean | undefined;
  /**
   * Returns the nodes that need not work during a loss: the lost ones, and any clients that depend
   * on them. Returns undefined if the loss is not tolerated.
   */
  excused(loss: NodeLoss): readonly string[] | undefined;
}

/**
 * Returns the nodes that currently hold a given role, such as leader, so that a fault can target
 * them. Returns undefined if no node holds the role.
 */
export type Selector<C = unknown> = Selecting<C>['select'];

/**
 * Exists only to declare {@link Selector} as a method. TypeScript checks method parameters
 * bivariantly, so a selector for a specific cluster type is assignable to `Selector<unknown>`.
 */
interface Selecting<C> {
  select(t: RunState, cluster: C): string | readonly string[] | undefined;
}
