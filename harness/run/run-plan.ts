import {
  checkBudget,
  PlanError,
  World,
  YIELD_EVERY,
  type CallRecorder,
  type FaultAction,
  type Host,
  type Invariant,
  type MessageOverride,
  type Monitor,
  type RunMetrics,
  type TraceSink,
} from '../../sim/index.ts';
import type { CheckedHistory, Probe } from '../judge/check.ts';
import type { HistoryLine } from '../define/history.ts';
import { ours, type Implementation } from '../define/implementation.ts';
import { latencyOf } from '../define/latency.ts';
import { parseParams } from '../define/params.ts';
import type { Plan } from '../define/plan.ts';
import { ANSWERED_LATE, type RunResult } from '../judge/result.ts';
import type { Span } from '../define/span.ts';
import type { Scenario, Selector } from '../define/scenario.ts';
import type { Revealed } from '../define/view.ts';
import { signatureOf, type Finding } from '../judge/verdict.ts';
import { finished, stopAt, verdictOf } from './judge-run.ts';
import { measureOperations } from './operation-metrics.ts';
import { ScenarioTester, type ReadInput } from './scenario-tester.ts';
import { underFaults } from './under-faults.ts';

/** What a run needs beyond its plan. */
export interface RunOptions {
  readonly host: Host;
  /** Code under test; default: ours. */
  readonly implementation?: Implementation | undefined;
  readonly trace?: TraceSink | undefined;
  /** Keeps figures of the run, those of client operations among them. Default: none are kept. */
  readonly metrics?: RunMetrics | undefined;
  readonly monitor?: Monitor | undefined;
  /** Heap in use after a collection, where the host can tell. */
  readonly heapBytes?: (() => number | undefined) | undefined;
  /** Files of the user's; default: there are none. */
  readonly readInput?: ReadInput | undefined;
  /** Prove what is otherwise believed of nodes; see {@link WorldOptions.isStrict}. */
  readonly isStrict?: boolean | undefined;
  /** Refuse a plan with more faults than the scenario can bear. Default: yes. */
  readonly hasBudget?: boolean | undefined;
  /** Keep the fate of every message, for a shrinker. Default: no. */
  readonly recordFates?: boolean | undefined;
  /** Keep what a picture of the run needs: see {@link Picture}. Default: no. */
  readonly isPictured?: boolean | undefined;
  /**
   * Signature of a violation at which the run may end at once: enough for a shrinker's trials,
   * which ask nothing else. Default: it goes on to its end.
   */
  readonly stopsAt?: string | undefined;
  /** Told of every env call: see {@link crashPointsOf}. */
  readonly recordCalls?: CallRecorder | undefined;
  /** Called when the run is over and its judges begin. */
  readonly judging?: (() => void) | undefined;
}

/** What is seen of a run besides its trace and history. */
export interface Picture {
  /** What nodes knew, as the scenario has told it. */
  readonly revealed: readonly Revealed[];
  /** What the checks made of the operations. */
  readonly checked: readonly CheckedHistory[];
}

/** A run that is over, and what it came to. */
export interface Run {
  readonly plan: Plan;
  /** Without wall time and repro line, which the caller knows. */
  readonly result: RunResult;
  readonly history: readonly HistoryLine[];
  /** Overrides of the plan that found no message. */
  readonly unmatchedOverrides: number;
  /** Ids of fault actions that hit nothing, or did not begin. */
  readonly idleFaults: readonly string[];
  /** Of those, the ones that have begun, but selected no node or reached no crash point. */
  readonly unmatchedTargets: readonly string[];
  /** Overrides that would repeat the fate of every message; only if asked for. */
  readonly fates: readonly MessageOverride[];
  /** Files that the scenario has made for the user, by name. */
  readonly outputs: readonly (readonly [string, string])[];
  /** The timeline of the run. */
  readonly spans: readonly Span[];
  /** Only if asked for. */
  readonly picture: Picture | undefined;
}

/**
 * Run a plan and judge it: plan, world, history and digest, checks, verdict.
 * @throws PlanError if the plan does not fit the scenario: unknown nodes, impossible times, more
 *   faults than its budget allows
 * @throws ParamsError if its params do not
 * @throws UserCodeError if the scenario refuses what the user has given
 */
export async function runPlan(scenario: Scenario, drawn: Plan, options: RunOptions): Promise<Run> {
  const plan: Plan = { ...drawn, params: parseParams(scenario, drawn.params) };
  const budget = options.hasBudget === false ? undefined : scenario.budget?.(plan.params);
  if (budget !== undefined) checkBudget(plan.faults, budget);
  let tester = await execute(scenario, plan, options, YIELD_EVERY);
  if (tester.world.hasStrayRejection) {
    // The host reports it late, perhaps after what it has led to, and names nobody. The same run
    // again, one event at a time, tells who left it behind, and what came first: nothing else
    // depends on how often the host has its turn.
    (options.metrics ?? options.trace)?.restart?.();
    tester = await execute(scenario, plan, options, 1);
  }
  if (tester.refusal !== undefined) throw tester.refusal;
  const { history, world } = tester;
  const hit = underFaults(history.lines, world.faultTimes);
  if (hit.length > 0) tester.count('under faults', hit.length);
  if (options.metrics !== undefined) measureOperations(options.metrics, history.lines, hit);
  options.judging?.();
  const finding = verdictOf(scenario, tester);
  return {
    plan: asStarted(plan, tester.world.faultsStarted),
    result: resultOf(scenario, tester, finding),
    history: tester.history.lines,
    unmatchedOverrides: tester.world.network.overrides.unmatched,
    idleFaults: tester.world.idleFaults,
    unmatchedTargets: tester.world.unmatchedTargets,
    fates: tester.world.network.fates ?? [],
    outputs: [...tester.outputs],
    spans: tester.timeline(),
    picture: options.isPictured === true ? pictureOf(scenario, tester) : undefined,
  };
}

