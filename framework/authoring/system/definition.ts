/** The types of {@link defineSystem}'s argument. CONTRIBUTING.md has a guide. */
import type { Env, NodeOptions } from '../../../sim/index.ts';
import type { ChaosPlan } from '../../definitions/define/chaos.ts';
import type { Bug, PackDefinition } from '../../pack/define-pack.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { ClientPlan, Decisions } from '../../definitions/define/plan.ts';
import type { DrawStream, Layers, Scenario, Selector } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { Check, Probe } from '../../definitions/define/check.ts';
import type { ParamFields, Workload } from '../workload/workload.ts';
import type { CrashTolerance } from './standard-faults.ts';
import type { Adversary } from './adversary.ts';
import type { Outage } from './outages.ts';
import type { Restrictions } from './restrictions.ts';
import type { EventInvariant, Report, SystemEvent } from './events.ts';
import type { ExperimentSupport } from '../../definitions/define/experiment-support.ts';
import type { Spares } from './spares.ts';
import type { ClusterDeclaration, FaultFamily } from '../../definitions/define/cluster.ts';
import type { AssumptionScope } from '../../definitions/define/assumptions.ts';
import type { TrustedDisks } from '../../definitions/define/trusted-disks.ts';
import type { Grading } from '../../pack/graded-scenario.ts';

/** The context that is passed to the code that starts a server or a client. */
export interface NodeContext<P, L, O, E> {
  readonly params: P;
  /** The implementation under test, evaluated afresh for this incarnation. */
  readonly layers: L;
  readonly observer: O;
  /** Pass this to the implementation, so that it can report events to the invariants. */
  readonly report: Report<E>;
  /** The node's position among the nodes of its role, or among the clients. */
  readonly index: number;
  readonly t: Tester<P, L>;
}

/** A kind of node, such as an acceptor or a master. */
export interface Role<P, L, O, E> {
  /** Returns the names of the role's nodes; see {@link fleet}. */
  nodes(params: P): readonly string[];
  /** Starts a node. It is called once per incarnation. */
  start(env: Env, context: NodeContext<P, L, O, E>): void | Promise<void>;
  /** The crashes that the role's nodes tolerate. Default: `any`. */
  readonly crashes?: CrashTolerance | undefined;
  /** Replaces `crashes` if the tolerated crashes depend on a parameter. */
  crashesFor?(params: P): CrashTolerance;
  /** The names that the role's code passes to `env.point`. Default: none. */
  readonly crashPoints?: readonly string[] | undefined;
  /**
   * True if the reference implementation of the role creates no promises, which makes it many times
   * faster. Code that replaces one of the contract's exports may always use promises.
   */
  readonly isSynchronous?: boolean | undefined;
  /**
   * The messages that the code under test may not send to this role, by type; see `notFrom`. Such a
   * message fails the run. Default: none.
   */
  readonly restricts?: Restrictions | undefined;
  /** Returns a node's labels, disk or hardware. Default: no options. */
  options?(id: string, params: P): NodeOptions;
}

/** A running system. Scenarios, checks, probes and selectors receive it. */
export interface Cluster<O = unknown> {
  /** The value that {@link SystemDefinition.observer} returned for this run. */
  readonly observer: O;
  /** Waits for all clients, and then lets the workload read the final state. */
  audit(): Promise<void>;
  /**
   * Waits until the fault phase is over, and ends all faults. Then asserts that the clients and the
   * final read ({@link audit}) finish within `convergeMs`, and calls
   * {@link SystemDefinition.afterHealing}.
   * @param atMs when to end the faults. Default: `warmUpMs + chaosMs`
   */
  healAndFinish(atMs?: number): Promise<void>;
  /**
   * Asserts that the clients finish within `convergeMs` of the plan's last fault, while the faults
   * without an end time still last. Those must be one of the system's tolerated outages. Then
   * continues like {@link healAndFinish}.
   */
  finishDuringOutage(): Promise<void>;
  /** Describes the invariants that this run could not check so far. */
  uncheckedInvariants(): string[];
}

