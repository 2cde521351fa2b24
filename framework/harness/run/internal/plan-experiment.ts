/** Turns an experiment into an ordinary plan, which needs no settings to be run or replayed. */
import { PlanError, profileByName, withinBudget, type FaultAction } from '../../../../sim/index.ts';
import { profileWith } from '../../../../sim/network/profile.ts';
import type { JsonObject, Plan } from '../../../definitions/define/plan.ts';
import { type DrawStream, type Scenario } from '../../../definitions/define/scenario.ts';
import {
  busyInRounds,
  healingMs,
  loadedClients,
  loadOf,
  type Load,
  type FaultCycle,
} from '../../experiment/load.ts';
import { settingName } from '../../experiment/fault-options.ts';
import { namedFaults } from '../../experiment/named-faults.ts';
import { plannedTopology } from '../scenario-nodes.ts';
import { isTimed, type Experiment } from '../../experiment/settings.ts';
import type { NamedChange } from '../../../definitions/define/experiment-support.ts';
import { sizeParams } from '../../experiment/sizes.ts';
import { withoutGivingUp } from '../../../definitions/define/clients.ts';
import { recoveryMsOf, type Topology } from '../../experiment/topology.ts';
import { isConcrete, nodesOf, targetsOf } from '../../../../sim/faults/target.ts';
import { distanceFaults } from '../../experiment/regions.ts';

/** Draws a scenario's own plan with some parameters and random streams. */
type DrawPlan = (params: JsonObject, stream: DrawStream, turn?: number) => Plan;

/** The inputs of an experiment's plan, other than its settings. */
interface Inputs {
  /** The parameters that the user has set by name. */
  readonly given: JsonObject;
  /** The faults of `--faults`, which count as named ones. The caller adds them to the plan. */
  readonly listed: readonly FaultAction[] | undefined;
  /** The network profile that the user has chosen. */
  readonly profile: string | undefined;
  readonly stream: DrawStream;
  readonly draw: DrawPlan;
}

/**
 * Returns the plan of an experiment.
 * @throws PlanError if the scenario cannot honour a setting
 */
export function planExperiment(scenario: Scenario, experiment: Experiment, inputs: Inputs): Plan {
  const { profile, stream, draw } = inputs;
  const given = { ...inputs.given, ...sizeParams(scenario, experiment, inputs.given) };
  if (isTimed(experiment) || experiment.maxWaitMs !== undefined)
    rejectScripted(scenario, experiment);
  if (!isTimed(experiment)) return draw(given, stream);
  const plan = timedPlan(scenario, experiment, { ...inputs, given });
  if (profile === undefined) return plan;
  const distances = distanceFaults(profile, plannedTopology(scenario, plan));
  return { ...plan, faults: [...plan.faults, ...distances] };
}

function timedPlan(scenario: Scenario, experiment: Experiment, inputs: Inputs): Plan {
  const { given: params, listed, stream, draw } = inputs;
  const load = loadOf(scenario, experiment, params, listed);
  const hasNamedFaults = (experiment.faults[0] ?? experiment.changes ?? listed) !== undefined;
  // Without `experiment`, the checks may rely on the scenario's faults, so named ones add to those.
  const replacesFaults = hasNamedFaults && scenario.experiment !== undefined;
  // The turns of a scenario would give some seeds another kind of load.
  const drawn = draw(load?.params ?? params, stream, replacesFaults ? 0 : undefined);
  const loaded = load ? loadedClients(scenario, drawn, load, stream) : drawn.clients;
  const { profile = drawn.profile, ...world } = scenario.experiment?.world?.(drawn.params) ?? {};
  const plan = { ...drawn, ...world, clients: reconfigured(scenario, experiment, drawn, loaded) };
  if (replacesFaults) {
    const calm = withoutOwnFaults(scenario, { ...plan, profile });
    return withNamedFaults(scenario, experiment, calm, inputs);
  }
  const own =
    listed !== undefined
      ? { ...plan, faults: [] }
      : load === undefined
        ? plan
        : withRepeatedFaults(scenario, experiment, plan, { ...inputs, load });
  return hasNamedFaults ? withNamedFaults(scenario, experiment, own, inputs) : own;
}

