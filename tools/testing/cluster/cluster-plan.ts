/** Turns the options of `withCluster` into a plan. */
import { z } from 'zod';
import { profileByName, Streams, type FaultAction, type LabInvariant } from '../../../sim/index.ts';
import { unknownNameProblem } from '../../../framework/definitions/define/needed.ts';
import type { Json, JsonObject, Plan } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream, Scenario } from '../../../framework/definitions/define/scenario.ts';
import { distanceFaults, peakDelayMs } from '../../../framework/harness/experiment/regions.ts';
import { namedFaults } from '../../../framework/harness/experiment/named-faults.ts';
import { faultSettings } from '../../../framework/harness/experiment/fault-options.ts';
import {
  parseExperiment,
  type Experiment,
  type Settings,
} from '../../../framework/harness/experiment/settings.ts';
import { plannedTopology } from '../../../framework/harness/run/scenario-nodes.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { CHECK_RULES } from '../../../framework/harness/run/run-checks.ts';
import type { NeighbourOptions } from '../../../scenarios/driven/neighbours.ts';
import type { PacedFault } from '../../../scenarios/driven/paced-faults.ts';
import type { DrivenScenario } from '../../../scenarios/driven/scenario.ts';
import { checkArgument, PLAIN_FAULT } from '../../../scenarios/driven/session.ts';
import { codeProblem } from '../run/node-check-call.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';
import { checkRules } from '../../../framework/definitions/define/rules.ts';
import { isCrash } from '../../../framework/definitions/define/assumptions.ts';
import type { InjectedFault } from '../../../framework/definitions/define/tester.ts';
import {
  worldChoicesOf,
  type WorldChoices,
} from '../../../framework/definitions/define/world-choices.ts';
import type { Topology } from '../../../framework/harness/experiment/topology.ts';
import { parseFaults } from '../../../framework/definitions/files/plan-file.ts';
import { sum } from '../../../framework/common/sum.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/**
 * The options that all labs have. The faults are written as on the command line, as in `loss: 0.1`,
 * `latency: '5ms..50ms'`, `crash: 'leader@2s..4s'` or `diskError: 'all=5%'`. By default, the
 * network is reliable.
 */
export interface ClusterOptions
  extends
    Omit<Settings, 'clients' | 'rate' | 'join' | 'leave' | 'maxWait'>,
    Omit<CodeUnderTest, 'code'>,
    NeighbourOptions,
    Pick<WorldChoices, 'clocks' | 'hardware' | 'schedule'> {
  /** Decides all timeouts, delays and losses. Generate it with `fc.nat()`. Default: 1. */
  readonly seed?: number | string | undefined;
  /** The number of servers, of workers in lab 1, or per group in lab 5. Default: 3; 1 in lab 2. */
  readonly servers?: number | undefined;
  /**
   * The virtual time at which the faults of these options end, such as `'5s'`. Default: never, so
   * a high loss or latency can keep even correct code from answering a call.
   */
  readonly time?: number | string | undefined;
  /**
   * The network, as for `--profile`. Default: `lab-reliable`, which delivers a message that is in
   * flight when a partition starts. `lan` and the others without the prefix `lab-` drop it. On
   * those, calls time out, and the timeout allows for a `latency` but not for an injected delay.
   * On `jepsen`, even correct code may need a longer `callTimeoutMs`.
   */
  readonly profile?: string | undefined;
  /** The effect of a crash on unsynced writes; see docs/faults.md. Default: `reordered`. */
  readonly disk?: string | undefined;
  /**
   * Faults of any kind, with their times, as in the file of `--faults`. The times of a fault with
   * `afterCalls` count from the return of that many calls, and its targets may be roles such as
   * `'leader'`. `faultsFor` generates such faults. Default: none.
   */
  readonly faults?:
    | readonly ((InjectedFault & Pick<FaultAction, 'atMs' | 'untilMs'>) | PacedFault)[]
    | undefined;
  /** Your own invariants, from functions such as `raftInvariant`. Default: none. */
  readonly invariants?: readonly LabInvariant[] | undefined;
  /** A known bug to enable, such as `R2`, which shows that a property can fail. */
  readonly bug?: string | undefined;
  /**
   * The virtual time within which each call must return, not counting the windows of the faults in
   * these options. By default, a run fails only if no call returns for 30 s, or for 120 s in a job.
   * Like `timeoutMs`, that counts only once those faults have stopped changing, which `random` ones
   * do at `time`, or after 10 minutes.
   */
  readonly callTimeoutMs?: number | undefined;
  /** The virtual time after which the body fails as endless. Default: 10 minutes. */
  readonly timeoutMs?: number | undefined;
}