/** The client side of a system. */
export interface ClientSide<P, L, O, E, W, C> {
  /** The clients' workload, such as {@link stringWorkload} or {@link bankWorkload}. */
  readonly workload: Workload<W, C>;
  /** Creates the client that the workload calls. It is called once per incarnation. */
  client(env: Env, context: NodeContext<P, L, O, E>): NoInfer<C>;
}

/**
 * A scenario of a system. It gets the system's nodes, parameters, clients, checks and invariants,
 * and states only what differs. If it has the name of a standard scenario, it modifies that one.
 */
export interface SystemScenario<P, L extends Layers, O, E extends SystemEvent = SystemEvent>
  extends
    Partial<
      Pick<
        Scenario<P, L, Cluster<O>>,
        'expect' | 'atLeast' | 'allow' | 'isChaos' | 'once' | 'maxSimMs'
      >
    >,
    Grading {
  /** The full name, such as `paxos/rivals`. */
  readonly name: string;
  /** Required, unless the scenario modifies a standard one. */
  readonly description?: string;
  /** The name of a standard or earlier scenario whose fields are the defaults of this one. */
  readonly basedOn?: string;
  /** Parameters that only this scenario has, or whose limits differ in it. */
  readonly params?: Partial<ParamFields<P>>;
  /** Overrides the defaults of some parameters. */
  readonly defaults?: Partial<P>;
  /**
   * Replaces components of the reference implementation, to run a variant of the protocol. `grade`
   * skips such a scenario.
   */
  readonly layers?: Partial<L>;
  /**
   * True to add slow fsyncs, second crashes, losses before crashes and late message types to two
   * thirds of the plans, or `always` to add them to all. The scenario must then demand nothing that
   * such faults can prevent. Default: false, but true in most standard scenarios and those that are
   * based on them.
   */
  readonly widensWindows?: boolean | 'always';
  /** Replaces the system's workload and client. The workload must use the same parameters. */
  readonly clientSide?: ClientSide<P, L, O, E, Partial<P>, unknown>;
  /** Replaces the checks of the workload and the system. */
  readonly checks?: readonly Check<Cluster<O>>[];
  /** Replaces the system's invariants. */
  readonly invariants?: readonly EventInvariant<E, O, P>[];
  readonly probes?: readonly Probe<Cluster<O>>[];
  /**
   * Draws the faults and the profiles. If it returns no clients, the workload draws them.
   * @param turn see {@link Scenario.plan}
   */
  plan?(stream: DrawStream, params: P, turn?: number): Partial<Decisions>;
  /**
   * Drives the test. The default is `cluster.audit()`, which waits for the clients and reads the
   * final state, without first ending the faults.
   */
  run?(t: Tester<P, L>, cluster: Cluster<O>): Promise<void>;
}

/** The scenarios that {@link defineSystem} generates. See docs/defining-systems.md. */
export type StandardScenarioName =
  | 'chaos'
  | 'crash-at-point'
  | 'isolate-role'
  | 'late-duplicates'
  | 'short-windows'
  | 'near-timeouts'
  | 'delay-then-cut'
  | 'deposed-server'
  | 'replace-servers'
  | 'restart-clients'
  | 'slow-network'
  | 'lasting-faults'
  | 'dense-faults'
  | 'outage'
  | 'slow-outage'
  | 'derived-lies'
  | 'malformed-lies';

/** The errors of the worst clock in an experiment. */
export interface ClockErrors {
  /** True if a fault changes a clock, which the bound that the clock reports does not cover. */
  readonly isDisturbed: boolean;
  /** The drift that faults add, in parts per million. It is infinite for a clock that skips. */
  readonly driftPpm: number;
  /** The largest error that faults can give a wall clock by offsets, skips and drift, in ms. */
  readonly errorMs: number;
}