/** Replaces a plan's faults with those that its scenario draws for the whole time of a load. */
function withRepeatedFaults(
  scenario: Scenario,
  experiment: Experiment,
  plan: Plan,
  { given: params, stream, draw, load }: Inputs & { readonly load: Load },
): Plan {
  const topology = plannedTopology(scenario, plan);
  const repeated = repeatedFaults(scenario, load, topology, (round) =>
    draw(load.ofFaults, (name) => stream(`round ${round}/${name}`)),
  );
  const faults = repeated.faults.filter(namesOnly(topology));
  const budget = scenario.budget?.(plan.params);
  // A steady load would miss most faults if the rounds are far apart.
  const usualLoad = repeated.areSpread && experiment.rate === undefined ? 'faults' : 'steady';
  const follows = (params['load'] ?? usualLoad) === 'faults' && 'load' in plan.params;
  return {
    ...(follows ? busyInRounds(plan, repeated.rounds) : plan),
    faults: budget === undefined ? faults : withinBudget(faults, budget),
  };
}

/** Replaces the random changes of membership among a plan's entries with the named ones. */
function reconfigured(
  { name, experiment: support }: Scenario,
  { prefix, changes }: Experiment,
  { params }: Plan,
  clients: Plan['clients'],
): Plan['clients'] {
  if (changes === undefined) return clients;
  const reject = ({ text }: NamedChange, problem: string): never => {
    throw new PlanError(`${prefix}${text}: ${problem}`);
  };
  return (
    support?.reconfigure?.(clients, changes, params, reject) ??
    reject(changes[0]!, `${name} has no groups that join and leave; try shardkv`)
  );
}

function rejectScripted(scenario: Scenario, experiment: Experiment): void {
  const { prefix, faults, changes, timeMs, rate } = experiment;
  if (scenario.isScripted !== true) return;
  const other = timeMs === undefined ? (rate === undefined ? 'maxWait' : 'rate') : 'time';
  const setting = (faults[0] ?? changes?.[0])?.kind ?? other;
  throw new PlanError(
    `${settingName(setting, prefix)}: ${scenario.name} relies on its own faults and load ` +
      '(isScripted); name a lab or a system instead, such as raft or paxos',
  );
}

/** Repeats a scenario's phase of faults, with new draws, for as long as the load lasts. */
function repeatedFaults(
  scenario: Scenario,
  { timeMs }: Load,
  { fragile }: Topology,
  drawRound: (round: number) => Plan,
): { readonly faults: FaultAction[]; readonly rounds: FaultCycle[]; readonly areSpread: boolean } {
  const faults: FaultAction[] = [];
  const rounds: FaultCycle[] = [];
  let areSpread = false;
  const { maxFaultRounds = Infinity } = scenario.experiment ?? {};
  if (!(maxFaultRounds >= 1)) {
    throw new PlanError(
      `${scenario.name}: maxFaultRounds must be 1 or more, not ${maxFaultRounds}`,
    );
  }
  const minPeriodMs = Math.ceil(timeMs / Math.floor(maxFaultRounds));
  for (let round = 1, startMs = 0; startMs < timeMs; round++) {
    const plan = drawRound(round);
    // A round's faults end with the round, as they would when its own run heals.
    const endMs = Math.min(timeMs, startMs + healingMs(plan.params)!);
    for (const fault of plan.faults) {
      if (round > 1 && risksLastCopy(fault, fragile)) continue;
      const atMs = startMs + fault.atMs;
      const untilMs = Math.min(endMs, startMs + (fault.untilMs ?? Infinity));
      // The incarnation that a crash point names is long over in a later round.
      const anyLife = fault.kind === 'crash-point' && round > 1 && { life: undefined };
      if (atMs < endMs)
        faults.push({ ...fault, ...anyLife, id: `${fault.id} #${round}`, atMs, untilMs });
    }
    rounds.push({ startMs, endMs });
    const periodMs = healingMs(plan.params)! + (recoveryMsOf(scenario, plan) ?? 0);
    areSpread ||= minPeriodMs > periodMs;
    startMs += Math.max(minPeriodMs, periodMs);
  }
  return { faults, rounds, areSpread };
}