/** The plan with the targets that its actions had when they started, so that it repeats the run. */
function asStarted(plan: Plan, started: readonly FaultAction[]): Plan {
  const byId = new Map(started.map((action) => [action.id, action]));
  return { ...plan, faults: plan.faults.map((action) => byId.get(action.id) ?? action) };
}

async function execute(
  scenario: Scenario,
  plan: Plan,
  options: RunOptions,
  yieldEvery: number,
): Promise<ScenarioTester> {
  const { host, trace, metrics, monitor, recordFates, recordCalls, isStrict } = options;
  const { implementation = ours, heapBytes = unknownHeap, readInput = noInput } = options;
  // What a selector asks of the tester is known by the time that a fault starts.
  const selectors = Object.entries(scenario.selectors ?? {}).map(
    ([name, select]) => [name, (): ReturnType<Selector> => select(tester, tester.cluster)] as const,
  );
  const world: World = new World(plan.seed, {
    host,
    plan,
    trace,
    metrics,
    monitor,
    recordFates,
    isStrict,
    recordCalls,
    selectors: Object.fromEntries(selectors),
  });
  for (const invariant of scenario.invariants ?? []) {
    const { name, watches } = invariant;
    const check: Invariant['check'] = (state, change) =>
      invariant.check(state, change, tester.cluster);
    world.addInvariant({ name, watches, check });
  }
  const tester: ScenarioTester = new ScenarioTester(scenario, plan, world, implementation, {
    heapBytes,
    readInput,
    isPictured: options.isPictured === true,
  });
  if (options.stopsAt !== undefined) stopAt(options.stopsAt, scenario, tester);
  monitor?.({ id: 'the set-up of the scenario', incarnation: 0 }, 0, 0);
  try {
    tester.begin();
  } catch (error) {
    if (error instanceof PlanError) throw error;
    world.kernel.fail('crash', 'the scenario throws', error);
    return tester;
  }
  await world.run({ untilMs: tester.maxSimMs, maxEvents: tester.maxEvents, yieldEvery });
  return tester;
}

function resultOf(
  scenario: Scenario,
  tester: ScenarioTester,
  finding: Finding | undefined,
): RunResult {
  const { plan, world, history, activity } = tester;
  const { digest } = world.kernel;
  history.foldInto(digest);
  const { counters } = world.network;
  const { answeredLate, calls, unknown } = counters;
  return {
    format: 1,
    scenario: scenario.name,
    seed: plan.seed,
    verdict: finding?.verdict ?? 'pass',
    expected: scenario.expect,
    ...(finding === undefined ? {} : reported(finding)),
    digest: digest.hex(),
    events: world.events,
    simMs: world.now(),
    wallMs: 0,
    operations: history.completed,
    messages: counters.messages,
    calls: counters.calls,
    bytes: counters.bytes,
    latency: latencyOf(history.lines),
    activity: {
      lost: counters.lost,
      late: counters.late,
      crashes: world.crashes,
      ...(unknown === 0 ? {} : { unknown }),
      ...(answeredLate < Math.max(10, calls / 10) ? {} : { [ANSWERED_LATE]: answeredLate }),
      ...Object.fromEntries(activity),
    },
    ...(tester.table.length === 0 ? {} : { table: tester.table }),
    probes: hitProbes(scenario, tester),
    awaited: scenario.probes.filter((probe) => appliesTo(probe, plan)).map((probe) => probe.name),
    repro: '',
  };
}

/** A check whose picture cannot be drawn has none: its verdict says what is wrong with it. */
function pictureOf(scenario: Scenario, tester: ScenarioTester): Picture {
  const run = finished(tester);
  const checked = scenario.checks.flatMap((check): CheckedHistory[] => {
    if (check.picture === undefined) return [];
    try {
      return [{ check: check.name, ...check.picture(run, tester.cluster) }];
    } catch {
      return [];
    }
  });
  return { revealed: tester.revealed, checked };
}

/** How often each probe was hit; one that throws was not: there may be no cluster to look at. */
function hitProbes({ probes }: Scenario, tester: ScenarioTester): Record<string, number> {
  const seen = probes.filter((probe) => {
    try {
      return probe.seen?.(tester, tester.cluster) === true;
    } catch {
      return false;
    }
  });
  return Object.fromEntries([
    ...seen.map(({ name }) => [name, 1] as const),
    ...tester.world.probes,
  ]);
}

/** A condition that throws demands all the more. */
function appliesTo(probe: Probe, plan: Plan): boolean {
  try {
    return probe.when?.(plan) !== false;
  } catch {
    return true;
  }
}

function reported(finding: Finding): Partial<RunResult> {
  return {
    class: finding.class,
    check: finding.check,
    signature: signatureOf(finding),
    reason: finding.message,
    event: finding.event,
    where: finding.where,
    stack: finding.stack,
    story: finding.story,
  };
}

function unknownHeap(): undefined {
  return undefined;
}

function noInput(file: string): never {
  throw new Error(`${file} cannot be read: there are no files here`);
}