/** The facts about a system's cluster that experiments need. */
export interface SystemTopology<P, O> extends Partial<
  Pick<
    ClusterDeclaration<P, Cluster<O>>,
    | 'size'
    | 'resize'
    | 'servers'
    | 'groups'
    | 'fixedRoles'
    | 'roles'
    | 'absentRoles'
    | 'canLose'
    | 'briefLosses'
    | 'neededServers'
  >
> {
  /**
   * Returns the sets of nodes whose losses are tolerated in any combination, such as a minority of
   * each shard. Default: only the outages of `tolerates` are tolerated.
   */
  spares?(params: P): readonly Spares[];
  /**
   * The further faults under which an experiment demands progress. `clocks` leaves out those that
   * break one of `assumes`. With `pauses` or `one-way cuts`, a client must also leave a server that
   * is cut off. A solution adds to the list with a property `covers` of one of its exports.
   * Default: none.
   */
  readonly covers?: readonly FaultFamily[] | undefined;
  /** Like `covers`, but only for the system's own code and its known bugs. Default: none. */
  readonly referenceCovers?: readonly FaultFamily[] | undefined;
  /**
   * Returns the longest round trip that each of the protocol's timeouts allows, in ms. A key is the
   * timeout's parameter, or a phrase if it has none. The result of an experiment names the limits
   * that its latency exceeds. Default: none, because every retry backs off.
   */
  delayLimits?(params: P): Readonly<Record<string, number>>;
  /**
   * Returns the protocol's other assumptions, each with true if it holds. A key completes the
   * phrase "the assumption that". Default: none.
   */
  assumes?(params: P, clocks: ClockErrors): Readonly<Record<string, boolean>>;
  /**
   * The checks that depend on each assumption, by its key in `delayLimits` or `assumes`, such as
   * `{ leaseMs: { progress: true } }`. A broken assumption excuses only their failures. Default:
   * `delayLimits` protect progress, and `assumes` safety.
   */
  readonly protects?: Readonly<Record<string, AssumptionScope>> | undefined;
  /**
   * Returns true if no node has the state of the `one-at-a-time` roles any more. That breaks an
   * assumption if one of them crashed before the system had recovered from another fault.
   * Unlike `unrecoverable`, it excuses nothing by itself. Default: false.
   */
  hasLostState?(cluster: Cluster<O>): boolean;
  /**
   * The disks on which the protocol relies. The result of an experiment that wipes or damages one
   * of them says so. `{}` means all disks. Default: none.
   */
  readonly trustedDisks?: TrustedDisks | undefined;
}