const COMMON = [
  'seed',
  'time',
  ...faultSettings,
  ...['faults', 'profile', 'disk', 'clocks', 'hardware', 'schedule'],
  'bug',
  'invariants',
  'implementation',
  'layers',
  'repeat',
  'allow',
  'signal',
];
const INTERNAL_PARAMS = new Set([
  'calls',
  'callbacks',
  'pacedFaults',
  'limitsEachCall',
  CHECK_RULES,
]);

/** @throws UsageError, PlanError that names the invalid option */
export function clusterPlan(scenario: DrivenScenario, options: ClusterOptions): Plan {
  const { seed = 1, clocks = 'perfect', profile, callTimeoutMs } = options;
  const chosen = paramsOf(scenario, options);
  const { faults, pacedFaults } = faultsOf(options);
  const params = {
    ...chosen,
    limitsEachCall: callTimeoutMs !== undefined,
    ...(pacedFaults.length > 0 && { pacedFaults }),
  };
  const choices = { ...worldChoicesOf(options), clocks };
  const plan = makePlan(scenario, String(seed), { ...choices, params, faults });
  const experiment = experimentOf(options);
  if (experiment === undefined && faults.length === 0 && profile === undefined) return plan;
  const topology = plannedTopology(scenario, plan);
  const cannotRestart = [...topology.cannotRestart, ...topology.clients];
  const crashed = faults.filter(isCrash).flatMap(({ node }) => [node].flat());
  const kept = cannotRestart.find((id) => crashed.includes(id));
  if (kept !== undefined)
    throw new UsageError(
      `withCluster: faults: ${kept} is assumed not to crash; partition it instead`,
    );
  const named = experiment && namedIn(plan, { ...topology, cannotRestart }, experiment);
  const whole = { ...plan, faults: [...plan.faults, ...(named ?? [])] };
  return profile === undefined ? whole : onChosenNetwork(whole, topology);
}

/** The faults of `faultsFor` and `clustersFor`, which do not know which nodes a test has. */
export const generatedFaults: WeakSet<PacedFault> = new WeakSet();

/** The lists of faults in the options of `clustersFor`, which identify even a copy of those. */
export const generatedClusters: WeakSet<object> = new WeakSet();

/** Maps each `allow` that `clustersFor` has generated to the rules in it that the user gave. */
export const generatedAllows: WeakMap<object, NonNullable<ClusterOptions['allow']>> = new WeakMap();

/** Returns the rules that the user has allowed, without the one that `clustersFor` adds. */
export function allowedByUser({ allow }: ClusterOptions): ClusterOptions['allow'] {
  return allow && (generatedAllows.get(allow) ?? allow);
}

/** Returns the rules that a run may break. `clustersFor` excuses only the faults that it drew. */
export function allowedInRun(options: ClusterOptions): ClusterOptions['allow'] {
  const isAllDrawn =
    generatedClusters.has(options.faults ?? []) && !faultSettings.some((name) => name in options);
  return isAllDrawn ? options.allow : allowedByUser(options);
}

export function isPaced(fault: unknown): fault is PacedFault {
  return 'afterCalls' in Object(fault);
}

const PACED_TIMES = z.looseObject({ afterCalls: z.int().min(0), untilMs: z.number() });

/** Validates the option `faults`, and separates the faults with fixed times from the others. */
function faultsOf(options: ClusterOptions): {
  faults: FaultAction[];
  pacedFaults: Json[];
} {
  const { faults: given = [] } = options;
  const place = 'withCluster: faults';
  const timed = (fault: unknown): unknown =>
    isPaced(fault) ? { ...fault, afterCalls: undefined } : fault;
  if (Array.isArray(given)) for (const fault of given) checkArgument(place, PLAIN_FAULT, fault);
  const all = parseFaults(JSON.stringify(Array.isArray(given) ? given.map(timed) : given), place);
  const paced = [given].flat().filter(isPaced);
  for (const fault of paced) {
    const { atMs, untilMs } = checkArgument(place, PACED_TIMES, fault);
    if (untilMs <= atMs)
      throw new UsageError(`${place}: untilMs: expected more than atMs (${atMs}), got ${untilMs}`);
  }
  // A worker may lose its own disk, but no solution survives the loss of the shared one.
  const sharesDisk = 'intermediate' in options && options.intermediate === 'shared';
  const survivable = paced.map((one) => (sharesDisk ? { ...one, wipe: undefined } : one));
  return {
    faults: all.filter((_, i) => !isPaced(given[i])),
    pacedFaults: JSON.parse(JSON.stringify(survivable)) as Json[],
  };
}

