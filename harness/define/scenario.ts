import { z } from 'zod';
import type {
  FaultBudget,
  Invariant,
  Problem,
  Random,
  ShownState,
  StateChange,
} from '../../sim/index.ts';
import type { Check, Probe } from '../judge/check.ts';
import { type ParamsSchema, withDefaults } from './params.ts';
import type { ClientPlan, Decisions } from './plan.ts';
import type { RunState, Tester } from './tester.ts';
import { USUAL_LIMIT_MS } from './time-limit.ts';
import type { Verdict } from '../judge/verdict.ts';

/** Layers of an implementation, by the names under which a user's file exports them. */
export type Layers = object;

/** Streams for drawing a plan: a name for every use, so that draws do not shift each other. */
export type DrawStream = (name: string) => Random;

/** The nodes that are something just now (the leader, say); none = nobody is. */
export type Selector<C = unknown> = Selecting<C>['select'];

/** A method, since TypeScript lets methods ask for a cluster that they know. */
interface Selecting<C> {
  select(t: RunState, cluster: C): string | readonly string[] | undefined;
}

/** An {@link Invariant} of the simulator that may also look at the cluster. */
export interface ClusterInvariant<C = unknown> extends Omit<Invariant, 'check'> {
  check(state: ShownState, change: StateChange, cluster: C): Problem | undefined;
}

/**
 * A named experiment: cluster, workload, faults, checks, probes, expected verdict. `C` is what its
 * set-up returns, usually the cluster; everything that happens later receives it.
 */
export interface Scenario<P = unknown, L extends Layers = Layers, C = unknown> {
  /** `kv/chaos`. */
  readonly name: string;
  /** The lab of the course that it belongs to; absent = none. */
  readonly lab?: number | undefined;
  /** Name of the official test that it carries out. */
  readonly test?: string | undefined;
  /** Random faults of many kinds at once: each seed shows something else. */
  readonly isChaos?: boolean | undefined;
  readonly description: string;
  readonly params: ParamsSchema;
  /** Our implementation of every layer; a user's file replaces some of them. */
  readonly layers: L;
  /** Why a user's file can replace none of them after all; absent = it can. */
  readonly onlyOurs?: string | undefined;
  /** Virtual time after which the run counts as not ending, in ms; see {@link timeLimit}. */
  readonly maxSimMs: number;
  /** Needs to run for one seed of a sweep only (it measures memory, say). */
  readonly once?: boolean | undefined;
  readonly expect: Verdict;
  readonly checks: readonly Check<C>[];
  readonly probes: readonly Probe<C>[];
  /** Checks, by name, that do not count with the param `rules=course`. Default: none. */
  readonly stricter?: readonly string[] | undefined;
  /**
   * Least medians of activity that a sweep with the scenario's own settings must show: below them a
   * clean sweep proves nothing.
   */
  readonly atLeast?: Readonly<Record<string, number>> | undefined;
  /** Properties of what nodes show of their state; checked whenever that changes. */
  readonly invariants?: readonly ClusterInvariant<C>[] | undefined;
  /** What a fault of a plan may aim at by `{select: name}`; asked when the fault starts. */
  readonly selectors?: Readonly<Record<string, Selector<C>>> | undefined;
  /**
   * What a run with these params can bear and still come to its end; undefined = anything. A plan
   * beyond it is refused.
   */
  budget?(params: P): FaultBudget | undefined;
  /**
   * Names of whole-number params that say how many nodes there are; a shrinker tries smaller ones.
   */
  readonly sizes?: readonly string[] | undefined;
  /** Draw the decisions of a plan. */
  plan(stream: DrawStream, params: P): Decisions;
  /** Build the cluster and its clients, before time begins. */
  setup(t: Tester<P, L>): C;
  /** The course of the experiment; the run ends when it returns. Default: wait for all clients. */
  run(t: Tester<P, L>, cluster: C): Promise<void>;
}

/**
 * What {@link defineScenario} takes: a scenario whose usual parts may be left out. Write `setup`
 * before the functions that receive its cluster: TypeScript takes their types in this order.
 */
export interface ScenarioDefinition<
  S extends ParamsSchema,
  L extends Layers,
  C = unknown,
> extends Partial<
  Omit<Scenario<z.output<S>, NoInfer<L>, NoInfer<C>>, 'params' | 'layers' | 'plan' | 'setup'>
> {
  readonly name: string;
  readonly description: string;
  readonly params?: S;
  /** Other defaults for some of the params. */
  readonly defaults?: Partial<z.output<S>>;
  readonly layers?: L;
  /** What the plans decide that say nothing else. Default: a reliable lab network, no faults. */
  readonly world?: Partial<Omit<Decisions, 'clients'>>;
  /** Draws the clients of a plan that names none. Default: there are none. */
  clients?(stream: DrawStream, params: z.output<S>): readonly ClientPlan[];
  plan?(stream: DrawStream, params: z.output<S>): Partial<Decisions>;
  setup(t: Tester<z.output<S>, L>): C;
}

/** A scenario that has kept its types, so that another one can begin with what it says. */
export type TypedScenario<S extends ParamsSchema, L extends Layers, C> = Scenario<
  z.output<S>,
  L,
  C
> & { readonly params: S };

/**
 * Define a scenario. Defaults: no params, no layers to replace, a reliable lab network, no faults,
 * no clients, no checks, expected to pass, over when all clients are done, at most ten minutes
 * (official tests: two) of virtual time.
 */
export function defineScenario<S extends ParamsSchema, L extends Layers, C = unknown>({
  params = z.object({}) as unknown as S,
  defaults = {},
  world = {},
  clients = () => [],
  plan = () => ({}),
  ...definition
}: ScenarioDefinition<S, L, C>): TypedScenario<S, L, C> {
  // The registry and the runner treat all scenarios alike: params have passed the schema, layers
  // are merged over this scenario's own, and the cluster is the one that its setup has returned.
  return Object.freeze({
    // One official test must finish in 120 s.
    maxSimMs: definition.test === undefined ? USUAL_LIMIT_MS : 120_000,
    expect: 'pass',
    checks: [],
    probes: [],
    run: (t: Tester<z.output<S>, L>) => t.clientsDone(),
    ...definition,
    params: withDefaults(params, defaults),
    // Whoever leaves them out has named no type for them either.
    layers: definition.layers ?? ({} as L),
    plan(stream: DrawStream, drawn: z.output<S>): Decisions {
      const decisions: Partial<Decisions> = plan(stream, drawn);
      if (typeof decisions !== 'object' || decisions === null || 'then' in decisions) {
        throw new TypeError('plan() must return decisions, at once');
      }
      const drawnClients = decisions.clients ?? clients(stream, drawn);
      return { ...NO_DECISIONS, ...world, ...decisions, clients: drawnClients };
    },
  });
}

const NO_DECISIONS: Omit<Decisions, 'clients'> = {
  profile: 'lab-reliable',
  disk: 'perfect',
  clocks: 'perfect',
  hardware: 'ideal',
  ties: 'fifo',
  faults: [],
  overrides: [],
};