/**
 * Returns true for a crash point that names a node that loses its state. A crash point fires even
 * if that node has the last copy by then, so repeating it would sooner or later end the service.
 */
function risksLastCopy(fault: FaultAction, fragile: readonly string[]): boolean {
  if (fault.kind !== 'crash-point' || !isConcrete(fault.node)) return false;
  return nodesOf(fault.node).some((id) => fragile.includes(id));
}

/** Returns a filter for the faults of a later round, which may have drawn further nodes. */
function namesOnly({ servers, others, clients }: Topology): (fault: FaultAction) => boolean {
  const known = new Set([...servers, ...others, ...clients]);
  return (fault) =>
    targetsOf(fault).every(
      ({ target }) => !isConcrete(target) || nodesOf(target).every((id) => known.has(id)),
    );
}

/** Adds the faults that the experiment names to a plan. */
function withNamedFaults(
  scenario: Scenario,
  experiment: Experiment,
  plan: Plan,
  { stream, listed = [] }: Inputs,
): Plan {
  const topology = plannedTopology(scenario, plan);
  const endMs = healingMs(plan.params);
  const keepsFaults = topology.tolerance !== undefined && endMs !== undefined;
  const { crashPoints } = scenario.experiment ?? {};
  const isJob = scenario.cluster?.jobProgress !== undefined;
  const context = { topology, stream, endMs, keepsFaults, crashPoints, listed, isJob };
  const faults = namedFaults(experiment, {
    ...context,
    hasTimedLoad: endMs !== undefined && !isJob,
  });
  const delays = [...listed, ...faults].filter((one) => one.kind === 'delay');
  const delayMs = Math.max(0, ...delays.map(({ extraMs }) => extraMs[1]));
  // A server's planned misbehavior, and a clerk that gives up, are faults that were not named.
  const clients =
    scenario.experiment === undefined
      ? plan.clients
      : plan.clients.filter(({ id }) => !topology.servers.includes(id)).map(withoutGivingUp);
  return {
    ...plan,
    network: networkUnder(experiment, plan, delayMs),
    ...((delayMs > 0 || listed.length > 0) && { flushOnHeal: true }),
    ...(keepsFaults && { checksProgress: true }),
    faults: [...plan.faults, ...faults],
    clients,
  };
}

/** Removes a plan's faults, and gives it a network without loss that reports failed calls alike. */
function withoutOwnFaults({ lab }: Scenario, { network, ...plan }: Plan): Plan {
  const calm = { ...plan, faults: [], overrides: [] };
  const { style, steady } = profileByName(plan.profile);
  if (lab !== undefined || style === 'labrpc') return { ...calm, profile: 'lab-reliable' };
  const { callTimeoutMs = profileByName(steady).callTimeoutMs } = network ?? {};
  return { ...calm, profile: steady, network: { callTimeoutMs } };
}

/** Adapts the settings of a plan's network to the named loss, and to a delay of `delayMs`. */
function networkUnder({ faults }: Experiment, plan: Plan, delayMs: number): Plan['network'] {
  const { style, callTimeoutMs, requestLossPpm, replyLossPpm } = profileWith(
    plan.profile,
    plan.network,
  );
  // A loss on all links for the whole run replaces the network's own, so that 0 means none.
  const replacesLoss =
    requestLossPpm + replyLossPpm > 0 &&
    faults.some(({ kind, target, fromMs }) => kind === 'loss' && (target ?? fromMs) === undefined);
  const network = {
    ...plan.network,
    ...(replacesLoss && { requestLossPpm: 0, replyLossPpm: 0 }),
    // The default timeout of a call must cover a round trip, or the latency would act as a loss.
    ...(style !== 'labrpc' && { callTimeoutMs: callTimeoutMs + 2 * delayMs }),
  };
  return Object.keys(network).length === 0 ? undefined : network;
}