/** Completes a plan whose profile the test has chosen. */
function onChosenNetwork(plan: Plan, topology: Topology): Plan {
  const { style, callTimeoutMs } = profileByName(plan.profile);
  const delayMs = Math.ceil(peakDelayMs(plan.faults));
  return {
    ...plan,
    // The default timeout of a call must cover a round trip, or the latency would act as a loss.
    ...(style !== 'labrpc' && { network: { callTimeoutMs: callTimeoutMs + 2 * delayMs } }),
    faults: [...plan.faults, ...distanceFaults(plan.profile, topology)],
    hasChosenEnvironment: true,
  };
}

/** Returns the actions of the faults that the options name. */
function namedIn(plan: Plan, planned: Topology, experiment: Experiment): FaultAction[] {
  const { servers, others } = planned;
  const isSingle = servers.length + others.length === 1;
  const count = Math.max(Number(plan.params['clients'] ?? 0), isSingle ? 1 : 0);
  const clients = Array.from({ length: count }, (_, i) => `c${i}`);
  const topology = { ...planned, clients, cannotRestart: [...planned.cannotRestart, ...clients] };
  const streams = new Streams(plan.seed);
  const stream: DrawStream = (name) => streams.stream(`plan/${name}`);
  const faults = namedFaults(experiment, {
    topology,
    stream,
    endMs: experiment.timeMs,
    addsClients: 'clients' in plan.params,
  });
  if (isSingle) return faults.map((one) => forAllClients(one, servers));
  const isOfAll = (one: FaultAction): boolean =>
    one.kind === 'partition' &&
    servers.length > 1 &&
    servers.every((id) => one.groups[0]!.includes(id));
  if ('clients' in plan.params && faults.some(isOfAll)) {
    throw new UsageError(
      'withCluster: a partition of all servers would miss the clients that the body adds; ' +
        "use loss: '100%@2s..4s' instead",
    );
  }
  return faults;
}

/** Parses the faults among the options. A cluster, unlike an experiment, may have no clients. */
function experimentOf(options: ClusterOptions): Experiment | undefined {
  const experiment = parseExperiment({ ...options, clients: undefined });
  const fixedMs = (experiment?.faults ?? []).flatMap((fault) =>
    fault.kind === 'latency' &&
    fault.target === undefined &&
    fault.fromMs === undefined &&
    new Set(fault.rangeMs).size === 1
      ? fault.rangeMs![0]
      : [],
  );
  if (fixedMs.length > 1) {
    warnOnce(
      `withCluster: the latencies of a list add up, here to ${sum(fixedMs, (ms) => ms)} ms. ` +
        `For a range, write latency: '${Math.min(...fixedMs)}ms..${Math.max(...fixedMs)}ms'`,
      'a list of latencies',
    );
  }
  return experiment;
}

/** Extends the partition of the only server to the clients that the body adds later. */
function forAllClients(fault: FaultAction, server: readonly string[]): FaultAction {
  if (fault.kind === 'cut') {
    // A list of several names includes a client, which must stay connected to the server.
    const target = fault.between![0] as { readonly select: string };
    return target.select.includes(',') ? fault : { ...fault, between: [target] };
  }
  if (fault.kind !== 'partition') return fault;
  const { groups, ...rest } = fault;
  return groups[0]!.join() === server.join() ? { ...rest, kind: 'cut', between: [server] } : fault;
}

/** Validates the options, and returns those that are parameters of the scenario. */
function paramsOf({ params: { shape } }: Scenario, options: ClusterOptions): JsonObject {
  const names = Object.keys(shape).filter((name) => !INTERNAL_PARAMS.has(name));
  const problem =
    optionProblem(options) ??
    unknownNameProblem(Object.keys(options), [...names, ...COMMON], 'this lab') ??
    codeProblem(options);
  if (problem !== undefined) throw new UsageError(`withCluster: ${problem}`);
  checkRules('withCluster: allow', options.allow);
  const given = Object.entries(options).filter(([name]) => names.includes(name));
  for (const [name, value] of given) checkArgument(`withCluster: ${name}`, shape[name]!, value);
  return Object.fromEntries(given);
}

function optionProblem(options: ClusterOptions): string | undefined {
  const { seed = 1, bug, implementation, layers } = options;
  if ('rate' in options) return '"rate" does not apply, because the body makes all calls';
  if (typeof seed !== 'string' && !Number.isFinite(seed))
    return 'seed: expected a number or a string';
  const sources = [bug, implementation, layers].filter((code) => code !== undefined);
  return sources.length > 1 ? 'pass only one of "implementation", "layers" and "bug"' : undefined;
}
