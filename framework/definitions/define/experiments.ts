import type { ParamsSchema } from './params.ts';
import {
  defineScenario,
  type Layers,
  type ScenarioDefinition,
  type TypedScenario,
} from './scenario.ts';

/** The definition of a scenario that shares its `setup` with other scenarios. */
type Experiment<S extends ParamsSchema, L extends Layers, C> = Omit<
  ScenarioDefinition<S, L, C>,
  'setup'
>;

/**
 * Declares the parameters, layers, setup and checks that several scenarios of a system share.
 * @returns a function that defines one scenario, whose fields override the shared ones
 * @example
 * const store = experiments({ params, layers, setup: addStore, checks: [textsAreLinearizable] });
 * const quiet = store({ name: 'store/quiet', description: 'nothing fails' });
 * const busy = store({ ...quiet, name: 'store/busy', defaults: { clients: 50 } });
 */
export function experiments<S extends ParamsSchema, L extends Layers, C>(
  shared: Omit<ScenarioDefinition<S, L, C>, 'name' | 'description'>,
): (own: Experiment<S, L, C>) => TypedScenario<S, L, C> {
  const { setup } = shared;
  // The shared `setup` must override `own.setup`, which exists if the caller built `own` by
  // spreading another scenario.
  return (own) => defineScenario<S, L, C>({ ...shared, ...own, setup });
}