/** The parts of a system that describe its nodes and faults. `P` is the type of all parameters. */
export interface SystemModel<P, L extends Layers, O, E extends SystemEvent> {
  /** The kinds of node, by name. Their nodes start in this order. */
  readonly roles: Readonly<Record<string, Role<P, L, O, E>>>;
  /**
   * Returns the protocol's timeouts in ms, by name, such as `{ lease: 300 }`. The standard
   * scenarios derive the lengths of their faults from them.
   */
  timeouts(params: P): Readonly<Record<string, number>>;
  /**
   * Returns the time in ms in which a restarted node regains its state on a healthy network. It
   * separates the crashes of `one-at-a-time` roles, where the default is five times the longest
   * timeout. If it is given, it also separates any two tolerated outages.
   */
  recoveryMs?(params: P): number;
  /**
   * Returns the sets of nodes that the system can lose permanently while it keeps serving, such as
   * `anyMinority(servers)`. It adds the standard scenarios `outage` and `slow-outage`. Default:
   * none.
   */
  tolerates?(params: P): readonly Outage[];
  /**
   * True if a client may crash and restart. It adds the standard scenario `restart-clients`, in an
   * optional part that a solution joins by exporting `survivesClientRestarts = true`. A workload of
   * your own must then iterate over `remainingIntents(operations)`.
   * Default: false.
   */
  readonly clientsRestart?: boolean | undefined;
  /**
   * True to move the operations of the clients `c0`, `c1`, ... to the faults, in every second seed
   * of a scenario whose name ends in `/chaos` and that has no `plan` of its own. That scenario gets
   * the parameter `load`. A workload of your own must then wait for the `atMs` of each operation.
   * Default: false.
   */
  readonly loadFollowsFaults?: boolean | undefined;
  /**
   * True to make the clients adverse in every fifth seed of the standard scenarios. They then
   * repeat values and names (see {@link Workload.repeat}), and their requests arrive at the moment
   * when a server restarts. The system's own code also gets keys such as `__proto__`.
   * Default: true.
   */
  readonly hasAdverseLoad?: boolean | undefined;
  /**
   * True to add the standard scenario `dense-faults`, which is not graded. It is most effective
   * with `clientsRestart`, `loadFollowsFaults` and a selector for each leader. Default: true.
   */
  readonly hasDenseFaults?: boolean | undefined;
  /**
   * The nodes that may lie. It adds the standard scenario `derived-lies`. It also adds
   * `malformed-lies`, in an optional part that a solution joins by exporting
   * `validatesMessages = true`. Default: none.
   */
  readonly adversary?: Adversary<P, O> | undefined;
  /** Properties of the reported events. Default: none. */
  readonly invariants?: readonly EventInvariant<E, O, P>[];
  /** Checks in addition to the workload's. They run first. Default: none. */
  readonly checks?: readonly Check<Cluster<O>>[];
  /** Roles that a fault can target with `{select: name}`, such as the current leader. */
  readonly selectors?: Readonly<Record<string, Selector<Cluster<O>>>>;
  /**
   * Describes the cluster to options such as `--servers` and `--crash`. The names of `roles` are
   * always targets. Default: all nodes of the roles form one group, and a parameter with a name
   * such as `servers` or `workers` is its size.
   */
  readonly cluster?: SystemTopology<P, O>;
  /** Adapts the parameters and the clients to an experiment. Default: they stay as they are. */
  readonly experiment?: Pick<
    ExperimentSupport<P>,
    | 'paramsFor'
    | 'adaptClient'
    | 'counters'
    | 'rate'
    | 'maxDefaultOperations'
    | 'maxFaultRounds'
    | 'startsOnTime'
    | 'isBenchmarked'
  > & {
    /** True if all scenarios but `chaos` refuse options such as `--crash`. Default: false. */
    readonly isOnlyForChaos?: boolean | undefined;
  };
  /** The default profiles. Default: the `lan` network, with perfect disks and clocks. */
  readonly world?: Partial<Omit<Decisions, 'clients' | 'faults'>>;
  /**
   * Returns settings that replace those of the standard `chaos` scenario. Its `kinds` and `budget`
   * also limit `lasting-faults` and `dense-faults`.
   */
  chaos?(stream: DrawStream, params: P): Partial<ChaosPlan>;
  /**
   * Draws planned behavior for servers in the standard scenarios, such as the false messages that a
   * Byzantine replica sends. Each entry has the form of a client's plan, but the ID of a server.
   * The server looks up its entry in `t.clients`. Shrinking removes an entry's operations as it
   * removes a client's.
   */
  serverPlans?(stream: DrawStream, params: P): readonly ClientPlan[];
  /** Asserts the system's own liveness properties, after the clients have finished. */
  afterHealing?(t: Tester<P, L>, cluster: Cluster<O>): Promise<void>;
  /**
   * Returns why the faults of this run exceeded what the protocol promises to survive, or undefined
   * if they did not. Liveness is then not checked, and the result gives the reason.
   */
  unrecoverable?(t: Tester<P, L>, cluster: Cluster<O>): string | undefined;
  /** Records activity counters with `t.count` at the end of a run. */
  count?(t: Tester<P, L>, cluster: Cluster<O>): void;
}

