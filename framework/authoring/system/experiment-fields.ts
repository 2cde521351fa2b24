/** Prepares a system's scenarios for options such as `--time`, `--latency` and `--crash`. */
import { Streams, type Random } from '../../../sim/index.ts';
import { brokenBySecondFailure } from '../../definitions/define/assumptions.ts';
import type { ExperimentSupport } from '../../definitions/define/experiment-support.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { ClientPlan } from '../../definitions/define/plan.ts';
import type { Layers, Scenario } from '../../definitions/define/scenario.ts';
import type { RunState } from '../../definitions/define/tester.ts';
import type { ClusterRun } from '../../harness/experiment/topology.ts';
import type { ClientLoad } from '../workload/workload.ts';
import type { ResolvedSystem } from './cluster.ts';
import { declaredCluster } from './declared-cluster.ts';
import type { Cluster, SystemScenario } from './definition.ts';
import { brokenDeclarations } from './declared-assumptions.ts';
import { crashLimitsOf } from './standard-scenarios.ts';

type Spec = SystemScenario<Phases, Layers, unknown>;

const FOLLOWING_LOAD = 'faults (clients are idle between the rounds of faults)';

/** @param fields the schemas of the scenario's parameters, by name */
export function experimentFieldsOf(
  system: ResolvedSystem,
  spec: Spec,
  fields: object,
): Pick<Scenario, 'experiment' | 'isScripted' | 'cluster' | 'brokenAssumptions'> {
  const isScripted = system.experiment?.isOnlyForChaos === true && !spec.name.endsWith('chaos');
  return {
    experiment: isScripted ? undefined : experimentSupportOf(system, spec),
    isScripted,
    cluster: declaredCluster(system, fields),
    brokenAssumptions: (plan, run) => [
      ...brokenDeclarations(plan, system.cluster),
      ...(hasLostState(system, run)
        ? brokenBySecondFailure(
            plan.faults,
            crashLimitsOf(system, plan.params as unknown as Phases),
          )
        : []),
    ],
  };
}

function hasLostState(system: ResolvedSystem, run: RunState | undefined): boolean {
  const cluster = (run as ClusterRun | undefined)?.cluster as Cluster | undefined;
  return cluster !== undefined && system.cluster?.hasLostState?.(cluster) === true;
}

function experimentSupportOf(
  system: ResolvedSystem,
  { name, clientSide, plan }: Spec,
): ExperimentSupport<Phases> {
  return {
    ...system.experiment,
    adaptClient(drawn, timeMs, params, random) {
      const client =
        plan === undefined && name.endsWith('chaos')
          ? withReader(system, drawn, params, random)
          : drawn;
      return system.experiment?.adaptClient?.(client, timeMs, params, random) ?? client;
    },
    settings: (t) => ({
      ...settingsOf(system, t.params),
      // With named faults, the load is always steady.
      ...(t.plan.params['load'] === 'faults' &&
        t.plan.checksProgress !== true && { load: FOLLOWING_LOAD }),
    }),
    // A scenario's own workload may also use `thinkMs` within an operation.
    startsOnTime:
      (system.experiment?.startsOnTime === true &&
        (clientSide === undefined || name.endsWith('/chaos'))) ||
      (system.loadFollowsFaults === true && name.endsWith('/chaos')),
    world(params) {
      // A user's scenario keeps the profiles that it has chosen.
      if (!name.endsWith('chaos')) return {};
      const { profile = 'lan', disk, clocks, hardware } = system.world ?? {};
      const streams = new Streams('1');
      const chaos = system.chaos?.((stream) => streams.stream(stream), params) ?? {};
      return {
        profile,
        disk: chaos.disks?.at(-1) ?? disk ?? 'torn',
        clocks: clocks ?? chaos.clocks?.[0] ?? 'perfect',
        hardware: hardware ?? chaos.hardware?.[0] ?? 'ideal',
      };
    },
  };
}

/**
 * Lets the first of several clients only read, if the workload has such a client. Otherwise all
 * clients may block on writes, and none would see a stale read.
 */
function withReader(
  { workload }: ResolvedSystem,
  client: ClientPlan,
  params: Phases & Partial<ClientLoad>,
  random: Random,
): ClientPlan {
  if (client.id !== 'c0' || (params.clients ?? 1) < 2) return client;
  const drawn = workload.drawClients(() => random, params, { hasReader: true });
  return drawn.find(({ id }) => id === client.id) ?? client;
}

/** Returns the number of keys, the timeouts, and the parameters that an experiment sets itself. */
function settingsOf(
  { cluster, experiment, workload }: ResolvedSystem,
  params: Phases,
): Record<string, string | number> {
  const shown = {
    // Some workloads have the parameter, but no keys.
    ...(workload.inputs?.(params).names.includes('k0') === true && { keys: true }),
    ...cluster?.delayLimits?.(params),
    ...experiment?.paramsFor?.(params.warmUpMs + params.chaosMs, params),
  };
  const entries = Object.entries(params).filter(([name]) => name in shown);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'number' ? value : String(value)]),
  );
}