/** All parameters of a system's scenarios: its own, its workload's and the phases of a run. */
export type SystemParams<Own, W> = Own & W & Phases;

/** The argument of {@link defineSystem}. */
export interface SystemDefinition<Own, W, C, L extends Layers, O, E extends SystemEvent>
  extends
    Omit<
      PackDefinition,
      'scenarios' | 'bugs' | 'contracts' | `course${string}` | 'lab' | 'gradedTests'
    >,
    ClientSide<NoInfer<SystemParams<Own, W>>, NoInfer<L>, NoInfer<O>, NoInfer<E>, W, C>,
    SystemModel<NoInfer<SystemParams<Own, W>>, NoInfer<L>, O, E> {
  /** The prefix of the standard scenarios' names. Default: the system's name. */
  readonly prefix?: string;
  /** The system's own parameters. Default: none. */
  readonly params?: ParamFields<Own>;
  /** Overrides the defaults of the workload's and the phases' parameters. */
  readonly defaults?: Partial<NoInfer<W> & Phases>;
  /** The values of newer parameters for stored plans; see {@link Scenario.formerDefaults}. */
  readonly formerDefaults?: Scenario['formerDefaults'];
  /** The parameters that set the number of nodes. Shrinking tries smaller values. */
  readonly sizes?: readonly (keyof NoInfer<Own> & string)[];
  /**
   * The reference implementation. It contains the functions that `contract` names, and any other
   * functions that known bugs replace.
   */
  readonly layers: L;
  /**
   * The names of the functions that a user's implementation must export. Each name maps to the
   * methods that the function's return value must have. The names must differ from those of other
   * systems, because `grade` uses them to detect which system a file implements.
   */
  readonly contract: { readonly [Name in keyof NoInfer<L>]?: readonly string[] };
  /**
   * Optional parts of the lab, by name. Each has exports in the form of `contract`, which a
   * solution adds when it implements the part. If a part only extends existing functions, its
   * export is a marker such as `hasSnapshots: true`. A scenario joins a part with its `part` field.
   * `grade` scores each part separately, and reports a part without its exports as not implemented.
   */
  readonly parts?: Readonly<
    Record<string, { readonly [Name in keyof NoInfer<L>]?: readonly string[] }>
  >;
  /**
   * Creates an object that the nodes, invariants and scenario of one run share. If the object has a
   * method `onEvent(event, source)`, that method receives every reported event before the
   * invariants do.
   */
  observer?(t: Tester<NoInfer<SystemParams<Own, W>>, NoInfer<L>>): O;
  /** Scenarios in addition to the standard ones. Default: none. */
  readonly scenarios?: readonly SystemScenario<NoInfer<SystemParams<Own, W>>, NoInfer<L>, O, E>[];
  /**
   * Variants of the protocol or its clients, which get all standard scenarios too. Each key is the
   * start of their names, such as `craq/`. `grade` skips these scenarios. Default: none.
   */
  readonly variants?: Readonly<
    Record<
      string,
      Pick<
        SystemScenario<NoInfer<SystemParams<Own, W>>, NoInfer<L>, O, E>,
        'layers' | 'clientSide' | 'checks' | 'defaults' | 'part'
      >
    >
  >;
  /** Standard scenarios that the protocol cannot pass, each with the reason. Default: none. */
  readonly without?: Readonly<Partial<Record<StandardScenarioName, string>>>;
  /**
   * Scenarios that have their own `setup`, such as those that reproduce a paper's figures. `grade`
   * skips them.
   */
  readonly measurements?: readonly Scenario[];
  /**
   * The names of the checks and invariants that judge how a node works, rather than any harm. They
   * never fail a run, but explain one that fails for another reason. Default: none.
   */
  readonly advice?: readonly string[];
  /** Known bugs that `--bug` can enable. Default: none. */
  readonly bugs?: readonly Bug<NoInfer<L>>[];
}
